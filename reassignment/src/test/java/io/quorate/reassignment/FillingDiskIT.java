// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment;

import static io.quorate.reassignment.KafkaBugsIT.await;
import static io.quorate.reassignment.KafkaBugsIT.expire;
import static io.quorate.reassignment.KafkaBugsIT.isEmpty;
import static io.quorate.reassignment.KafkaBugsIT.logs;
import static io.quorate.reassignment.KafkaBugsIT.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.fixture.SmallDisks;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.execute.ReassignmentExecution;
import io.quorate.reassignment.execute.ReassignmentResult;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.TargetReplicas;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import io.quorate.testkit.distribution.KafkaDistribution;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A small file system fills up while a run copies to it. */
@Tag("full")
class FillingDiskIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final DataRate SLOW = DataRate.ofMegabytesPerSecond(1);
    private static final DataRate FAST = DataRate.ofMegabytesPerSecond(100);
    private static final String CANCELLED = "for lack of disk space";

    private final List<String> heard = new CopyOnWriteArrayList<>();

    @ParameterizedTest
    @ValueSource(strings = {"3.9.2", KafkaDistribution.CURRENT})
    void aCopyBetweenBrokersIsCancelledAndWaitsForSpace(String release) throws Exception {
        try (SmallDisks disks = SmallDisks.create()) {
            SmallDisks.Disk disk = disks.mount(2, 140);
            try (TestCluster cluster = builder(release, 2, disks).start()) {
                KafkaBugsIT.create(cluster, "archive", List.of(1), 44);
                KafkaBugsIT.create(cluster, "clicks", List.of(2), 50);
                Reassignments moves = moves(cluster);
                try (var run = moves.start(moves.plan(ReassignmentGoal.moveTopics(Set.of("archive"), 2)))) {
                    await(() -> !logs(cluster, 2, "archive").isEmpty());
                    write(cluster, "clicks", 58);
                    awaitWaiting(cluster, disk);

                    expire(cluster, "clicks");
                    run.throttle(FAST);
                    assertThat(run.await(PATIENCE).describe()).contains("COMPLETED", "archive-0 " + CANCELLED);
                }

                // Moving away from a full disk needs no space there.
                disk.fillTo(0.98);
                moves.throttle(FAST)
                        .start(moves.plan(ReassignmentGoal.moveTopics(Set.of("archive"), 1)))
                        .await(PATIENCE)
                        .requireSuccess();
                disk.removeFiller();
                await(() -> disk.usage() < 0.1);

                heard.clear();
                DurabilityPolicy policy = DurabilityPolicy.builder()
                        .replicationFactor(2)
                        .minInSyncReplicas(1)
                        .controllers(1)
                        .build();
                try (var run = moves.start(moves.plan(policy))) {
                    await(() -> !logs(cluster, 2, "archive").isEmpty());
                    disk.fillTo(0.85);
                    awaitWaiting(cluster, disk);
                    run.cancel();
                    assertThat(run.await(PATIENCE).isSuccess()).isFalse();
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.9.2", KafkaDistribution.CURRENT})
    void aGrowthOntoFourDisksPutsItsLargeReplicasOnDifferentOnes(String release) throws Exception {
        try (SmallDisks disks = SmallDisks.create()) {
            var four =
                    Stream.of(1, 2, 3, 4).map(dir -> disks.mount(2, dir, 100)).toList();
            try (TestCluster cluster = builder(release, 2, disks).logDirs(4).start()) {
                int[] megabytes = {1, 1, 1, 50, 51};
                for (int i = 0; i < megabytes.length; i++) {
                    KafkaBugsIT.create(cluster, "events" + i, List.of(1), megabytes[i]);
                }
                Reassignments moves = moves(cluster).throttle(FAST);
                DurabilityPolicy policy = DurabilityPolicy.builder()
                        .replicationFactor(2)
                        .minInSyncReplicas(1)
                        .controllers(1)
                        .build();

                try (var run = moves.start(moves.plan(policy))) {
                    run.await(PATIENCE).requireSuccess();
                }

                assertThat(four).filteredOn(disk -> disk.usage() > 0.4).hasSize(2);
                assertThat(heard.toString()).doesNotContain(CANCELLED, "could not choose");
            }
        }
    }

    @Test
    void aCopyWhosePlannedLogDirHasFailedGoesToAnotherWithRoom() throws Exception {
        try (SmallDisks disks = SmallDisks.create()) {
            var four =
                    Stream.of(1, 2, 3, 4).map(dir -> disks.mount(2, dir, 100)).toList();
            try (TestCluster cluster = builder(KafkaDistribution.CURRENT, 2, disks)
                    .logDirs(4)
                    .property("log.flush.offset.checkpoint.interval.ms", "500")
                    .start()) {
                KafkaBugsIT.create(cluster, "archive", List.of(1), 40);
                KafkaBugsIT.create(cluster, "named", List.of(1), 1);
                four.getFirst().fillTo(0.8);
                Reassignments moves = moves(cluster).throttle(FAST);
                var plan = moves.plan(ReassignmentGoal.moveTopics(Set.of("archive"), 2));
                String planned = plan.logDirMoves().getFirst().logDir();
                var explicit = moves.plan(
                        ReassignmentGoal.explicitTarget(new TargetReplicas("named", 0, List.of(2), List.of(planned))));
                new SmallDisks.Disk(Path.of(planned)).fail();
                await(() -> logDirs(cluster, 2).values().stream().anyMatch(dir -> dir.error() != null));

                try (var run = moves.start(plan)) {
                    var result = run.await(Duration.ofMinutes(1));
                    result.requireSuccess();
                    assertThat(result.describe())
                            .contains("1 new replica is in another log dir", planned + " of broker 2");
                }
                try (var run = moves.start(explicit)) {
                    var result = run.await(Duration.ofMinutes(1));
                    assertThat(result.outcome()).isEqualTo(Outcome.INCOMPLETE);
                    assertThat(logDirs(cluster, 2).entrySet())
                            .filteredOn(
                                    dir -> dir.getValue().replicaInfos().containsKey(new TopicPartition("named", 0)))
                            .singleElement()
                            .satisfies(dir ->
                                    assertThat(result.describe()).contains("The replica is in " + dir.getKey() + "."));
                }

                assertThat(four.subList(1, 4))
                        .filteredOn(disk -> disk.usage() > 0.3)
                        .hasSize(1);
            }
        }
    }

    @Test
    void aCopyWhosePlannedLogDirIsCordonedGoesToAnotherWithRoom() throws Exception {
        try (SmallDisks disks = SmallDisks.create()) {
            var three = Stream.of(1, 2, 3).map(dir -> disks.mount(2, dir, 100)).toList();
            try (TestCluster cluster =
                    builder(KafkaDistribution.CURRENT, 2, disks).logDirs(3).start()) {
                KafkaBugsIT.create(cluster, "archive", List.of(1), 40);
                three.getFirst().fillTo(0.8);
                Reassignments moves = moves(cluster).throttle(FAST);
                var plan = moves.plan(ReassignmentGoal.moveTopics(Set.of("archive"), 2));
                String planned = plan.logDirMoves().getFirst().logDir();
                var broker = new ConfigResource(ConfigResource.Type.BROKER, "2");
                var cordon = new AlterConfigOp(new ConfigEntry("cordoned.log.dirs", planned), AlterConfigOp.OpType.SET);
                cluster.admin()
                        .incrementalAlterConfigs(Map.of(broker, List.of(cordon)))
                        .all()
                        .get();
                await(() -> logDirs(cluster, 2).values().stream().anyMatch(LogDirDescription::isCordoned));

                try (var run = moves.start(plan)) {
                    var result = run.await(Duration.ofMinutes(1));
                    result.requireSuccess();
                    assertThat(result.describe())
                            .contains("1 new replica is in another log dir", planned + " of broker 2");
                }

                assertThat(three.subList(1, 3))
                        .filteredOn(disk -> disk.usage() > 0.3)
                        .singleElement()
                        .isNotEqualTo(new SmallDisks.Disk(Path.of(planned)));
            }
        }
    }

    private static Map<String, LogDirDescription> logDirs(TestCluster cluster, int broker) throws Exception {
        return cluster.admin()
                .describeLogDirs(List.of(broker))
                .allDescriptions()
                .get()
                .getOrDefault(broker, Map.of());
    }

    private void awaitWaiting(TestCluster cluster, SmallDisks.Disk disk) throws Exception {
        await(() -> heard.toString().contains("archive-0 is waiting")
                && logs(cluster, 2, "archive").isEmpty());
        assertThat(heard.toString()).contains(CANCELLED, disk.path().toString());
        assertThat(cluster.admin().listPartitionReassignments().reassignments().get())
                .doesNotContainKey(new TopicPartition("archive", 0));
        assertThat(disk.usage()).isLessThan(0.97);
    }

    @ParameterizedTest
    @CsvSource({"3.9.2, true", KafkaDistribution.CURRENT + ", false"})
    void aCancelledLogDirCopyNamesTheRestartWhereRetentionStops(String release, boolean affected) throws Exception {
        try (SmallDisks disks = SmallDisks.create()) {
            SmallDisks.Disk disk = disks.mount(1, 2, 140);
            try (TestCluster cluster = builder(release, 1, disks).logDirs(2).start()) {
                Reassignments moves = moves(cluster);
                for (String topic : List.of("by-caller", "by-run", "untouched")) {
                    KafkaBugsIT.create(cluster, topic, List.of(1), 0);
                    moves.start(moves.plan(into(topic, cluster.node(1).logDirs().getFirst())))
                            .await(PATIENCE)
                            .requireSuccess();
                    write(cluster, topic, 44);
                }

                String stored = moves.plan(into("by-caller", disk.path())).toJson();
                disk.fillTo(0.8);
                try (var run = moves.start(moves.restorePlan(stored))) {
                    await(() -> heard.toString().contains("by-caller-0 is waiting"));
                    assertThat(logs(cluster, 1, "by-caller")).hasSize(1);
                    disk.removeFiller();
                    await(() -> logs(cluster, 1, "by-caller").size() == 2);
                    run.cancel();
                    assertEnds(run, Outcome.CANCELLED, "by-caller-0", affected);
                }
                try (var run = moves.start(moves.plan(into("by-run", disk.path())))) {
                    await(() -> logs(cluster, 1, "by-run").size() == 2);
                    disk.fillTo(0.9);
                    await(() -> heard.toString().contains(CANCELLED));
                    assertThat(logs(cluster, 1, "by-run")).hasSize(1);
                    disk.removeFiller();
                    run.throttle(FAST);
                    assertEnds(run, affected ? Outcome.INCOMPLETE : Outcome.COMPLETED, "by-run-0", affected);
                }

                for (String topic : List.of("by-caller", "by-run", "untouched")) {
                    expire(cluster, topic);
                }
                await(() -> isEmpty(cluster, "untouched"));
                if (affected) {
                    assertThat(isEmpty(cluster, "by-caller") || isEmpty(cluster, "by-run"))
                            .isFalse();
                    cluster.stop(1);
                    cluster.start(1);
                }
                await(() -> isEmpty(cluster, "by-caller") && isEmpty(cluster, "by-run"));
            }
        }
    }

    private static void assertEnds(ReassignmentExecution run, Outcome outcome, String replica, boolean needsRestart) {
        ReassignmentResult result = run.await(PATIENCE);
        assertThat(result.outcome()).as(result.describe()).isEqualTo(outcome);
        assertThat(result.facts())
                .filteredOn(fact -> fact.startsWith("Restart broker 1"))
                .hasSize(needsRestart ? 1 : 0)
                .allMatch(fact -> fact.contains(replica));
    }

    private static ReassignmentGoal into(String topic, Path logDir) {
        return ReassignmentGoal.explicitTarget(new TargetReplicas(topic, 0, List.of(1), List.of(logDir.toString())));
    }

    private Reassignments moves(TestCluster cluster) {
        return Reassignments.of(Quorate.using(cluster.admin()))
                .throttle(SLOW)
                .listener(event -> heard.add(event.describe()));
    }

    private static TestClusterBuilder builder(String release, int brokers, SmallDisks disks) {
        return Brokers.withOneController(release, brokers)
                .directory(disks.directory())
                .property("min.insync.replicas", "1")
                .property("log.retention.check.interval.ms", "500")
                .property("log.initial.task.delay.ms", "100")
                .property("log.segment.delete.delay.ms", "1000")
                .property("replication.quota.window.num", "2")
                .property("alter.log.dirs.replication.quota.window.num", "2")
                .startTimeout(Duration.ofMinutes(3));
    }
}
