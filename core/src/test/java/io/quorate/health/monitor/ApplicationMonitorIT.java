// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import static io.quorate.observe.Live.get;
import static io.quorate.observe.Live.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.health.HealthCheck;
import io.quorate.health.HealthPolicy;
import io.quorate.observe.Live;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.fault.Faults;
import io.quorate.testkit.fault.Peers;
import io.quorate.testkit.fault.Target;
import io.quorate.testkit.link.Link;
import io.quorate.testkit.security.Security;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Monitors as the starter's, with ACLs on their own topics only, on the oldest and the current kafka-clients. The brokers' logs judge them. */
@Tag("full")
class ApplicationMonitorIT {
    private static final List<String> USERS = List.of("old", "current");

    @Test
    void noDenialRecursAndAFrozenFollowerIsStillNoticed(@TempDir Path dir) throws Exception {
        List<Process> applications = new ArrayList<>();
        try (TestCluster cluster = TestCluster.builder()
                .version("3.9.2")
                .layout(Layout.ZOOKEEPER)
                .nodes(2)
                .timeouts(Timeouts.KAFKA_DEFAULTS)
                .security(Security.saslScram().overTls().withAuthorizer())
                .startTimeout(Duration.ofMinutes(3))
                .start()) {
            get(cluster.admin()
                    .createTopics(List.of(
                            new NewTopic("orders", Map.of(0, List.of(1, 2))),
                            new NewTopic("opaque", Map.of(0, List.of(1)))))
                    .all());
            for (String user : USERS) {
                grant(cluster, user, "orders", AclOperation.WRITE);
                grant(cluster, user, "orders", AclOperation.DESCRIBE_CONFIGS);
                grant(cluster, user, "opaque", AclOperation.WRITE);
                applications.add(start(cluster, user, dir.resolve(user)));
            }
            awaitPolls(dir, 2, "UP .*min.insync.replicas of 1 topic is unknown.*");
            List<String> atFirst = complaints(cluster);
            assertThat(atFirst)
                    .as("the one denial that shows the missing ACL")
                    .anyMatch(line -> line.contains("opaque"));

            // Longer than the 18 s after which a broker counts as silent.
            awaitPolls(dir, 12, "UP .*min.insync.replicas of 1 topic is unknown.*");
            assertThat(complaints(cluster)).isEqualTo(atFirst);

            USERS.forEach(user -> grant(cluster, user, "opaque", AclOperation.DESCRIBE_CONFIGS));
            awaitPolls(dir, 1, "UP .*all replicas are in sync; the principal has WRITE.*");

            cluster.kill(Link.ZOOKEEPER);
            var _ = Faults.on(cluster).pause(Target.node(2));
            awaitPolls(dir, 1, "UNKNOWN broker 2.*does not respond.*");
            cluster.kill(1, 2);
        } finally {
            applications.forEach(Process::destroyForcibly);
        }
    }

    @Test
    void onKRaftOnlyALeaderThatStaysSilentEndsReadiness(@TempDir Path dir) throws Exception {
        List<Process> applications = new ArrayList<>();
        try (TestCluster cluster = TestCluster.builder()
                        .nodes(3)
                        .racks("a", "a", "b")
                        .links()
                        .timeouts(Timeouts.KAFKA_DEFAULTS)
                        .security(Security.saslScram().withAuthorizer())
                        .property("min.insync.replicas", "2")
                        .startTimeout(Duration.ofMinutes(3))
                        .start();
                Live live = new Live(cluster)) {
            live.topic("orders", List.of(List.of(1, 2, 3)), Map.of());
            live.topic("opaque", List.of(List.of(2, 1, 3)), Map.of());
            for (String user : USERS) {
                for (String topic : List.of("orders", "opaque")) {
                    grant(cluster, user, topic, AclOperation.WRITE);
                    grant(cluster, user, topic, AclOperation.DESCRIBE_CONFIGS);
                }
                applications.add(start(cluster, user, dir.resolve(user)));
            }
            awaitPolls(dir, 2, "UP .*");

            // Twelve polls take longer than the 18 s after which a broker counts as silent.
            var cut =
                    Faults.on(cluster).links(Target.node(3)).with(Peers.CLIENTS).cut();
            awaitInARow(dir, 12, "UP .*all replicas are in sync.*");
            cut.close();
            USERS.forEach(user -> assertThat(polls(dir, user)).noneMatch(line -> line.contains("listed as online")));

            List<String> denials = denials(cluster);
            Map<String, Integer> beforeRoll = pollCounts(dir);
            for (int node : List.of(1, 2, 3)) {
                cluster.stop(node);
                awaitInARow(dir, 1, "UP .*replica out of sync.*");
                if (node == 3) {
                    assertThat(HealthCheck.with(HealthPolicy.defaults())
                                    .check(live.await(Live.offline(3)))
                                    .describe())
                            .contains("No broker is online in rack b.");
                }
                cluster.start(node);
                live.awaitEverywhere(Live.settled("orders", "opaque"));
            }
            awaitInARow(dir, 2, "UP .*all replicas are in sync.*");
            beforeRoll.forEach((user, count) ->
                    assertThat(polls(dir, user).stream().skip(count)).allMatch(line -> line.startsWith("UP ")));

            // Broker 3 restarted last, so it leads nothing.
            cluster.kill(1, 2);
            awaitInARow(dir, 3, "UNKNOWN broker [12].*does not respond.*");
            assertThat(denials(cluster)).isEqualTo(denials);

            cluster.start(1, 2);
            awaitInARow(dir, 1, "UP .*");
            cluster.kill(1, 2, 3);
        } finally {
            applications.forEach(Process::destroyForcibly);
        }
    }

    @Test
    void aLostQuorumIsNoticedWithDescribeOnTheClusterAndOthersAreDeniedOnlyOnce(@TempDir Path dir) throws Exception {
        List<Process> applications = new ArrayList<>();
        try (TestCluster cluster = TestCluster.builder()
                        .node(NodeSpec.broker(1))
                        .node(NodeSpec.controller(2))
                        .security(Security.saslScram().withAuthorizer())
                        .startTimeout(Duration.ofMinutes(3))
                        .start();
                Live live = new Live(cluster)) {
            for (String topic : List.of("orders", "opaque")) {
                live.topic(topic, List.of(List.of(1)), Map.of());
                USERS.forEach(user -> grant(cluster, user, topic, AclOperation.ALL));
            }
            get(cluster.admin()
                    .createAcls(List.of(new AclBinding(
                            new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL),
                            new AccessControlEntry("User:old", "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW))))
                    .all());
            for (String user : USERS) {
                applications.add(start(cluster, user, dir.resolve(user)));
            }
            awaitPolls(dir, 3 * QuorumWatch.POLLS_BETWEEN_QUESTIONS, "UP .*");
            assertThat(denials(cluster))
                    .filteredOn(line -> line.matches("(?i).*Describe_?Quorum.*"))
                    .singleElement()
                    .asString()
                    .contains("User:current");

            cluster.kill(2);
            until(() -> polls(dir, "old").getLast(), line -> line.startsWith("UNKNOWN the controller quorum"));
            cluster.start(2);
            awaitInARow(dir, 1, "UP .*");
            assertThat(polls(dir, "current")).noneMatch(line -> line.contains("quorum"));
            cluster.kill(1, 2);
        } finally {
            applications.forEach(Process::destroyForcibly);
        }
    }

    /** A client drops a stopped broker from its list. Before 4.0, it is lost once the brokers that it still knows are down. */
    @Test
    void aRollOfTwoBrokersDoesNotEndReadiness(@TempDir Path dir) throws Exception {
        List<Process> applications = new ArrayList<>();
        try (TestCluster cluster = TestCluster.builder()
                        .node(NodeSpec.broker(1))
                        .node(NodeSpec.broker(2))
                        .node(NodeSpec.controller(3))
                        .timeouts(Timeouts.KAFKA_DEFAULTS)
                        .security(Security.saslScram().withAuthorizer())
                        .property("min.insync.replicas", "1")
                        .startTimeout(Duration.ofMinutes(3))
                        .start();
                Live live = new Live(cluster)) {
            for (String topic : List.of("orders", "opaque")) {
                live.topic(topic, List.of(List.of(1, 2)), Map.of());
                USERS.forEach(user -> grant(cluster, user, topic, AclOperation.ALL));
            }
            for (String user : USERS) {
                applications.add(start(cluster, user, dir.resolve(user)));
            }
            awaitPolls(dir, 2, "UP .*");

            Map<String, Integer> beforeRoll = pollCounts(dir);
            for (int node : List.of(1, 2)) {
                cluster.stop(node);
                awaitInARow(dir, 2, "UP .*replica out of sync.*");
                cluster.start(node);
                awaitInARow(dir, 3, "UP .*all replicas are in sync.*");
            }

            beforeRoll.forEach(
                    (user, count) -> assertThat(polls(dir, user).stream().skip(count))
                            .as(user)
                            .allMatch(line -> line.startsWith("UP ")));
        } finally {
            applications.forEach(Process::destroyForcibly);
        }
    }

    /** Only polls from now on count. */
    private static void awaitInARow(Path dir, int count, String pattern) {
        pollCounts(dir)
                .forEach((user, before) -> until(
                        () -> polls(dir, user),
                        all -> all.size() >= before + count
                                && all.stream().skip(all.size() - count).allMatch(line -> line.matches(pattern))));
    }

    private static Map<String, Integer> pollCounts(Path dir) {
        return USERS.stream()
                .collect(Collectors.toMap(user -> user, user -> polls(dir, user).size()));
    }

    private static List<String> polls(Path dir, String user) {
        return lines(dir.resolve(user)).stream()
                .filter(line -> line.matches("(UP|DOWN|UNKNOWN) .*"))
                .toList();
    }

    private static List<String> denials(TestCluster cluster) {
        return cluster.nodes().stream()
                .flatMap(node -> lines(node.logFile()).stream())
                .filter(line -> line.contains("is Denied"))
                .toList();
    }

    private static void awaitPolls(Path dir, int count, String pattern) {
        USERS.forEach(user -> until(
                () -> lines(dir.resolve(user)),
                all -> all.stream().filter(line -> line.matches(pattern)).count() >= count));
    }

    private static List<String> complaints(TestCluster cluster) {
        return Stream.of(1, 2)
                .flatMap(id -> lines(cluster.node(id).logFile()).stream())
                .filter(line -> line.matches(".*(is Denied|Failed authentication|org.apache.kafka.common.network).*"))
                .toList();
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void grant(TestCluster cluster, String user, String topic, AclOperation operation) {
        var acl = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
        get(cluster.admin().createAcls(List.of(acl)).all());
    }

    private static Process start(TestCluster cluster, String user, Path output) throws IOException {
        String old = KafkaDistribution.of("3.9.2").jars().stream()
                .map(Path::toString)
                .filter(jar -> jar.contains("kafka-clients"))
                .findFirst()
                .orElseThrow();
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(jar -> user.equals("old") && jar.contains("kafka-clients") ? old : jar)
                .collect(Collectors.joining(File.pathSeparator));
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classPath,
                Application.class.getName()));
        cluster.principal(user)
                .forEach((key, value) ->
                        command.add(key + "=" + (value instanceof Password secret ? secret.value() : value)));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    /** Prints the readiness after each poll, until its input ends. */
    static final class Application {
        private Application() {}

        public static void main(String[] settings) throws IOException {
            Map<String, Object> config = Stream.of(settings)
                    .map(one -> one.split("=", 2))
                    .collect(Collectors.toMap(one -> one[0], one -> one[1]));
            Duration interval = Duration.ofSeconds(2);
            try (HealthMonitor monitor = HealthMonitor.builder(config)
                    .pollInterval(interval)
                    .configInterval(interval)
                    .spareZooKeeper()
                    .topics(Set.of("orders", "opaque"))
                    .withoutGroups()
                    .start()) {
                monitor.addListener(new HealthListener() {
                    @Override
                    public void onEvent(HealthEvent event) {}

                    @Override
                    public void onSnapshot(HealthSnapshot snapshot) {
                        monitor.topicReadiness()
                                .ifPresent(topics -> System.out.println(topics.status() + " " + topics.reason()));
                    }
                });
                System.in.transferTo(OutputStream.nullOutputStream());
            }
        }
    }
}
