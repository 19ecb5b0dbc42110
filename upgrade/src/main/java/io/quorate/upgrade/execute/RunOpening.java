// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.error.RefusedException;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.phase.FeatureFinalizer;
import io.quorate.upgrade.internal.phase.MetadataInUse;
import io.quorate.upgrade.internal.phase.UpgradeRollback;
import io.quorate.upgrade.internal.phase.UpgradeRun;
import io.quorate.upgrade.internal.roll.NodeRoller;
import io.quorate.upgrade.internal.run.JournalKey;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.internal.run.RunProblems;
import io.quorate.upgrade.internal.secret.PlanDigestCache;
import io.quorate.upgrade.internal.secret.PlanKeys;
import io.quorate.upgrade.internal.secret.Secrets;
import io.quorate.upgrade.json.UpgradePlanJson;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.Rollback;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.progress.RunProblem;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.version.KafkaVersion;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Decides from the journal whether a call of {@link RollingUpgradeCoordinator} (start, finalize or roll back) begins a new run, continues
 * the unfinished one, or is refused. Records the decision in the journal, before the run's thread starts.
 *
 * <table>
 * <caption>What a call does, by the state of the journal's latest run</caption>
 * <tr><th>Latest run</th><th>Start</th><th>Finalize</th><th>Roll back</th></tr>
 * <tr><td>None, or {@linkplain RunJournal#isSettled() settled}</td>
 *     <td>begins a run</td><td>begins a run</td><td>continues a run of the same plan, or else begins one</td></tr>
 * <tr><td>Another plan, which has {@linkplain #changedNothing() changed nothing}</td>
 *     <td>begins a run</td><td>begins a run</td><td>begins a run</td></tr>
 * <tr><td>Another plan, which has changed something</td>
 *     <td>takes it over if it {@linkplain #correctsSettings() corrects its settings}, or else is refused</td>
 *     <td>is refused</td><td>is refused</td></tr>
 * <tr><td>The same plan, with restarts left</td>
 *     <td>continues</td><td>is refused</td><td>continues</td></tr>
 * <tr><td>The same plan, rolled, and no finalization has changed anything</td>
 *     <td>continues</td><td>continues</td><td>continues</td></tr>
 * <tr><td>The same plan, whose finalization {@linkplain #hasBegunFinalization() has begun}</td>
 *     <td>returns {@code ROLLED} if every node has the target release, or else is refused</td>
 *     <td>continues</td><td>continues only if a rollback is still available</td></tr>
 * <tr><td>The same plan, rolling back</td>
 *     <td>begins a run if nothing is left changed, or else is refused</td><td>is refused</td><td>continues</td></tr>
 * </table>
 *
 * <p>To continue means to keep the run and its journal entries, and to enter the call's {@link Mode}. A call that the table allows can
 * still be refused, for example by the plan's preflight, or by {@link UpgradeRollback#availableRollback}, which judges every rollback.
 * A rollback returns to what preceded the {@link EarlierUpgrade}, if there is one.
 * {@link #outcomeIfAlreadyComplete} is asked before {@link #open}, and answers a repeated call that has nothing left to do.
 */
final class RunOpening {
    private static final String START = "start the plan";
    private static final String FINALIZE = "finalize the upgrade";
    static final String ROLL_BACK = "roll back";

    /** The checks that corrected settings must pass, in an upgrade and in a {@link CorrectedMigration}. */
    static final Set<PreflightCheck> SETTINGS_CHECKS =
            Set.of(PreflightCheck.CONFIGS, PreflightCheck.DATA_LOSS, PreflightCheck.CLIENT_BREAK);

    private final RunContext context;
    private final UpgradePlan plan;
    private final RunJournal journal;
    private final Secrets secrets;
    private final String key;
    private final boolean isSamePlan;

    RunOpening(RunContext context) {
        this.context = context;
        this.plan = context.plan();
        this.journal = context.journal();
        this.secrets = Changes.secrets(plan.request());
        this.key = RunRecognition.journalKey(plan);
        this.isSamePlan = isRunOfPlan(journal);
    }

    private boolean isRunOfPlan(RunJournal run) {
        return RunRecognition.isRunOf(plan, key, run);
    }

    /**
     * The outcome of a call whose part is already complete, so that a program that calls start and then finalizeUpgrade can be run again.
     * The journal stays as it is, and so keeps what a rollback needs.
     */
    Optional<Outcome> outcomeIfAlreadyComplete(Mode call) {
        if (call == Mode.ROLL_BACK || plan.request().target().isEmpty()) {
            return Optional.empty();
        }
        // The plan's run is unfinished. A repeated start has nothing to do if the run has gone on to its finalization
        // and every node has the target.
        if (isSamePlan && !journal.isSettled()) {
            return call == Mode.ROLL
                            && hasBegunFinalization()
                            && nodesWithoutTarget().isEmpty()
                    ? Optional.of(Outcome.ROLLED)
                    : Optional.empty();
        }
        boolean isFinished = isSamePlan && journal.outcome().equals(Optional.of(Outcome.FINISHED));
        // The same plan has finished before. It is not run again if nothing is left to finalize and every node runs the
        // target. A start of a plan that changes settings always runs again.
        boolean isComplete = isFinished
                && !plan.rolls().isEmpty()
                && !UpgradeRun.needsFinalization(plan)
                && (call == Mode.FINALIZE || !plan.request().changesSettings())
                && nodesWithoutTarget().isEmpty()
                && plan.nodeIds().stream().allMatch(node -> context.status(node).isRunning());
        return isComplete ? Optional.of(Outcome.FINISHED) : Optional.empty();
    }

    private boolean hasBegunFinalization() {
        return mode() == Mode.FINALIZE && UpgradeRollback.hasBegunFinalization(journal);
    }

    /**
     * The nodes that are not known to have the target release. The lifecycle's answer counts; if it reports no release, a node has the
     * target if the journal says that it may be updated.
     */
    private List<Integer> nodesWithoutTarget() {
        return plan.nodeIds().stream()
                .filter(node -> !context.status(node)
                        .version()
                        .map(found -> plan.request().target().equals(Optional.of(found)))
                        .orElseGet(() -> journal.mayBeUpdated(node)))
                .toList();
    }

    void open(Mode mode) {
        Map<String, String> details = new TreeMap<>(Map.of(PlanKeys.SAVED_PLAN, planAsJson(plan)));
        switch (mode) {
            case ROLL -> openRoll();
            case FINALIZE -> openFinalization();
            case ROLL_BACK -> details.putAll(openRollback());
        }
        journal.enterMode(mode, details);
    }

    private void openRoll() {
        if (!secrets.keysWithMissingValue().isEmpty()) {
            boolean continuesRun = isSamePlan && !journal.isSettled() && mode() == Mode.ROLL;
            throw new MissingSecrets(context)
                    .startStoppedNodesAndBuildRefusal(continuesRun ? journal.interruptedNodes() : Set.of());
        }
        // A call to finalize that has not changed anything yet leaves the run in its rolling part.
        boolean isRolling =
                mode() == Mode.ROLL || (mode() == Mode.FINALIZE && !UpgradeRollback.hasBegunFinalization(journal));
        // Begin a new run if none is unfinished. An unfinished run that has changed nothing is replaced too, unless
        // this call simply continues it.
        if (journal.isSettled() || (!(isSamePlan && isRolling) && changedNothing())) {
            requireExecutable(START);
            beginRun();
            return;
        }
        requireRollCanContinue(isRolling);

        // Once the run has begun to stop nodes, the preflight of a plan with rolls is not enforced: nodes that are down
        // or upgraded already would fail it if the plan was made again.
        if (plan.rolls().isEmpty() || journal.nodesWithStopIntent().isEmpty()) {
            requireExecutable(START);
        }
        LaterConsent.recordIfGivenForPlannedLoss(plan, journal);
        if (!isSamePlan) {
            takeOverWithCorrectedPlan();
        }
    }

    private void requireRollCanContinue(boolean isRolling) {
        if (!isSamePlan && !correctsSettings()) {
            throw otherPlanRefusal(START);
        }
        if (hasBegunFinalization()) {
            throw refusal(
                    START,
                    Problem.Kind.CONFLICT,
                    "Run " + journal.runId() + " has begun its finalization, but the lifecycle does not report the"
                            + " target release for " + Text.named("node", nodesWithoutTarget())
                            + ". Check the hosts and"
                            + " call finalizeUpgrade, or call abandon(reason) and start a new plan.");
        }
        if (!isRolling) {
            throw refusal(
                    START,
                    Problem.Kind.CONFLICT,
                    "Run " + journal.runId() + " of the same plan has begun its rollback. State: " + state() + ". "
                            + remedy(journal));
        }
    }

    /** The plan corrects the run's settings and takes the run over. The checks of settings must still pass. */
    private void takeOverWithCorrectedPlan() {
        refuseIfAny(
                START,
                plan.preflight().blocking().stream()
                        .filter(finding -> SETTINGS_CHECKS.contains(finding.check()))
                        .map(RunRefusals::problem)
                        .toList());
        journal.recordIntent(
                JournalKey.CORRECTED_PLAN,
                Map.of(
                        PlanKeys.PLAN_KEY,
                        key,
                        PlanKeys.SECRETS_DIGEST,
                        PlanDigestCache.of(plan).digest(secrets, journal.runId()),
                        PlanKeys.SAVED_PLAN,
                        planAsJson(plan)));
    }

    private void openFinalization() {
        if (journal.isSettled() || (!isSamePlan && changedNothing())) {
            if (!UpgradeRun.needsFinalization(plan)) {
                throw refusal(FINALIZE, Problem.Kind.INVALID, "The plan has nothing to finalize.");
            }
            requireExecutable(FINALIZE);
            // The journal is lost, or the nodes were upgraded by hand. Every node's release is checked first.
            beginRun();
            return;
        }
        if (!isSamePlan) {
            throw otherPlanRefusal(FINALIZE);
        }
        if (mode() != Mode.FINALIZE && !journal.outcome().equals(Optional.of(Outcome.ROLLED))) {
            throw refusal(
                    FINALIZE,
                    Problem.Kind.CONFLICT,
                    "The restarts are not finished. State of run " + journal.runId() + ": " + state() + ". "
                            + remedy(journal));
        }
        if (plan.rolls().isEmpty()) {
            throw refusal(FINALIZE, Problem.Kind.INVALID, plan.path().describe());
        }
    }

    /** Returns the run values that the rollback's first record must hold. */
    private Map<String, String> openRollback() {
        if (!isSamePlan && !journal.isSettled() && !changedNothing()) {
            throw otherPlanRefusal(ROLL_BACK);
        }
        // The journal's run, even a finished one, is the one to roll back if it has the same plan. A run of another
        // plan says nothing about this one, so an empty journal stands in for it.
        Optional<EarlierUpgrade> earlier = EarlierUpgrade.find(plan, journal, this::isRunOfPlan)
                .filter(upgrade -> !(isSamePlan && upgrade.leavesOnlySettingsOf(journal, plan)));
        RunJournal journalOfPlan =
                isSamePlan ? journal.runsNewestFirst().getFirst() : new RunJournal(List.of(), context.time());
        earlier.ifPresent(upgrade -> journalOfPlan.assumePreviousRelease(upgrade.previousRelease()));
        boolean isRunUnfinished = isSamePlan && !journal.isSettled();
        Optional<ClusterState> state = RequiredReads.tryOnce(
                        () -> Observed.present(context.gateway().observe()))
                .value();
        Rollback rollback = UpgradeRollback.availableRollback(plan, journalOfPlan, state);
        if (earlier.isPresent()) {
            rollback = earlier.get().refuseIfFinalizationIsIgnored(rollback, plan, isSamePlan);
        }
        if (rollback instanceof Rollback.Refused refused) {
            List<RunProblem> problems = refused.problems().stream()
                    .map(problem -> RunProblems.of(problem, List.of(problem.message())))
                    .toList();
            throw RunRefusals.of(
                    ROLL_BACK,
                    RunProblems.followedBy(
                            problems,
                            isRunUnfinished ? List.of("Complete the run, or call abandon(reason).") : List.of()));
        }
        Optional<KafkaVersion> previous = UpgradeRollback.undoRollOf(rollback).flatMap(Roll::version);
        RollbackRefusals refusals = new RollbackRefusals(context, isSamePlan);
        previous.ifPresent(refusals::requireOnlyThisPlansReleases);
        RunJournal upgradeRun = earlier.map(EarlierUpgrade::run).orElse(journalOfPlan);
        if (!upgradeRun.wasStarted() && upgradeRun.nodesWithStopIntent().isEmpty()) {
            previous.ifPresent(refusals::requireKnownPatchReleaseOfImages);
        }
        previous.flatMap(release -> new MetadataInUse(context).protocolObstacleToRollback(release, isRunUnfinished))
                .ifPresent(obstacle -> {
                    throw refusal(
                            ROLL_BACK,
                            Problem.Kind.UNSAFE,
                            obstacle + (isRunUnfinished ? " Complete the run, or call abandon(reason)." : ""));
                });
        // If the release stays the same, the rollback consists only of restoring settings, so they must be known for
        // every node that the run has changed.
        if (previous.equals(plan.request().target())) {
            refusals.requirePreviousSettings(journal.nodesWithStopIntent());
        } else if (isSamePlan) {
            // The release alone can be rolled back, unless the new settings may be what keeps a node out of the
            // cluster.
            Set<Integer> offline = journal.interruptedNodes();
            offline.retainAll(plan.brokerIds());
            state.ifPresent(observed -> offline.removeAll(observed.onlineBrokers()));
            refusals.requirePreviousSettings(offline);
        }

        return takeOverFromEarlierRun(earlier);
    }

    /** Gives the rollback's run what preceded the upgrade, and begins that run if necessary. Returns the run values to record. */
    private Map<String, String> takeOverFromEarlierRun(Optional<EarlierUpgrade> earlier) {
        // A run that directly repeats a plan has inherited the previous settings already.
        boolean lacksPreviousSettings = plan.request().changesSettings()
                && earlier.map(upgrade -> !upgrade.otherRuns().isEmpty()).orElse(!isSamePlan);
        Optional<EarlierUpgrade> source =
                earlier.filter(upgrade -> lacksPreviousSettings && upgrade.canRestoreSettings(context));
        Map<String, String> values = new TreeMap<>();
        earlier.ifPresent(upgrade -> values.put(RunJournal.PREVIOUS_RELEASE, upgrade.previousRelease()));
        if (lacksPreviousSettings && source.isEmpty()) {
            values.put(RunJournal.SETTINGS_REMAIN, "true");
        }
        if (isSamePlan) {
            source.ifPresent(upgrade -> upgrade.copyPreviousSettingsTo(journal, plan));
        } else {
            Map<String, String> inherited = new TreeMap<>(values);
            source.ifPresent(upgrade -> inherited.putAll(upgrade.encodePreviousSettings(plan)));
            beginRun(inherited);
        }
        return values;
    }

    /** Whether the unfinished run has changed nothing, or has restored what it changed. */
    private boolean changedNothing() {
        return !UpgradeRollback.mayHaveFinalized(journal)
                && !journal.hasMigrationIntent()
                && journal.nodesWithStopIntent().stream()
                        .allMatch(node -> !journal.mayBeUpdated(node)
                                && context.status(node).isRunning()
                                && !mayBeStoppingInRollback(node)
                                && !hasUncheckedStartInRollback(node));
    }

    /** Whether a rollback has yet to judge the settings of the broker's present process. A new run would take them for the right ones. */
    private boolean hasUncheckedStartInRollback(int node) {
        return mode() == Mode.ROLL_BACK && NodeRoller.hasUncheckedStart(context, node);
    }

    /** Whether a rollback has left a stop of the node's present process without a result. A new run would not start that node once it has exited. */
    private boolean mayBeStoppingInRollback(int node) {
        return mode() == Mode.ROLL_BACK && journal.node(node).mayBeStopping(context.status(node));
    }

    /**
     * Whether this plan may take the unfinished run over to correct its settings. It must set or remove every key that the run's plan
     * changes, so that it overwrites everything that the run has written.
     */
    private boolean correctsSettings() {
        Set<String> changedByRun = PlanKeys.changedSettingNames(journal.runValue(PlanKeys.PLAN_KEY));
        return isCorrectable() && PlanKeys.changedSettingNames(key).containsAll(changedByRun);
    }

    /**
     * Whether the unfinished run has the same goal, is still rolling, and is blocked or has a node down. A run that was only interrupted is
     * not taken over, because its owner may mean to continue it.
     */
    private boolean isCorrectable() {
        return RunRecognition.hasSameGoal(key, journal)
                && mode() == Mode.ROLL
                && (journal.outcome().equals(Optional.of(Outcome.BLOCKED))
                        || !context.stoppedNodesOfRun().isEmpty());
    }

    private void requireExecutable(String operation) {
        List<RunProblem> problems = new ArrayList<>();
        plan.preflight().blocking().forEach(finding -> problems.add(RunRefusals.problem(finding)));
        if (!plan.path().isOpen()) {
            problems.add(RunRefusals.problem(
                    Problem.Kind.UNSUPPORTED, List.of(plan.path().describe())));
        }
        if (plan.rolls().isEmpty()) {
            problems.add(RunRefusals.problem(Problem.Kind.INVALID, List.of("The plan has nothing to do.")));
        }
        refuseIfAny(operation, problems);
    }

    private static void refuseIfAny(String operation, List<RunProblem> problems) {
        if (!problems.isEmpty()) {
            throw RunRefusals.of(operation, problems);
        }
    }

    private void beginRun() {
        beginRun(Map.of());
    }

    private void beginRun(Map<String, String> valuesOfEarlierRun) {
        String runId = UUID.randomUUID().toString();
        Map<String, String> values = new TreeMap<>();
        values.put("runId", runId);
        values.put(PlanKeys.PLAN_KEY, key);

        values.put("clusterId", plan.clusterId());
        if (plan.rolls().size() > 1) {
            values.put(
                    FeatureFinalizer.ROLL_PURPOSES_KEY,
                    plan.rolls().stream().map(roll -> roll.purpose().name()).collect(Collectors.joining(",")));
        }
        if (!secrets.isEmpty()) {
            values.put(PlanKeys.SECRETS_DIGEST, PlanDigestCache.of(plan).digest(secrets, runId));
        }
        UpgradeRollback.undoRollOf(plan.rollbackBeforeFinalization())
                .flatMap(Roll::version)
                .ifPresent(version -> values.put(UpgradeRollback.PREVIOUS_RELEASE_KEY, version.toString()));
        values.putAll(RunJournal.encodeFoundReleases(plan.versions()));
        if (isSamePlan) {
            // The nodes have the plan's settings already, so only the earlier run knows the previous ones.
            journal.nodesOfRun().stream()
                    .filter(node -> journal.mayBeUpdated(node) || journal.keepsEarlierUpdateInRevert(node))
                    .forEach(node -> values.putAll(journal.encodeIntentForNextRun(JournalKey.previousSettings(node))));
        }
        if (isSamePlan || !journal.isSettled()) {
            // Carry over the list of changes to pins (dynamic configs that work around KAFKA-17584).
            values.putAll(journal.encodeIntentForNextRun(JournalKey.PINS));
        }
        // A run that replaces an unfinished one with the same goal keeps the approval and the soak of each roll.
        if (RunRecognition.hasSameGoal(key, journal) && !journal.isSettled()) {
            plan.rolls()
                    .forEach(roll -> values.putAll(journal.encodeIntentForNextRun(JournalKey.pauses(roll.purpose()))));
        }
        values.putAll(valuesOfEarlierRun);
        journal.beginRun(values);
        new TreeMap<>(plan.request().overrides())
                .forEach((check, reason) -> journal.recordOverride(check.id(), reason));
    }

    static String planAsJson(UpgradePlan plan) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            UpgradePlanJson.write(plan, out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toString(StandardCharsets.UTF_8);
    }

    /**
     * Reads the plan that the journal has saved. If {@code secrets} lacks a value, the plan is returned without any secrets: it can then be
     * finalized and rolled back, but starting it is refused with a request for them.
     */
    static UpgradePlan savedPlan(RunJournal run, Map<String, String> secrets) {
        String saved = run.runValue(PlanKeys.SAVED_PLAN);
        if (saved.isEmpty()) {
            throw refusal(
                    "resume the run",
                    Problem.Kind.NOT_FOUND,
                    "The journal does not have the plan of run " + run.runId() + ": "
                            + PlanKeys.describe(run.runValue(PlanKeys.PLAN_KEY))
                            + ". For a migration, call resume() on it. If an earlier release began the run, plan again, and repeat the call.");
        }
        byte[] json = saved.getBytes(StandardCharsets.UTF_8);
        try {
            UpgradePlan withoutSecrets = UpgradePlanJson.read(new ByteArrayInputStream(json));
            return secrets.keySet()
                            .containsAll(
                                    Changes.secrets(withoutSecrets.request()).keysWithMissingValue())
                    ? UpgradePlanJson.read(new ByteArrayInputStream(json), secrets)
                    : withoutSecrets;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private RefusedException otherPlanRefusal(String operation) {
        String other = journal.runValue(PlanKeys.PLAN_KEY);
        Set<String> omitted = PlanKeys.changedSettingNames(other);
        omitted.removeAll(PlanKeys.changedSettingNames(key));
        return refusal(
                operation,
                Problem.Kind.CONFLICT,
                "Run " + journal.runId() + " of another plan is unfinished: " + PlanKeys.describe(other) + ". State: "
                        + state() + ". "
                        + remedy(journal) + " This plan: " + PlanKeys.describe(key)
                        + (other.equals(key) ? ", with different secret values." : ".")
                        + (isCorrectable() && !omitted.isEmpty()
                                ? " To correct that run, a plan must also set or remove " + omitted + "."
                                : ""));
    }

    /** A sentence that tells the operator which calls can continue or end the unfinished run. */
    static String remedy(RunJournal journal) {
        String next = switch (journal.mode().orElse(Mode.ROLL)) {
            case ROLL ->
                journal.outcome().equals(Optional.of(Outcome.ROLLED))
                        ? "Call finalizeUpgrade (finalizeMigration for a migration) or rollBack"
                        : "Call resume() to continue the run, call start with a corrected plan if its settings are wrong"
                                + (PlanKeys.isPlainRestart(journal.runValue(PlanKeys.PLAN_KEY))
                                        ? ""
                                        : ", call rollBack(plan)");
            case FINALIZE -> "Repeat its finalization with resume()";
            case ROLL_BACK -> "Repeat its rollback with resume()";
        };
        return next + ", or call abandon(reason).";
    }

    private Mode mode() {
        return journal.mode().orElse(Mode.ROLL);
    }

    private String state() {
        return UpgradeStatus.state(journal);
    }

    private static RefusedException refusal(String operation, Problem.Kind kind, String reason) {
        return RunRefusals.of(operation, kind, List.of(reason));
    }
}
