// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.quorate.internal.poll.Poller;
import io.quorate.observe.ClusterConditions;
import io.quorate.reassignment.Everywhere;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.TargetReplicas;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.time.Time;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.DescribeReplicaLogDirsResult.ReplicaLogDirInfo;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On Kafka 3.8, a cancellation just before the promotion of a copy stops all later promotions of that broker. */
@Tag("full")
class StalledLogDirsIT extends LiveReassignments {
    private static final TopicPartitionReplica REPLICA = new TopicPartitionReplica("orders", 0, 1);

    @AutoClose
    private TestCluster cluster;

    @BeforeEach
    void startCluster() {
        cluster = TestCluster.builder()
                .version("3.8.0")
                .node(NodeSpec.broker(1))
                .node(NodeSpec.controller(2))
                .logDirs(2)
                .start();
    }

    @Override
    TestCluster cluster() {
        return cluster;
    }

    /** Deleted records stay in their segment but are not copied, so the complete copy is smaller than its source. */
    @ParameterizedTest
    @ValueSource(ints = {0, 500})
    void theRunNamesTheStallAndItsRemedyWorks(int deleted) throws Exception {
        var _ = create("orders 1>1", Map.of());
        try (Numbers numbers = Numbers.startWriting(cluster().clientConfig(), "orders")) {
            numbers.awaitMore(deleted + 1);
            assertThat(numbers.end()).isNotEmpty();
        }
        join(admin().deleteRecords(Map.of(new TopicPartition("orders", 0), RecordsToDelete.beforeOffset(deleted)))
                .all());
        String source = replica().getCurrentReplicaLogDir();
        String target = cluster().node(1).logDirs().stream()
                .map(Path::toString)
                .filter(dir -> !dir.equals(source))
                .findFirst()
                .orElseThrow();
        cancelBeforePromotion(source, target);

        try (Numbers numbers = Numbers.startWriting(cluster().clientConfig(), "orders")) {
            ReassignmentResult stalled =
                    run(builder().stallWarningAfter(Duration.ofSeconds(1)), moveTo(target), (run, event) -> {
                        if (event.describe().contains("on broker 1 are stalled")) {
                            run.cancel();
                        }
                    });
            assertThat(stalled.outcome()).as(stalled.describe()).isEqualTo(ReassignmentResult.Outcome.CANCELLED);
            assertThat(numbers.end()).isNotEmpty();
            List<Integer> records = numbers.readAll(1);

            cluster().stop(1);
            cluster().start(1);
            Everywhere.await(admin(), ClusterConditions.brokersOnline(Set.of(1)));
            run(builder(), moveTo(target)).requireSuccess();

            assertThat(replica().getCurrentReplicaLogDir()).isEqualTo(target);
            assertThat(numbers.readAll(1)).isEqualTo(records);
        }
    }

    /** A promotion waits for the controller. */
    private void cancelBeforePromotion(String source, String target) {
        cluster().pause(2);
        join(admin().alterReplicaLogDirs(Map.of(REPLICA, target)).all());
        assertThat(Poller.every(Duration.ofMillis(20), Time.system())
                        .timeout(LONGEST)
                        .until("the copy", this::replica, found -> found.getFutureReplicaOffsetLag() == 0)
                        .isMet())
                .isTrue();
        join(admin().alterReplicaLogDirs(Map.of(REPLICA, source)).all());
        cluster().resume(2);
        // The cancellation can also cause an earlier NullPointerException, in the thread that copies.
        assertThat(Poller.every(Duration.ofMillis(100), Time.system())
                        .timeout(Duration.ofSeconds(30))
                        .until(
                                "the bug",
                                () -> contentOf(cluster().node(1).logFile().toFile()),
                                log -> log.contains("AssignmentsManager") && log.contains("NullPointerException"))
                        .last())
                .contains("AssignmentsManager", "NullPointerException");
    }

    private ReplicaLogDirInfo replica() {
        return join(admin().describeReplicaLogDirs(List.of(REPLICA)).all())
                .values()
                .iterator()
                .next();
    }

    private ReassignmentPlan moveTo(String logDir) {
        return ReassignmentPlanner.plan(
                state(),
                ReassignmentRequest.builder(ReassignmentGoal.explicitTarget(
                                new TargetReplicas("orders", 0, List.of(1), List.of(logDir))))
                        .allowUnsafeLogDirMovesOn(Set.of(1))
                        .build());
    }
}
