// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.plan.LogDirRoom;
import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import io.quorate.reassignment.progress.ReassignmentEvent;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a relief ends. All disks of the model report the same free space. */
class ReliefRunTest {
    private static final long MB = ControllerModel.MB;

    private final Rig rig = new Rig();
    private final ControllerModel cluster =
            new ControllerModel(PartitionModel.Rules.FROM_4_3, 1, 2).topic("orders", 1, List.of(List.of(1)));

    @ParameterizedTest
    @CsvSource({"0.8, 40, false", "0.8, 190, true", "0.96, 5, false", "0.96, 40, true"})
    void otherFilesCountTowardsTheLimit(double limit, long free, boolean succeeds) {
        cluster.logDirs.total = 1000 * MB;

        ReassignmentResult result =
                rig.run(cluster, Plans.observed(cluster.usable(free), ReassignmentGoal.relieveDisks(limit)));

        assertThat(result.isSuccess()).as(result.describe()).isEqualTo(succeeds);
        assertThat(result.describe()).doesNotContain("Plan again");
    }

    @Test
    void aShareThatNoMoveImprovesIsAWarning() {
        ReassignmentResult result = rig.run(cluster, Plans.observed(cluster, ReassignmentGoal.relieveBrokers(1.2)));

        assertThat(result.isSuccess()).isTrue();
        assertThat(result.describe()).contains("stays above the limit", "broker 1 holds");
    }

    @ParameterizedTest
    @CsvSource({"65, COMPLETED, 70", "1000, INCOMPLETE, 150"})
    void aReliefWaitsForTheDeletionButNotForever(long deletedAfter, Outcome expected, long endsWithin) {
        long began = rig.time.nanos();
        cluster.under(() -> {
            cluster.usable(Duration.ofNanos(rig.time.nanos() - began).toSeconds() < deletedAfter ? 400 : 500);
            return CallFault.none();
        });

        ReassignmentResult result = rig.run(cluster, relief());

        assertThat(result.outcome()).as(result.describe()).isEqualTo(expected);
        assertThat(result.took().toSeconds()).isBetween(65L, endsWithin);
    }

    @Test
    void aReliefCanBeCancelledWhileItWaits() {
        rig.on(event -> {
            if (event instanceof ReassignmentEvent.Holding && event.describe().contains("delete moved replicas")) {
                rig.cancel();
            }
        });

        ReassignmentResult result = rig.run(cluster.usable(400), relief());

        assertThat(result.outcome()).isEqualTo(Outcome.CANCELLED);
        assertThat(result.took()).isLessThan(Duration.ofMinutes(1));
        assertThat(cluster.partition("orders", 0).replicas).containsExactly(1);
    }

    private ReassignmentPlan relief() {
        cluster.logDirs.total = 1000 * MB;
        ReplicaMap map = new ReplicaMapBuilder(List.of(broker(1, 400), broker(2, 1000)))
                .topic("orders", Objects.requireNonNull(cluster.topicIds.get("orders")), 1)
                .partition(100 * MB, 1)
                .build();
        return ReassignmentPlanner.plan(
                ControllerModel.CLUSTER, map, ReassignmentRequest.of(ReassignmentGoal.relieveDisks(0.5)));
    }

    private static PlacementBroker broker(int id, long free) {
        var dir = new LogDirRoom("/data", OptionalLong.of(free * MB), false, OptionalLong.of(1000 * MB));
        return new PlacementBroker(id, null, PlacementBroker.Status.AVAILABLE, 1, List.of(dir));
    }
}
