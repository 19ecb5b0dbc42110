// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static io.quorate.upgrade.execute.RetentionState.BROKERS;
import static io.quorate.upgrade.execute.RetentionState.HOUR;
import static io.quorate.upgrade.progress.SuccessfulRuns.successful;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.error.RefusedException;
import io.quorate.upgrade.execute.RetentionOperation.Ending;
import io.quorate.upgrade.execute.RetentionOperation.Means;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.RunProblem;
import io.quorate.upgrade.progress.UpgradeEvent;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.state.NodeStage;
import io.quorate.upgrade.state.RunPhase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Performs a {@link RetentionOperation} on a simulated or a real cluster, and checks the rules for dynamic times. */
abstract class RetentionScene {
    private static final Duration LIMIT = Duration.ofMinutes(4);

    /** The changes of the brokers' files, and what the operator was told while deriving them. */
    record Edits(Map<Integer, ConfigChange> changes, String warnings) {}

    abstract RetentionState state() throws Exception;

    abstract void setDynamic(String scope, long hours) throws Exception;

    abstract UpgradePlan plan(UpgradeRequest.Builder request);

    abstract RollingUpgradeCoordinator.Builder coordinator();

    Edits edits(RetentionOperation operation, RetentionState before) {
        Map<Integer, ConfigChange> changes = new TreeMap<>();
        operation.brokers().forEach(broker -> changes.put(broker, operation.change(before)));
        return new Edits(changes, "");
    }

    final void perform(RetentionOperation operation) throws Exception {
        RetentionState before = state();
        if (operation.means() == Means.ADMIN) {
            setDynamic(RetentionState.CLUSTER, operation.time(before).orElseThrow());
            return;
        }
        Edits edits = edits(operation, before);
        if (edits.changes().isEmpty()) {
            checkEffect(operation, before, edits, "", "");
            return;
        }
        UpgradeRequest.Builder request = UpgradeRequest.restart()
                .onlyNodes(edits.changes().keySet())
                .policy(new RestartPolicy(SafetyLevel.NONE, 0, RestartPolicy.QuorumRule.MAY_BE_LOST, Set.of()));
        edits.changes().forEach(request::change);
        if (operation.ending() == Ending.REVERT) {
            request.change(ConfigChange.setting("replica.selector.class", SimulatedLifecycle.FATAL));
        }
        UpgradePlan plan = plan(request);
        assertThat(plan.preflight().blocking())
                .as("refusals, although no record is at risk")
                .isEmpty();

        UpgradeResult result = start(plan, operation.ending());
        checkDynamicTimes(operation, before);
        if (operation.ending() == Ending.ABORT || operation.ending() == Ending.REVERT) {
            assertThat(result.outcome())
                    .isEqualTo(operation.ending() == Ending.ABORT ? Outcome.ABORTED : Outcome.BLOCKED);
            checkWhatIsLeft(before, result);
            return;
        }
        checkEffect(operation, before, edits, plan.describe(), result.describe());
        if (!result.isSuccess()) {
            // A plan that corrects an unfinished raise does not succeed behind that run's pin.
            assertThat(RunProblem.sentencesOf(result.problems()))
                    .allMatch(reason -> reason.contains("has no effect. Call quorate.configs()"));
            checkWhatIsLeft(before, result);
        }
        if (operation.ending() == Ending.ROLL_BACK) {
            UpgradeResult back = successful(coordinator().build().rollBack(plan).await(LIMIT));
            checkDynamicTimes(operation, before);
            RetentionState after = state();
            before.dynamic()
                    .forEach((scope, time) -> assertThat(after.dynamic().get(scope))
                            .as("rule 1: a rollback restores the longer time")
                            .isGreaterThanOrEqualTo(time));
            if (!plan.pinChanges().isEmpty()) {
                checkChangedTimesAreNamed(before, back);
            }
        }
    }

    /** Continues or corrects an unfinished run where that is allowed, and otherwise abandons it. */
    private UpgradeResult start(UpgradePlan plan, Ending ending) {
        CompletableFuture<UpgradeExecution> run = new CompletableFuture<>();
        boolean isSingle = plan.request().chosenNodes().size() == 1;
        RollingUpgradeCoordinator coordinator = coordinator()
                .listener(event -> {
                    boolean isTime = isSingle
                            ? event instanceof UpgradeEvent.PhaseEntered entered && entered.phase() == RunPhase.ROLLING
                            : event instanceof UpgradeEvent.NodeChanged changed
                                    && changed.state().stage() == NodeStage.STOPPING;
                    if (isTime && ending == Ending.ABORT) {
                        run.join().abort();
                    }
                })
                .build();
        try {
            run.complete(coordinator.start(plan));
        } catch (RefusedException e) {
            assertThat(e).hasMessageContaining("is unfinished");
            assertThat(coordinator.abandon("another change follows")).isPresent();
            run.complete(coordinator.start(plan));
        }
        return run.join().await(LIMIT);
    }

    private void checkDynamicTimes(RetentionOperation operation, RetentionState before) throws Exception {
        RetentionState after = state();
        assertThat(after.dynamic().keySet())
                .as("rule 3: no override is added or removed")
                .isEqualTo(before.dynamic().keySet());
        for (int broker : BROKERS) {
            if (before.dynamic(broker).isPresent() && after.effective(broker) < before.effective(broker)) {
                assertThat(operation.time(before))
                        .as("rule 1: a shorter time was stated")
                        .contains(after.effective(broker));
                assertThat(operation.brokers())
                        .as("rule 3: other brokers keep their time")
                        .contains(broker);
            }
        }
    }

    private void checkEffect(
            RetentionOperation operation, RetentionState before, Edits edits, String plan, String result)
            throws Exception {
        RetentionState after = state();
        Optional<Long> stated = operation.time(before);
        for (int broker : operation.brokers()) {
            boolean isHidden = after.effective(broker) != stated.orElse(after.inFile(broker));
            String hiding = RetentionState.MS + "=" + after.effective(broker) * HOUR;
            if (isHidden && edits.changes().containsKey(broker)) {
                for (String text : List.of(plan, result)) {
                    assertThat(text)
                            .as("rule 2: broker %d", broker)
                            .containsPattern("On brokers? (\\d and )?" + broker + "\\b.*has no effect.*" + hiding
                                    + ".*(configs\\(\\)|in the request)");
                }
            } else if (isHidden && stated.isPresent()) {
                assertThat(edits.warnings())
                        .as("rule 2: broker %d, not restarted", broker)
                        .contains(hiding);
            }
        }
        if (BROKERS.stream()
                .allMatch(broker -> stated.equals(Optional.of(after.inFile(broker)))
                        && after.effective(broker) == after.inFile(broker))) {
            assertThat(result).as("rule 2: no false warning").doesNotContain("no effect");
        }
        boolean onlyPins = before.file(1).equals(before.file(2))
                && BROKERS.stream().allMatch(broker -> before.effective(broker) == before.inFile(broker));
        if (onlyPins
                && stated.isPresent()
                && (operation.brokers().equals(BROKERS) || operation.edit() == RetentionOperation.Edit.RAISE)) {
            assertThat(operation.brokers().stream().map(after::effective))
                    .as("rule 2: a pin follows")
                    .containsOnly(stated.get());
        }
    }

    private void checkWhatIsLeft(RetentionState before, UpgradeResult result) throws Exception {
        checkChangedTimesAreNamed(before, result);
        RetentionState after = state();
        for (int broker : BROKERS) {
            if (!after.file(broker).equals(before.file(broker))) {
                assertThat(result.describe())
                        .as("rule 4: the file of broker %d", broker)
                        .containsPattern("its change of log.retention.* on nodes? (\\d and )?" + broker + "|Node "
                                + broker + " runs with its previous settings");
            }
        }
    }

    private void checkChangedTimesAreNamed(RetentionState before, UpgradeResult result) throws Exception {
        RetentionState after = state();
        before.dynamic().forEach((scope, time) -> {
            long now = Objects.requireNonNull(after.dynamic().get(scope));
            if (now != time) {
                assertThat(result.warnings())
                        .as("rule 4: the time of %s, and the way back", scope)
                        .anyMatch(text ->
                                text.contains(" " + now * HOUR + " ") && text.contains("\"" + time * HOUR + "\")"));
            }
        });
    }
}
