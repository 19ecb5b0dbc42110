// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.OngoingReassignment;
import io.quorate.observe.Section;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityPlanner;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.durability.DurabilityStep;
import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.internal.steps.ReplicaSteps;
import io.quorate.reassignment.plan.States;
import io.quorate.time.internal.ManualTime;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A durability run treats a copy that its plan has adopted as its own, although no journal knows it. */
class DurabilityAdoptionTest {
    private static final DurabilityPolicy POLICY = DurabilityPolicy.builder()
            .replicationFactor(2)
            .minInSyncReplicas(1)
            .controllers(1)
            .build();

    private final ControllerModel cluster =
            new ControllerModel(Rules.FROM_4_3, 1, 2, 3).topic("orders", 1, List.of(List.of(1)));
    private final ManualTime time = ManualTime.startingAt(States.NOW);

    @Test
    void reroutesTheCopyIfItsReceiverIsDead() {
        cluster.copying(0);
        cluster.meddle("orders", 0, List.of(1, 2));
        cluster.kill(2);
        DurabilityPlan plan = plan();
        cluster.copying(40);

        var executor = ReassignmentExecutor.builder(cluster, cluster.throttles)
                .time(time)
                .reroutingExplicitTargets()
                .build();
        RunControl control = executor.newControl();
        cluster.under(() -> {
            if (time.now().isAfter(States.NOW.plus(Duration.ofHours(1)))) {
                control.stop(RunControl.Stop.DETACH);
            }
            return CallFault.none();
        });

        DurabilityResult result = new DurabilityRun(plan, executor, control, event -> {}).run();

        assertThat(result.outcome()).as(result.describe()).isEqualTo(DurabilityResult.Outcome.COMPLETED);
        assertThat(cluster.partition("orders", 0).replicas).containsExactly(1, 3);
        assertThat(cluster.ongoing()).isEmpty();
    }

    @Test
    void doesNotAdoptALaterCopyWithAnotherTarget() {
        cluster.copying(0);
        cluster.meddle("orders", 0, List.of(1, 2));
        List<DurabilityStep.ReplicaChange> changes = plan().steps().stream()
                .filter(DurabilityStep.ReplicaChange.class::isInstance)
                .map(DurabilityStep.ReplicaChange.class::cast)
                .toList();
        var steps = new ReplicaSteps(
                cluster, new RunControl(time, Duration.ofMinutes(1), Duration.ofMillis(250)), Set.of());
        assertThat(steps.planChanges(changes)
                        .orThrowIfStopped(IllegalStateException::new)
                        .adopted())
                .extracting(OngoingReassignment::target)
                .containsExactly(List.of(1, 2));

        cluster.meddle("orders", 0, List.of(1, 3));

        assertThat(steps.planChanges(changes)
                        .orThrowIfStopped(IllegalStateException::new)
                        .adopted())
                .isEmpty();
    }

    private DurabilityPlan plan() {
        // The model's brokers show a change one read late.
        cluster.observe(Set.of(), name -> false);
        return DurabilityPlanner.targeting(POLICY).plan(cluster.observe(EnumSet.allOf(Section.class), name -> true));
    }
}
