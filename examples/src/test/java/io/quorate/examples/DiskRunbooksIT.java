// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import static io.quorate.testkit.assertion.KafkaAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.fixture.SmallDisks;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.testkit.assertion.ClusterAssert;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.NodeState;
import io.quorate.testkit.cluster.Quorum;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.cluster.internal.Await;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.time.Time;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** Follows the on-call guide for full and failed disks, on small file systems. The shell commands are read from the page. */
@Tag("full")
@Isolated("shares the guide's journal")
@Timeout(600)
class DiskRunbooksIT {
    private static final String RELEASE = System.getProperty("quorate.disks.release", KafkaDistribution.CURRENT);
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final Duration OLD = Duration.ofDays(2);

    @Test
    void threeNodesWithOneDiskEachRecover() throws Exception {
        try (SmallDisks disks = SmallDisks.create()) {
            List<SmallDisks.Disk> all = List.of(disks.mount(1, 64), disks.mount(2, 64), disks.mount(3, 64));
            try (TestCluster cluster = on(disks).nodes(3).start();
                    Quorate quorate = Quorate.connect(cluster.clientConfig())) {
                create(cluster, "orders", 1, 2, 3);
                write(cluster, "orders", 40, OLD);

                relieveOneDisk(cluster, quorate, all.get(2));
                reviveOneBroker(cluster, quorate, all.get(2));
                reviveAllBrokers(cluster, all);
                shortenRetention(cluster, quorate, all);
                replaceTheDiskOfAController(cluster, quorate);
            }
        }
    }

    @Test
    void brokersWithTwoDisksRecover() throws Exception {
        try (SmallDisks disks = SmallDisks.create()) {
            SmallDisks.Disk first = disks.mount(2, 64);
            SmallDisks.Disk second = disks.mount(2, 2, 64);
            try (TestCluster cluster = on(disks)
                            .node(NodeSpec.combined(1))
                            .node(NodeSpec.broker(2))
                            .node(NodeSpec.broker(3))
                            .logDirs(2)
                            .start();
                    Quorate quorate = Quorate.connect(cluster.clientConfig())) {
                createOnSecondDisk(cluster, "orders", 1, 3, 1, 2);
                createOnSecondDisk(cluster, "payments", 1, 3, 1);
                createOnSecondDisk(cluster, "audit", 1, 3, 2);
                createOnSecondDisk(cluster, "scratch", 1, 3);

                useTheOtherDisk(cluster, quorate, second);
                assertThat(first.usage()).isLessThan(0.8);
                reviveAFullLogDir(cluster, quorate, second);
                replaceAFailedDisk(cluster, quorate);
            }
        }
    }

    private static void relieveOneDisk(TestCluster cluster, Quorate quorate, SmallDisks.Disk disk) throws Exception {
        create(cluster, "audit", 3);
        write(cluster, "audit", 8, Duration.ZERO);
        disk.fill(11 << 20);
        assertThat(quorate.health().describe())
                .contains("largest topics: orders 38.2 MiB, audit 7.63 MiB", "Plan ReassignmentGoal.relieveDisks(0.8)")
                .containsPattern("take 11\\.\\d MiB");

        OnCallGuide.relieveTheDisk(quorate);

        awaitRelief(disk, cluster.node(3).dataDirectory());
    }

    private static void reviveOneBroker(TestCluster cluster, Quorate quorate, SmallDisks.Disk disk) throws Exception {
        disk.fillTo(1);
        awaitCrash(cluster, 3, "No space left on device");
        write(cluster, "orders", 2, Duration.ZERO);
        awaitHealth(quorate, "Free space on a full disk first");
        cluster.launch(3);
        awaitCrash(cluster, 3, "No space left on device");

        shell(cluster, 3, printed("cd "));
        cluster.start(3);

        eventually(cluster).isFullyInSync();
    }

    private static void reviveAllBrokers(TestCluster cluster, List<SmallDisks.Disk> disks) throws Exception {
        for (SmallDisks.Disk disk : disks) {
            disk.fillTo(1);
        }
        for (int broker = 1; broker <= 3; broker++) {
            awaitCrash(cluster, broker, "No space left on device");
            shell(cluster, broker, printed("cd "));
        }
        cluster.start(1, 2, 3);

        eventually(cluster)
                .hasNoOfflinePartitions()
                .isFullyInSync()
                .topic("audit")
                .hasRecordCount(16);
    }

    private static void shortenRetention(TestCluster cluster, Quorate quorate, List<SmallDisks.Disk> disks)
            throws Exception {
        write(cluster, "orders", 3, Duration.ZERO);
        assertThat(quorate.health().describe()).contains("No other broker", "shorten the retention");

        OnCallGuide.shortenRetention(quorate);

        await("all disks have room", () -> disks.stream().allMatch(disk -> disk.usage() < 0.8));
        eventually(cluster).topic("orders").hasRecordCount(10);
    }

    private static void replaceTheDiskOfAController(TestCluster cluster, Quorate quorate) throws Exception {
        cluster.stop(3);
        shell(cluster, 3, "find data -mindepth 1 -delete");

        format(cluster, 3, " --no-initial-controllers");
        cluster.start(3);

        eventually(cluster).isFullyInSync().topic("orders").hasRecordCount(10);
        awaitHealth(quorate, "remove the old voter");
    }

    private static void useTheOtherDisk(TestCluster cluster, Quorate quorate, SmallDisks.Disk disk) throws Exception {
        for (String topic : List.of("clicks", "views")) {
            createOnSecondDisk(cluster, topic, 29, 2);
        }
        assertThat(quorate.health().describe()).contains("Plan ReassignmentGoal.evenLogDirs(2)");

        Reassignments moves = Reassignments.of(quorate);
        moves.start(moves.plan(ReassignmentGoal.evenLogDirs(2))).await(PATIENCE).requireSuccess();

        awaitRelief(disk, cluster.node(2).logDirs().get(1));
    }

    private static void reviveAFullLogDir(TestCluster cluster, Quorate quorate, SmallDisks.Disk disk) throws Exception {
        disk.fillTo(1);
        awaitHealth(quorate, "log-dirs-failed");

        cluster.stop(2);
        disk.removeFiller();
        cluster.start(2);

        eventually(cluster).hasNoOfflinePartitions().isFullyInSync();
        eventually(cluster).topic("clicks").hasRecordCount(58);
        eventually(cluster).topic("views").hasRecordCount(58);
    }

    private static void replaceAFailedDisk(TestCluster cluster, Quorate quorate) throws Exception {
        cluster.stop(2);
        write(cluster, "audit", 1, Duration.ZERO);
        shell(cluster, 3, "mv data-2 broken && touch data-2");
        eventually(cluster).partition("audit", 0).isOffline();
        cluster.start(2);
        awaitHealth(quorate, "kafka-storage format --ignore-formatted");

        OnCallGuide.electALeader(quorate);
        OnCallGuide.restoreTheReplicas(quorate);
        eventually(cluster).partition("payments", 0).hasInSyncReplicas(1, 2);

        cluster.stop(3);
        shell(cluster, 3, "rm data-2 && mkdir data-2");
        cluster.launch(3);
        awaitCrash(cluster, 3, "No `meta.properties` found");
        format(cluster, 3, "");
        cluster.start(3);
        eventually(cluster).topic("orders").isFullyInSync();
        // On Kafka 3.9.2 the single replica gets no leader until the second restart.
        cluster.stop(3);
        cluster.start(3);

        eventually(cluster)
                .hasNoOfflinePartitions()
                .isFullyInSync()
                .partition("orders", 0)
                .hasInSyncReplicas(1, 2, 3);
        eventually(cluster).topic("orders").hasRecordCount(2);
        eventually(cluster).topic("audit").hasRecordCount(2);
        eventually(cluster).topic("scratch").hasRecordCount(0);
        assertThat(quorate.health().findingIds()).doesNotContain("log-dirs-failed");
    }

    /** Segments hold two records, and Kafka's minutes before it deletes one are a second. */
    private static TestClusterBuilder on(SmallDisks disks) {
        return TestCluster.builder()
                .version(RELEASE)
                .quorum(Quorum.DYNAMIC)
                .directory(disks.directory())
                .timeouts(Timeouts.KAFKA_DEFAULTS)
                .startTimeout(Duration.ofMinutes(3))
                .property("min.insync.replicas", "1")
                .property("log.segment.bytes", "1048576")
                .property("log.initial.task.delay.ms", "1000")
                .property("log.retention.check.interval.ms", "1000")
                .property("log.segment.delete.delay.ms", "1000");
    }

    private static void create(TestCluster cluster, String topic, Integer... replicas) throws Exception {
        cluster.admin()
                .createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(replicas)))))
                .all()
                .get();
        eventually(cluster).topic(topic).isFullyInSync();
    }

    /** The first broker refuses a log dir for a replica that it does not have yet, but creates it there later. */
    private static void createOnSecondDisk(TestCluster cluster, String topic, int megabytes, Integer... replicas)
            throws Exception {
        var place = Map.of(
                new TopicPartitionReplica(topic, 0, replicas[0]),
                cluster.node(replicas[0]).logDirs().get(1).toString());
        assertThatThrownBy(
                        () -> cluster.admin().alterReplicaLogDirs(place).all().get())
                .hasCauseInstanceOf(UnknownTopicOrPartitionException.class);
        create(cluster, topic, replicas);
        write(cluster, topic, megabytes, Duration.ZERO);
    }

    private static void write(TestCluster cluster, String topic, int megabytes, Duration age) throws Exception {
        long timestamp = Instant.now().minus(age).toEpochMilli();
        try (var producer =
                new KafkaProducer<>(cluster.clientConfig(), new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < 2 * megabytes; i++) {
                producer.send(new ProducerRecord<>(topic, 0, timestamp, new byte[0], new byte[500_000]))
                        .get();
            }
        }
    }

    private static String printed(String start) throws Exception {
        return Pattern.compile("```sh\n(" + Pattern.quote(start) + ".*)\n```")
                .matcher(Files.readString(Path.of("../docs/on-call.md")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    /** Kafka's scripts are not in its jars, so this runs the script's main class. */
    private static void format(TestCluster cluster, int nodeId, String options) throws Exception {
        String script = "bin/kafka-storage.sh";
        shell(
                cluster,
                nodeId,
                printed(script).replace(script, "\"$JAVA\" -XX:TieredStopAtLevel=1 kafka.tools.StorageTool") + options);
        assertThat(cluster.node(nodeId).logDirs()).allMatch(dir -> Files.exists(dir.resolve("meta.properties")));
    }

    private static void shell(TestCluster cluster, int nodeId, String command) throws Exception {
        Path logDir = cluster.node(nodeId).dataDirectory();
        String jars = KafkaDistribution.of(RELEASE).jars().stream()
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", command)
                .directory(logDir.toFile().getParentFile())
                .redirectErrorStream(true);
        shell.environment().put("LOG_DIR", logDir.toString());
        shell.environment().put("CLUSTER_ID", cluster.clusterId());
        shell.environment().put("JAVA", System.getProperty("java.home") + "/bin/java");
        shell.environment().put("CLASSPATH", jars);
        Process process = shell.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    /** A moved replica is deleted segment by segment, and a disk that is filled meanwhile does not stay full. */
    private static void awaitRelief(SmallDisks.Disk disk, Path logDir) {
        await("the disk is relieved", () -> disk.usage() < 0.8);
        await(
                "the moved replicas are deleted",
                () -> Stream.of(logDir.toFile().list()).noneMatch(name -> name.endsWith("-delete")));
    }

    private static void awaitCrash(TestCluster cluster, int nodeId, String logged) {
        await("node " + nodeId + " has crashed", () -> cluster.node(nodeId).state() == NodeState.STOPPED);
        assertThat(cluster.node(nodeId).logFile()).content().contains(logged);
    }

    private static void awaitHealth(Quorate quorate, String text) {
        await("health says: " + text, () -> quorate.health().describe().contains(text));
    }

    private static void await(String what, BooleanSupplier condition) {
        assertThat(Await.until(Time.system(), PATIENCE, Duration.ofMillis(500), condition))
                .as(what)
                .isTrue();
    }

    private static ClusterAssert eventually(TestCluster cluster) {
        return assertThat(cluster).within(PATIENCE);
    }
}
