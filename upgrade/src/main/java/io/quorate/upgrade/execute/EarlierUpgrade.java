// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.upgrade.internal.phase.PreviousSettings;
import io.quorate.upgrade.internal.phase.UpgradeRollback;
import io.quorate.upgrade.internal.run.JournalKey;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.secret.PlanKeys;
import io.quorate.upgrade.plan.Rollback;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The run that installed a plan's release, if it is not the journal's latest: the plan was started again, or a restart has followed. Only
 * that run knows what the nodes had before the upgrade, so {@link RunOpening} looks for it when it opens a rollback.
 *
 * @param run the run that installed the release; read-only
 * @param laterRuns the runs since then, of any plan
 * @param otherRuns those of the later runs that belong to another plan
 */
record EarlierUpgrade(RunJournal run, List<RunJournal> laterRuns, List<RunJournal> otherRuns) {
    /** Empty if the latest run has installed the release itself, or if the upgrade was rolled back or followed by another. */
    static Optional<EarlierUpgrade> find(UpgradePlan plan, RunJournal journal, Predicate<RunJournal> isRunOfPlan) {
        String target = plan.request().target().map(Object::toString).orElse("");
        if (target.isEmpty() || (isRunOfPlan.test(journal) && knowsOlderRelease(journal, target))) {
            return Optional.empty();
        }
        String goalPrefix = plan.clusterId() + " " + plan.era() + " to ";
        List<RunJournal> laterRuns = new ArrayList<>();
        List<RunJournal> otherRuns = new ArrayList<>();
        for (RunJournal run : journal.runsNewestFirst()) {
            String goal = PlanKeys.goal(run.runValue(PlanKeys.PLAN_KEY));
            if (isRunOfPlan.test(run)) {
                if (knowsOlderRelease(run, target)) {
                    return isRolledBack(run)
                            ? Optional.empty()
                            : Optional.of(new EarlierUpgrade(run, laterRuns, otherRuns));
                }
            } else if (isRolledBack(run)
                    || goal.equals(goalPrefix + target)
                    || goal.startsWith(goalPrefix + "restart")) {
                otherRuns.add(run);
            } else {
                return Optional.empty();
            }
            laterRuns.add(run);
        }
        return Optional.empty();
    }

    private static boolean knowsOlderRelease(RunJournal run, String target) {
        String previous = run.runValue(RunJournal.PREVIOUS_RELEASE);
        return !previous.isEmpty() && !previous.equals(target);
    }

    private static boolean isRolledBack(RunJournal run) {
        return run.outcome().equals(Optional.of(Outcome.ROLLED_BACK));
    }

    String previousRelease() {
        return run.runValue(RunJournal.PREVIOUS_RELEASE);
    }

    /**
     * Whether the upgrade was finalized before the latest run of the same plan, and that run has something of its own to undo: another run
     * had changed its settings meanwhile, or may have, and it is unfinished or rolling back. The rollback then concerns only that run,
     * because a refusal would leave its settings in place, and its failed node down.
     */
    boolean leavesOnlySettingsOf(RunJournal latest, UpgradePlan plan) {
        boolean hasOwnChange = !latest.isSettled()
                || isRolledBack(latest)
                || plan.nodeIds().stream()
                        .flatMap(node -> Changes.keys(plan.change(node)).stream())
                        .anyMatch(this::wasChangedByOtherRun);
        return isFinalized()
                && !UpgradeRollback.mayHaveFinalized(latest)
                && plan.request().changesSettings()
                && !otherRuns.isEmpty()
                && hasOwnChange;
    }

    private boolean isFinalized() {
        return UpgradeRollback.mayHaveFinalized(run) || laterRuns.stream().anyMatch(UpgradeRollback::mayHaveFinalized);
    }

    /**
     * Refuses a rollback that relies on this run for its release, and does not undo a finalization since then. The latest run does not show
     * that finalization, and the cluster may be unreadable.
     */
    Rollback refuseIfFinalizationIsIgnored(Rollback rollback, UpgradePlan plan, boolean isLatestRunOfPlan) {
        boolean isPlanned = rollback.equals(plan.rollbackAfterFinalization())
                || (!isLatestRunOfPlan && rollback.equals(plan.rollbackBeforeFinalization()));
        return isFinalized() && rollback.isPossible() && !isPlanned
                ? Rollback.Refused.asUnsafe(
                        List.of(
                                "Run " + run.runId() + " has upgraded the nodes from " + previousRelease()
                                        + ", and that upgrade was finalized. Roll back with the plan that started that run, or plan a downgrade."))
                : rollback;
    }

    /** Gives the rollback's run the previous settings of the nodes that were updated, and the changes of pins that came with them. */
    void copyPreviousSettingsTo(RunJournal journal, UpgradePlan plan) {
        plan.nodeIds().stream()
                .filter(run::mayBeUpdated)
                .map(JournalKey::previousSettings)
                .forEach(key -> run.intent(key).ifPresent(values -> journal.recordIntent(key, values)));
        run.intent(JournalKey.PINS).ifPresent(values -> journal.recordIntent(JournalKey.PINS, values));
    }

    /** The same as {@link #copyPreviousSettingsTo}, as values for the first record of a new run. */
    Map<String, String> encodePreviousSettings(UpgradePlan plan) {
        Map<String, String> values = new TreeMap<>(run.encodeIntentForNextRun(JournalKey.PINS));
        plan.nodeIds().stream()
                .filter(run::mayBeUpdated)
                .forEach(node -> values.putAll(run.encodeIntentForNextRun(JournalKey.previousSettings(node))));
        return values;
    }

    /**
     * Whether the settings from before the upgrade can come back without undoing what was done since. A restart is how an edit of the files
     * takes effect, so they must be restorable key by key, and nobody may have changed those keys again. The answer holds for all nodes,
     * because a part of a change, for example of listeners, may not work without the rest.
     */
    boolean canRestoreSettings(RunContext context) {
        UpgradePlan plan = context.plan();
        boolean hasLaterRunUpdatedMore = laterRuns.stream()
                .filter(later -> !otherRuns.contains(later))
                .anyMatch(later ->
                        plan.nodeIds().stream().anyMatch(node -> later.mayBeUpdated(node) && !run.mayBeUpdated(node)));
        if (hasLaterRunUpdatedMore || !run.runValue(RunJournal.SETTINGS_REMAIN).isEmpty()) {
            return false;
        }
        RunContext earlier = new RunContext(
                plan,
                context.gateway(),
                context.lifecycle(),
                context.nodeUpdate(),
                run,
                context.settings(),
                context.signals(),
                context.tracker(),
                context.retentionJudgement());
        return plan.nodeIds().stream()
                .filter(run::mayBeUpdated)
                .allMatch(node ->
                        new PreviousSettings(earlier, node).restoreObstacle().isEmpty()
                                && !new PreviousSettings(earlier, node).rollbackNeedsCopy()
                                && Changes.keys(plan.change(node)).stream().noneMatch(this::wasChangedByOtherRun)
                                && plan.rolls().stream()
                                        .limit(1)
                                        .allMatch(roll -> context.nodeUpdate()
                                                .describeSettingMismatches(context, node, roll)
                                                .isEmpty()));
    }

    private boolean wasChangedByOtherRun(String key) {
        return otherRuns.stream()
                .filter(other -> !isRolledBack(other))
                .flatMap(other -> PlanKeys.changedSettingNames(other.runValue(PlanKeys.PLAN_KEY)).stream())
                .anyMatch(name -> name.equals(key) || name.endsWith("/" + key));
    }
}
