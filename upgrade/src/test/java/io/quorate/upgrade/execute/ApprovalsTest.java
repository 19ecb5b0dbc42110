// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.error.StillRunningException;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.progress.UpgradeEvent;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.state.NodeStage;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class ApprovalsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final Simulation simulation = Simulation.small();

    @Test
    void aRollbackNeedsNoApproval() {
        UpgradePlan plan = simulation.restart("num.io.threads", "6");
        assertThat(outcome(coordinator -> coordinator.start(plan), onWait(UpgradeExecution::approve)))
                .isEqualTo(Outcome.FINISHED);

        assertThat(outcome(coordinator -> coordinator.rollBack(plan), onWait(UpgradeExecution::abort)))
                .isEqualTo(Outcome.ROLLED_BACK);
    }

    @Test
    void aCanaryThatWasNotApprovedIsRolledBack() {
        UpgradePlan plan = simulation.plan();
        assertThat(outcome(coordinator -> coordinator.start(plan), onWait(UpgradeExecution::abort)))
                .isEqualTo(Outcome.ABORTED);

        assertThat(outcome(coordinator -> coordinator.rollBack(plan), onWait(UpgradeExecution::abort)))
                .isEqualTo(Outcome.ROLLED_BACK);
    }

    @Test
    void anAbortedRunThatIsAbandonedHasAnOutcomeOfItsOwn() {
        UpgradePlan plan = simulation.plan();
        assertThat(outcome(coordinator -> coordinator.start(plan), onWait(UpgradeExecution::abort)))
                .isEqualTo(Outcome.ABORTED);

        assertThat(simulation
                        .coordinator()
                        .build()
                        .abandon("enough")
                        .orElseThrow()
                        .outcome())
                .contains(Outcome.ABANDONED);
    }

    @Test
    void earlyApprovalsCountOnlyForTheFirstWait() {
        simulation.addBroker(Simulation.OLD);
        UpgradePlan plan = simulation.plan();
        assertThat(plan.roles()).containsValues(NodeRole.COMBINED, NodeRole.BROKER);

        // Every stop is approved, but no wait. An abort ends a wait only if that has no approval.
        Outcome outcome = outcome(coordinator -> coordinator.start(plan), (run, event) -> {
            if (event instanceof UpgradeEvent.NodeChanged changed
                    && changed.state().stage() == NodeStage.STOPPING) {
                run.approve();
            } else if (isWait(event) && simulation.cluster().rounds.size() > 1) {
                run.abort();
            }
        });

        assertThat(outcome).isEqualTo(Outcome.ABORTED);
        assertThat(outcome(coordinator -> coordinator.start(plan), onWait(UpgradeExecution::abort)))
                .as("the second canary still needs its approval")
                .isEqualTo(Outcome.ABORTED);
        assertThat(outcome(coordinator -> coordinator.start(plan), onWait(UpgradeExecution::approve)))
                .isEqualTo(Outcome.ROLLED);
    }

    @Test
    void aTimedOutAwaitSaysThatAResumedRunNeedsApproval() throws Exception {
        UpgradePlan plan = simulation.plan();
        assertThat(outcome(coordinator -> coordinator.start(plan), onWait(UpgradeExecution::abort)))
                .isEqualTo(Outcome.ABORTED);
        CompletableFuture<Boolean> waiting = new CompletableFuture<>();

        try (UpgradeExecution run = simulation
                .coordinator()
                .listener(event -> {
                    if (isWait(event)) {
                        waiting.complete(true);
                    }
                })
                .build()
                .resume(Map.of())
                .orElseThrow()) {
            waiting.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);

            assertThatThrownBy(() -> run.await(Duration.ZERO))
                    .isInstanceOf(StillRunningException.class)
                    .hasMessageContainingAll("your approval of the first combined restart", "Call approve()");
            run.approve();
            assertThat(run.await(PATIENCE).outcome()).isEqualTo(Outcome.ROLLED);
        }
    }

    private static boolean isWait(UpgradeEvent event) {
        return event instanceof UpgradeEvent.AwaitingApproval;
    }

    private static BiConsumer<UpgradeExecution, UpgradeEvent> onWait(Consumer<UpgradeExecution> action) {
        return (run, event) -> {
            if (isWait(event)) {
                action.accept(run);
            }
        };
    }

    private Outcome outcome(
            Function<RollingUpgradeCoordinator, UpgradeExecution> call,
            BiConsumer<UpgradeExecution, UpgradeEvent> listener) {
        CompletableFuture<UpgradeExecution> run = new CompletableFuture<>();
        run.complete(call.apply(simulation
                .coordinator()
                .awaitApproval()
                .listener(event -> listener.accept(run.join(), event))
                .build()));
        return run.join().await(PATIENCE).outcome();
    }
}
