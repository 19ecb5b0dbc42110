// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.jvm;

import io.quorate.testkit.cluster.internal.spec.NodeJava;
import io.quorate.testkit.distribution.KafkaDistribution;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the command line of a node's JVM. A broker in a test lives for seconds, so the flags favor a quick start. Together, the C1
 * compiler alone, the serial collector, a small heap and a class data archive cut the start by three quarters.
 */
public record NodeJvm(NodeJava java, Path launcher, List<String> arguments) {
    /** The system property with the address that a node connects from. The compiler inlines it, so nodes do not load this class. */
    public static final String SOURCE_ADDRESS = "quorate.source.address";

    private static final List<String> FAST_START_FLAGS = List.of(
            "-Xmx256m",
            // A start makes some 50 MB of garbage: this much room for it saves two of three collections.
            "-Xmn48m",
            "-XX:SurvivorRatio=16",
            "-XX:PretenureSizeThreshold=1m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            // Most compiled methods run only a few hundred times, so more inlining would cost more than it saves.
            "-XX:C1MaxInlineSize=12",
            // Compile three times sooner: the first seconds of traffic then take a quarter less processor time.
            "-XX:Tier0InvokeNotifyFreqLog=5",
            "-XX:Tier3InvocationThreshold=60",
            "-XX:Tier3MinInvocationThreshold=30",
            "-XX:Tier3CompileThreshold=500",
            "-XX:Tier3BackEdgeThreshold=8000",
            "-XX:+ExitOnOutOfMemoryError",
            "-XX:-UsePerfData",
            // Map the archive at the address it was created for. If it is relocated, each node holds its own copy.
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:ArchiveRelocationMode=0",
            // Hide the warnings about an archive that does not fit: the JVM continues without it.
            "-Xlog:disable",
            "-Xlog:all=error:stderr",
            // Kafka changes the case of names in the default locale, and so does not start in Turkish.
            "-Duser.language=en",
            "-Duser.country=US",
            "-Djava.awt.headless=true",
            "-Djava.net.preferIPv4Stack=true");

    /** Reduces page faults. The JVM accepts the flag only on Linux, and runs without huge pages if the system does not allow them. */
    private static final List<String> HUGE_PAGES_FLAGS =
            System.getProperty("os.name").startsWith("Linux") ? List.of("-XX:+UseTransparentHugePages") : List.of();

    private static final List<String> LOGGING = List.of(
            "-Dorg.slf4j.simpleLogger.showDateTime=true",
            "-Dorg.slf4j.simpleLogger.dateTimeFormat=yyyy-MM-dd HH:mm:ss.SSS",
            "-Dorg.slf4j.simpleLogger.log.kafka.server.KafkaConfig=warn",
            "-Dorg.slf4j.simpleLogger.log.org.apache.kafka.common.config.AbstractConfig=warn",
            // ZooKeeper would look for log4j, which is not there.
            "-Dzookeeper.jmx.log4j.disable=true",
            "-Dlog4j.configuration=quorate-log4j.properties",
            "-Dlog4j2.configurationFile=classpath:quorate-log4j2.properties");

    /**
     * Keeps Kafka 4 from initializing log4j for {@code BROKER_LOGGER}, which takes 6 % of the CPU time of a start even if Kafka logs
     * through another slf4j binding. Not set if the jars really log to log4j, as those of a download do.
     */
    private static final String NO_LOG4J =
            "-Dlog4j2.loggerContextFactory=org.apache.logging.log4j.simple.SimpleLoggerContextFactory";

    private static final String LOGS_TO_LOG4J = "log4j-slf4j";

    public NodeJvm {
        arguments = List.copyOf(arguments);
    }

    public NodeJvm withArguments(List<String> more) {
        return new NodeJvm(
                java, launcher, Stream.concat(arguments.stream(), more.stream()).toList());
    }

    /**
     * A copy without extra arguments. One archive serves all of a user's arguments, because the JVM ignores an archive that does not fit.
     */
    public NodeJvm withoutArguments() {
        return new NodeJvm(java, launcher, List.of());
    }

    /** A copy whose only extra arguments are those that make the JVM write a class data archive when it exits. */
    public NodeJvm recording(List<String> dump) {
        return new NodeJvm(java, launcher, dump);
    }

    public List<String> command(KafkaDistribution distribution, List<String> classData, List<String> mainArguments) {
        List<String> command = new ArrayList<>();
        command.add(java.executable().toString());
        command.addAll(FAST_START_FLAGS);
        command.addAll(HUGE_PAGES_FLAGS);
        command.addAll(LOGGING);
        if (distribution.jars().stream()
                .noneMatch(jar -> jar.getFileName().toString().startsWith(LOGS_TO_LOG4J))) {
            command.add(NO_LOG4J);
        }
        command.addAll(arguments);
        command.addAll(classData);
        command.add("-cp");
        command.add(Stream.concat(Stream.of(launcher), distribution.jars().stream())
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator)));
        command.add(NodeMain.class.getName());
        command.addAll(mainArguments);
        return command;
    }
}
