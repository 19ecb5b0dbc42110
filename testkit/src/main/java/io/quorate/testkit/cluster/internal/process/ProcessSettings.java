// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.process;

import io.quorate.testkit.cluster.internal.jvm.ClassData;
import io.quorate.testkit.cluster.internal.jvm.NodeJvm;
import io.quorate.testkit.cluster.internal.jvm.SharedLife;
import io.quorate.testkit.cluster.internal.spec.Wiring;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.internal.QuorateCache;
import io.quorate.testkit.time.Time;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The settings for running node processes that do not depend on the cluster's nodes or layout. {@code classData} returns the JVM arguments
 * for a release's class data archive. {@code lease} is present only for a shared cluster.
 */
public record ProcessSettings(
        NodeJvm jvm,
        @Nullable Path directory,
        Duration startTimeout,
        Wiring wiring,
        int logDirs,
        Function<KafkaDistribution, List<String>> classData,
        Optional<SharedLease> lease) {

    /** With an archive of class data for each release, made when it is first needed. */
    public static ProcessSettings withClassData(
            QuorateCache cache, NodeJvm jvm, @Nullable Path directory, Duration startTimeout, Wiring wiring) {
        ClassData classData = new ClassData(cache, Time.system(), jvm, wiring);
        return new ProcessSettings(
                jvm,
                directory,
                startTimeout,
                wiring,
                1,
                distribution -> classData.prepareJvmArguments(
                        distribution, dump -> TrainingRun.run(distribution, jvm.recording(dump), startTimeout)),
                Optional.empty());
    }

    public ProcessSettings withLogDirs(int newLogDirs) {
        return new ProcessSettings(jvm, directory, startTimeout, wiring, newLogDirs, classData, lease);
    }

    /** A copy for a shared cluster, whose nodes watch the lease's state file instead of exiting with this JVM. */
    public ProcessSettings withLease(SharedLease newLease) {
        return new ProcessSettings(
                jvm.withArguments(List.of("-D" + SharedLife.STATE + "=" + newLease.state())),
                directory,
                startTimeout,
                wiring,
                logDirs,
                classData,
                Optional.of(newLease));
    }
}
