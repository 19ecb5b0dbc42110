// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.progress.ReassignmentEvent;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A decommission is cancelled after it has moved a partition. */
class RollbackTest {
    private final Rig rig = new Rig();
    private final ControllerModel cluster =
            new ControllerModel(Rules.FROM_4_3, 1, 2, 3).topic("orders", 1, List.of(List.of(2, 1)));
    private final ReassignmentPlan plan = Plans.observed(cluster, ReassignmentGoal.decommission(2));

    @Test
    void liftsItsCordonFirst() {
        afterTheMove("orders", rig::cancel);
        assertRolledBack(rig.run(cluster, plan));
    }

    @Test
    void leavesTheOperatorsCordonAndNamesIt() {
        cluster.cordoned.put(2, Optional.of("*"));
        afterTheMove("orders", rig::cancel);

        ReassignmentResult result = rig.run(cluster, plan);

        assertThat(result.outcome()).isEqualTo(Outcome.INCOMPLETE);
        assertThat(result.describe()).contains("broker 2 stays cordoned; delete its cordoned.log.dirs");
        assertThat(cluster.cordoned.remove(2)).contains("*");
        assertRolledBack(rig.run(cluster, plan));
    }

    @Test
    void waitsForTheCordonedBrokerToRestart() {
        Instant back = rig.time.now().plusSeconds(120);
        afterTheMove("orders", () -> {
            cluster.kill(2);
            rig.cancel();
        });
        cluster.under(() -> {
            if (rig.time.now().isAfter(back)) {
                cluster.start(2);
            }
            return CallFault.none();
        });
        assertRolledBack(rig.run(cluster, plan));
    }

    @Test
    void isResumedIfTheHandleIsClosedAtOnce() {
        afterTheMove("orders", () -> {
            rig.cancel();
            rig.detach();
        });
        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(Outcome.DETACHED);
        assertRolledBack(rig.resume(cluster).orElseThrow());
    }

    @Test
    void isNotStoppedByALaterDrain() {
        afterTheMove("orders", () -> {
            rig.cancel();
            rig.drain();
        });
        assertRolledBack(rig.run(cluster, plan));
    }

    @Test
    void keepsWhatAnEarlierProcessHasCopiedBack() {
        cluster.copying(5);
        afterTheMove("orders", () -> {
            rig.cancel();
            rig.atFirstFlight(rig::detach);
        });
        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(Outcome.DETACHED);
        int requests = cluster.submitted();

        assertRolledBack(rig.resume(cluster).orElseThrow());
        assertThat(cluster.submitted()).isEqualTo(requests);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void includesAPartitionThatThePlanDidNotList(boolean resumed) {
        cluster.topic("late", 1, List.of(List.of(2, 1)));
        afterTheMove("late", () -> {
            rig.cancel();
            if (resumed) {
                rig.detach();
            }
        });
        ReassignmentResult first = rig.run(cluster, plan);
        assertRolledBack(resumed ? rig.resume(cluster).orElseThrow() : first);
    }

    private void afterTheMove(String topic, Runnable action) {
        rig.on(event -> {
            if (event instanceof ReassignmentEvent.MoveSettled move
                    && move.partition().topic().equals(topic)) {
                rig.on(later -> {});
                action.run();
            }
        });
    }

    private void assertRolledBack(ReassignmentResult result) {
        assertThat(result.outcome()).as(result.describe()).isEqualTo(Outcome.CANCELLED);
        assertThat(result.describe()).doesNotContain("cordoned");
        assertThat(cluster.replicas().values()).containsOnly(List.of(2, 1));
        assertThat(cluster.cordoned).isEmpty();
        assertThat(cluster.throttles.set()).isEmpty();
    }
}
