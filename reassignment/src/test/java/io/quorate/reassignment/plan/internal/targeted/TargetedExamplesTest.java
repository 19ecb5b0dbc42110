// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.targeted;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.plan.BrokerLoad;
import io.quorate.reassignment.plan.LogDirMove;
import io.quorate.reassignment.plan.LogDirRoom;
import io.quorate.reassignment.plan.MovementBound;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.PlacementStrategy;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** The worked examples in the Javadoc of {@link Cover}, {@link Relief} and {@link LogDirBalance}. */
class TargetedExamplesTest {
    private static final long GB = 1_000_000_000L;

    @Test
    void aCoverExchangesATakenReplicaIfThatOvershootsLessThanAddingOne() {
        Cover cover = new Cover(new long[] {20, 25, 40, 70}, 63);

        assertThat(cover.choose()).containsExactly(false, true, true, false);
        assertThat(cover.bytesLowerBound()).isEqualTo(63);
        assertThat(cover.countLowerBound()).isEqualTo(1);
    }

    @Test
    void aReliefSendsEachChosenReplicaToTheBrokerWithTheMostRoom() {
        ReplicaMap cluster = threeBrokers()
                .partition(7 * GB, 0)
                .partition(20 * GB, 0)
                .partition(30 * GB, 0)
                .partition(50 * GB, 0)
                .partition(40 * GB, 1)
                .partition(33 * GB, 2)
                .build();

        ReassignmentPlan plan = relieveBrokers(cluster, 1.2);

        assertThat(plan.moves())
                .containsExactly(
                        new PartitionMove(cluster.name(0), List.of(0), List.of(1)),
                        new PartitionMove(cluster.name(2), List.of(0), List.of(2)));
        assertThat(plan.after().loads()).extracting(BrokerLoad::bytes).containsExactly(70 * GB, 47 * GB, 63 * GB);
        assertThat(plan.bound())
                .isEqualTo(new MovementBound(2, 1, 37 * GB, 35 * GB, MovementBound.Proof.OVERFLOW, List.of(0)));
    }

    /** The limit is 110 GB. Broker 0 gives 70 GB to broker 2, and only then has room for the 30 GB of broker 1. */
    @Test
    void aBrokerThatGaveMoreThanItsExcessReceivesInTheNextPass() {
        ReplicaMap cluster = threeBrokers()
                .partition(70 * GB, 0)
                .partition(70 * GB, 0)
                .partition(95 * GB, 1)
                .partition(30 * GB, 1)
                .partition(35 * GB, 2)
                .build();

        ReassignmentPlan plan = relieveBrokers(cluster, 1.1);

        assertThat(plan.after().loads()).extracting(BrokerLoad::bytes).containsExactly(100 * GB, 95 * GB, 105 * GB);
    }

    @Test
    void theSlackLetsALogDirTakeAReplicaThatNearlyFits() {
        List<LogDirRoom> dirs = List.of(logDir("/d0", 400), logDir("/d1", 139), logDir("/d2", 61));
        ReplicaMap cluster = new ReplicaMapBuilder(
                        List.of(new PlacementBroker(0, null, PlacementBroker.Status.AVAILABLE, 1, dirs)))
                .topic("t", Uuid.ZERO_UUID, 1)
                .partition(72 * GB, 0)
                .logDir(0, 0)
                .partition(120 * GB, 0)
                .logDir(0, 0)
                .partition(208 * GB, 0)
                .logDir(0, 0)
                .partition(139 * GB, 0)
                .logDir(0, 1)
                .partition(61 * GB, 0)
                .logDir(0, 2)
                .build();

        ReassignmentPlan plan =
                ReassignmentPlanner.plan("", cluster, ReassignmentRequest.of(ReassignmentGoal.evenLogDirs()));

        assertThat(plan.logDirMoves())
                .containsExactlyInAnyOrder(new LogDirMove("t", 1, 0, "/d2"), new LogDirMove("t", 0, 0, "/d1"));
        assertThat(plan.bound().bytes()).isEqualTo(192 * GB);
        // The limit is computed in floating point, and may be a byte off.
        assertThat(plan.bound().bytesLowerBound()).isBetween(190 * GB - 1, 190 * GB + 1);
        assertThat(plan.warnings()).noneMatch(warning -> warning.text().contains("stays above its share"));
    }

    private static ReplicaMapBuilder threeBrokers() {
        return new ReplicaMapBuilder(IntStream.range(0, 3)
                        .mapToObj(id -> PlacementBroker.available(id, null))
                        .toList())
                .topic("t", Uuid.ZERO_UUID, 1);
    }

    /** Plans by totals, so that the receivers are those that {@link Relief} chose. */
    private static ReassignmentPlan relieveBrokers(ReplicaMap cluster, double maxShare) {
        ReassignmentRequest request = ReassignmentRequest.builder(new ReassignmentGoal.RelieveBrokers(maxShare))
                .strategy(PlacementStrategy.TOTALS_ONLY)
                .build();
        return ReassignmentPlanner.plan("", cluster, request);
    }

    private static LogDirRoom logDir(String path, long usedGb) {
        return new LogDirRoom(path, OptionalLong.of((1000 - usedGb) * GB), false, OptionalLong.of(1000 * GB));
    }
}
