// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.poll.Poller;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.ClusterWatch;
import io.quorate.testkit.distribution.Artifacts;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.time.Time;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.version.KafkaVersion;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;

/** A cluster of one node, which the script runs instead of the testkit. */
final class LocalKafka {
    static final String CLUSTER = "4L6g3nShT-eMCtK--X86sw";
    static final Duration SOON = Duration.ofMinutes(6);
    static final RestartPolicy ONE_VOTER =
            new RestartPolicy(RestartPolicy.DEFAULT.level(), 0, RestartPolicy.QuorumRule.MAY_BE_LOST, Set.of());

    private LocalKafka() {}

    /** With the jar of {@code kafka-jmx.sh}. */
    private static List<Path> jars(KafkaVersion version) {
        Stream<Path> tools = Artifacts.resolve("org.apache.kafka:kafka-tools:" + version).stream()
                .filter(jar -> jar.endsWith("kafka-tools-" + version + ".jar"));
        return Stream.concat(KafkaDistribution.of(version.toString()).jars().stream(), tools)
                .toList();
    }

    static List<String> command(KafkaVersion version, String... mainAndArguments) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = jars(version).stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
        return Stream.concat(
                        Stream.of(java, "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", classPath),
                        Stream.of(mainAndArguments))
                .toList();
    }

    static void format(KafkaVersion version, Path config) {
        List<String> format =
                command(version, "kafka.tools.StorageTool", "format", "-t", CLUSTER, "-c", config.toString());
        CommandRunner.Finished finished = CommandRunner.run(1, format, "", SOON);
        assertThat(finished.exitCode()).as(finished.output()).isZero();
    }

    static void awaitBroker(Admin admin) {
        ClusterWatch.using(ClusterObserver.builder(admin).build())
                .await(state -> state.onlineBrokers().contains(1) ? List.of() : List.of("offline"), SOON);
    }

    static String setting(Admin admin, String key) throws ExecutionException, InterruptedException {
        ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
        return admin.describeConfigs(List.of(broker))
                .all()
                .get()
                .values()
                .iterator()
                .next()
                .get(key)
                .value();
    }

    static <T> void await(Supplier<T> read, Predicate<T> expected) {
        boolean isMet = Poller.every(Duration.ofMillis(200), Time.system())
                .timeout(Duration.ofMinutes(3))
                .until("the host", read, expected)
                .isMet();
        assertThat(isMet).as(() -> "found " + read.get()).isTrue();
    }

    /** Not one of those that the system gives to clients: some client may have it when the broker starts, or starts again. */
    static int freePort(int from, int to) {
        return ThreadLocalRandom.current()
                .ints(from, to)
                .filter(LocalKafka::isFree)
                .findFirst()
                .orElseThrow();
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException _) {
            return false;
        }
    }
}
