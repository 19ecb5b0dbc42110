// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.Recheck;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.roll.BaselineVerifier;
import io.quorate.upgrade.internal.roll.NodeRoller;
import io.quorate.upgrade.internal.run.ClusterGateway.FeatureChange;
import io.quorate.upgrade.internal.run.JournalKey;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunClaims;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunProblems;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.FinalizationStep;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.Rollback;
import io.quorate.upgrade.plan.RollbackStep;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.internal.waves.RestartGate;
import io.quorate.upgrade.state.RunPhase;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseLine;
import io.quorate.upgrade.version.ReleaseTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides which rollback of an upgrade or a restart is still possible, and performs it when the operator calls {@code rollBack}. The static
 * methods only decide. They also serve {@code RunOpening}, which refuses an impossible rollback, and the revert of a failed node.
 *
 * <p>A plan holds two rollbacks. The one before the finalization restarts the changed nodes with their previous release and settings. The
 * one after it, if there is one, first lowers feature levels and waits for metadata snapshots. The plan alone cannot decide: levels may
 * have been raised since it was made, and a plan that was made on upgraded nodes does not know their previous release. A wrong choice would
 * install a release that cannot read the cluster's metadata.
 */
public final class UpgradeRollback {
    /** The key under which the run's first journal record holds the release that the nodes ran before the run. */
    public static final String PREVIOUS_RELEASE_KEY = "back";

    private final RunContext context;
    private final BaselineVerifier verifier;

    UpgradeRollback(RunContext context, BaselineVerifier verifier) {
        this.context = context;
        this.verifier = verifier;
    }

    /**
     * Returns the rollback that is possible now, or the reasons why there is none. Something irreversible may have been done since the plan
     * was made.
     *
     * @param state the cluster; empty if it could not be read, in which case the plan and the journal decide
     */
    public static Rollback availableRollback(UpgradePlan plan, RunJournal journal, Optional<ClusterState> state) {
        return MetadataInUse.refuseIfLevelsUnsupported(chooseRollback(plan, journal, state), state);
    }

    /** Chooses between the plan's rollbacks before and after the finalization, or refuses both. */
    private static Rollback chooseRollback(UpgradePlan plan, RunJournal journal, Optional<ClusterState> state) {
        Rollback beforeFinalization = rollbackBeforeFinalization(plan, journal);
        if (!mayHaveFinalized(journal) && MetadataInUse.isKnownToSupportLevels(beforeFinalization, state)) {
            return beforeFinalization;
        }
        int metadataVersion = state.flatMap(observed -> observed.features().value())
                .map(features -> features.level(ReleaseTable.METADATA_VERSION).orElse(0))
                .orElse(0);
        // Another plan or an operator has raised metadata.version beyond what this plan can roll back.
        if (highestCoveredMetadataVersion(plan, journal)
                .filter(highest -> metadataVersion > highest)
                .isPresent()) {
            return Rollback.Refused.asUnsafe(List.of("metadata.version was raised to " + metadataVersion
                    + " outside this plan, so the previous release may not start. Plan a downgrade to check that."));
        }
        // Any other level that was raised outside this run counts as a finalization too.
        boolean isAnyLevelRaised = state.filter(
                        observed -> plan.finalization().stream().anyMatch(step -> isRaised(step, observed)))
                .isPresent();
        if (!isAnyLevelRaised && !mayHaveFinalized(journal)) {
            return beforeFinalization;
        }
        // The steps after a finalization lower the levels for one release, which must be the one in the journal.
        Rollback afterFinalization = plan.rollbackAfterFinalization();
        return afterFinalization.isPossible() && !leadsToJournaledRelease(afterFinalization, journal)
                ? Rollback.Refused.asUnsafe(List.of(
                        "This plan was made after nodes had been upgraded, so it does not know which feature levels "
                                + journal.runValue(PREVIOUS_RELEASE_KEY)
                                + " needs. Roll back with the plan that started the run."))
                : afterFinalization;
    }

    /**
     * Returns the highest {@code metadata.version} from which this plan can roll back. It is empty if the limit is unknown, or if the
     * rollback does not change the release line. The limit is the first of these that is known: the level that the plan finalizes, the
     * highest level that the previous release supports, and the level from which this run began to raise the feature.
     *
     * <p>A target that is newer than Quorate needs this limit: a second plan raises its level, and the first plan's rollback does not cover
     * that.
     */
    private static Optional<Integer> highestCoveredMetadataVersion(UpgradePlan plan, RunJournal journal) {
        String feature = ReleaseTable.METADATA_VERSION;
        Optional<ReleaseLine> previousLine = undoRollOf(plan.rollbackBeforeFinalization())
                .flatMap(Roll::version)
                .map(KafkaVersion::line);
        if (previousLine.isEmpty()
                || previousLine.equals(plan.request().target().map(KafkaVersion::line))) {
            return Optional.empty();
        }
        return plan.finalization().stream()
                .filter(step -> step.feature().equals(feature))
                .map(FinalizationStep::toLevel)
                .findFirst()
                .or(() -> previousLine.flatMap(ReleaseTable.builtIn()::release).map(facts -> facts.maxLevel(feature)))
                .or(() -> journal.intent(JournalKey.feature(feature))
                        .map(values -> values.get("from"))
                        .map(Integer::valueOf));
    }

    /**
     * Whether the journal has an intent to change a feature level or, with ZooKeeper, to stop a broker for the new protocol version. The
     * intent is enough, because the action may have taken effect without its result being recorded.
     */
    public static boolean hasBegunFinalization(RunJournal journal) {
        return journal.hasFeatureIntent()
                || !journal.nodesWhere(node ->
                                node.restart(Roll.Purpose.PROTOCOL).stop().isBegun())
                        .isEmpty();
    }

    /**
     * Whether a finalization that {@linkplain #hasBegunFinalization has begun} may have changed a feature level or a broker's protocol
     * version. One that has only stopped a broker, or has failed to write its settings, restricts no rollback.
     */
    public static boolean mayHaveFinalized(RunJournal journal) {
        return journal.hasFeatureIntent() || new ProtocolSetting(journal).mayBeRemovedFromAnyBroker();
    }

    /**
     * Returns the rollback of a run that has not been finalized. That is normally the plan's own. But a plan that was made again on
     * upgraded nodes does not know their previous release, so the undo roll is then built from the release in the journal.
     */
    static Rollback rollbackBeforeFinalization(UpgradePlan plan, RunJournal journal) {
        Rollback planned = plan.rollbackBeforeFinalization();
        boolean changesSettingsOnly =
                plan.request().target().isEmpty() && plan.request().changesSettings();
        // The plan's rollback stands in three cases. The plan has no rolls, and so no waves for another undo roll. Or
        // its rollback is possible and agrees with the journal on the release. Or no other undo roll can be built: the
        // journal names no previous release, and the request is not a mere change of settings.
        if (plan.rolls().isEmpty()
                || (planned.isPossible() && leadsToJournaledRelease(planned, journal))
                || (journal.runValue(PREVIOUS_RELEASE_KEY).isEmpty() && !changesSettingsOnly)) {
            return planned;
        }
        return new Rollback.Possible(List.of(new RollbackStep.RollBack(new Roll(
                Roll.Purpose.BACK,
                changesSettingsOnly
                        ? Optional.empty()
                        : Optional.of(KafkaVersion.of(journal.runValue(PREVIOUS_RELEASE_KEY))),
                ConfigChange.NONE,
                plan.rolls().getFirst().waves()))));
    }

    /** Whether the rollback installs the previous release that the journal names; also true if the journal names none. */
    private static boolean leadsToJournaledRelease(Rollback rollback, RunJournal journal) {
        String previousRelease = journal.runValue(PREVIOUS_RELEASE_KEY);
        return previousRelease.isEmpty()
                || undoRollOf(rollback).flatMap(Roll::version).equals(Optional.of(KafkaVersion.of(previousRelease)));
    }

    /** Returns the roll of a rollback that restarts the nodes; empty if the rollback is refused or has no such step. */
    public static Optional<Roll> undoRollOf(Rollback rollback) {
        return rollback instanceof Rollback.Possible possible
                ? possible.steps().stream()
                        .filter(RollbackStep.RollBack.class::isInstance)
                        .map(step -> ((RollbackStep.RollBack) step).roll())
                        .findFirst()
                : Optional.empty();
    }

    private static boolean isRaised(FinalizationStep step, ClusterState state) {
        return state.features()
                .value()
                .map(features -> features.level(step.feature()).orElse(0) > step.fromLevel())
                .orElse(false);
    }

    /**
     * Rolls back the nodes whose change has broken the quorum or locked the run's client out. This must come before every read that a
     * rollback requires, because those reads may need the quorum or the broken listener. Does nothing in a start or a finalization, or once
     * a finalization may have changed something, or a migration has begun.
     */
    void rollBackNodesThatBlockReads() {
        RunJournal journal = context.journal();
        if (journal.mode().equals(Optional.of(RunJournal.Mode.ROLL_BACK))
                && !mayHaveFinalized(journal)
                && !journal.hasMigrationIntent()) {
            undoRollOf(rollbackBeforeFinalization(context.plan(), journal)).ifPresent(undoRoll -> {
                NodeRoller.revertUntilQuorumReturns(
                        context, undoRoll, verifier, () -> requireSafeWithoutQuorum(undoRoll));
                NodeRoller.revertNodesThatRefuseClient(
                        context, undoRoll, verifier, new KeptRetention(context, undoRoll)::keepValuesThatHoldRecords);
            });
        }
    }

    /**
     * Ends the run before a controller is rolled back without a quorum, if the previous release might not start or a broker would delete
     * records. Both can be checked then, because brokers report the feature levels and their configs without a quorum.
     */
    private void requireSafeWithoutQuorum(Roll undoRoll) {
        if (context.plan().request().target().isPresent()) {
            ClusterState state = new RequiredReads(context)
                    .readState("the finalized features", observed -> List.of(observed.features()));
            if (!availableRollback(context.plan(), context.journal(), Optional.of(state))
                    .equals(rollbackBeforeFinalization(context.plan(), context.journal()))) {
                throw RunStoppedException.blocked(
                        Problem.Kind.UNSAFE,
                        "There is no active controller, and feature levels were raised outside this run, so the previous release may not start. Restore the controllers' settings by hand.");
            }
        }
        new RollbackRetention(context, undoRoll).requireNoRecordsLost();
    }

    /** Performs the rollback that is possible now, or ends the run if there is none. */
    void run() {
        Optional<ClusterState> state = readFinalizedFeatures();
        Rollback rollback = availableRollback(context.plan(), context.journal(), state);
        context.tracker().enterPhase(RunPhase.ROLLING_BACK, "");
        List<RollbackStep> steps = switch (rollback) {
            case Rollback.Possible possible -> possible.steps();
            case Rollback.Refused refused ->
                throw RunStoppedException.blockedBy(
                        RunProblems.decisive(refused.problems()),
                        refused.problems().stream().map(Problem::message).toList());
        };
        PinUpdates pins = new PinUpdates(context);
        // A shortened pin (a dynamic retention or roll time) goes on deleting records, so it is raised again first. If
        // a node is interrupted or down, the raise waits until the steps below have repaired that node.
        if (context.journal().interruptedNodes().isEmpty()
                && context.stoppedNodesOfRun().isEmpty()) {
            pins.rollBackShortenedPins();
        }
        Set<Integer> stoppingNodes = runSteps(steps, state);
        // Raises the pins that had to wait for the repair of a node. Otherwise this changes nothing more.
        pins.rollBackShortenedPins();
        pins.requirePinsRolledBack();
        // These checks come last, so that such a node holds up nothing else.
        if (!stoppingNodes.isEmpty()) {
            throw RunStoppedException.blocked(
                    Problem.Kind.UNSAFE,
                    "The rollback is not complete: an earlier call may have asked the unchanged "
                            + Text.named("node", stoppingNodes)
                            + " to stop, and a restart is not safe now. Repeat the call after the process has exited, or"
                            + " when the cluster is healthy. If the process is not shutting down, you can also call abandon(reason).");
        }
        undoRollOf(rollback)
                .ifPresent(undoRoll -> new Membership(context).requireAddedControllersRunRelease(undoRoll.version()));
    }

    private Optional<ClusterState> readFinalizedFeatures() {
        // The cluster may be unable to respond without a node that this run left down. In that case the read is tried
        // only once, and if it fails, the journal decides which rollback applies.
        return context.stoppedNodesOfRun().isEmpty()
                ? Optional.of(new RequiredReads(context)
                        .readState(
                                "the finalized features",
                                observed -> context.plan().finalization().isEmpty()
                                        ? List.of()
                                        : List.of(observed.features())))
                : RequiredReads.tryOnce(() -> Observed.present(context.gateway().observe()))
                        .value();
    }

    /** Returns the unchanged nodes that may still be shutting down, and could not be restarted safely. */
    private Set<Integer> runSteps(List<RollbackStep> steps, Optional<ClusterState> state) {
        // Once the wait for snapshots is over, the levels have been lowered. Reading them again may need a node that is
        // down.
        boolean skipsLevels = context.journal().hasResult(JournalKey.SNAPSHOT_WAIT)
                && state.flatMap(observed -> observed.features().value()).isEmpty();
        Set<Integer> stoppingNodes = new TreeSet<>();
        for (RollbackStep step : steps) {
            context.tracker().enterPhase(RunPhase.ROLLING_BACK, step.describe());
            switch (step) {
                case RollbackStep.LowerFeature lowerStep -> {
                    if (!skipsLevels) {
                        lowerFeatureLevel(lowerStep);
                    }
                }
                case RollbackStep.AwaitSnapshots _ -> awaitSnapshots();
                case RollbackStep.RollBack(Roll roll) -> {
                    new RollbackRetention(context, roll)
                            .requireNoRecordsLost(heldBack -> restoreStoppedNodesExcept(heldBack, roll));
                    stoppingNodes.addAll(rollBackChangedNodes(roll));
                }
            }
        }
        return stoppingNodes;
    }

    /** Restores and starts the changed nodes that are down, so that those which are held back keep no others down. */
    private void restoreStoppedNodesExcept(Set<Integer> heldBackNodes, Roll undoRoll) {
        Set<Integer> skippedNodes = new TreeSet<>(context.plan().nodeIds());
        context.stoppedNodesOfRun().forEach(skippedNodes::remove);
        skippedNodes.addAll(heldBackNodes);
        if (!skippedNodes.containsAll(context.plan().nodeIds())) {
            new NodeRoller(context, undoRoll, verifier).run(skippedNodes);
        }
    }

    private void lowerFeatureLevel(RollbackStep.LowerFeature step) {
        RequiredReads reads = new RequiredReads(context);
        int level = reads.readFeatureLevel(step.feature());
        if (level <= step.toLevel()) {
            return;
        }
        // The level was raised again after an earlier wait began, so neither its offset nor its result counts any more.
        if (context.journal().hasIntent(JournalKey.SNAPSHOT_WAIT)) {
            context.journal().recordIntent(JournalKey.SNAPSHOT_WAIT, Map.of());
        }
        context.journal()
                .recordIntent(JournalKey.feature(step.feature()), Map.of("to", String.valueOf(step.toLevel())));
        new RunClaims(context)
                .changeClusterWithClaim(
                        () -> {},
                        () -> AdminCalls.writeAndRecheck(
                                () -> context.gateway()
                                        .changeFeature(step.feature(), step.toLevel(), FeatureChange.LOWER_SAFELY),
                                () -> Recheck.appliedIf(reads.readFeatureLevel(step.feature()) <= step.toLevel())));
        context.journal().recordResult(JournalKey.feature(step.feature()));
        context.tracker().note("Lowered " + step.feature() + " from " + level + " to " + step.toLevel());
    }

    /**
     * Waits until every node has a metadata snapshot that includes the lowered feature levels. Without one, the previous release would
     * replay the record that raised a level, and crash, although a later record lowers it again.
     */
    private void awaitSnapshots() {
        // The offset is journaled once, so that a repeated call does not wait for a still later snapshot.
        if (!context.journal().intent(JournalKey.SNAPSHOT_WAIT).orElse(Map.of()).containsKey("offset")) {
            long highWatermark =
                    new RequiredReads(context).readQuorum().leadership().highWatermark();
            context.journal().recordIntent(JournalKey.SNAPSHOT_WAIT, Map.of("offset", String.valueOf(highWatermark)));
        }
        long requiredOffset = context.journal()
                .intent(JournalKey.SNAPSHOT_WAIT)
                .map(values -> Long.parseLong(values.getOrDefault("offset", "0")))
                .orElse(0L);
        // If an earlier call has completed the wait, only a node that joined since can lack the snapshot. Neither the
        // fixed time nor a node whose rollback has begun, and which may be down, is waited for again.
        boolean wasCompleted = context.journal().hasResult(JournalKey.SNAPSHOT_WAIT);
        Set<Integer> nodes = context.plan().nodeIds();
        if (wasCompleted) {
            nodes.removeIf(this::hasBegunRollback);
        }
        Set<Integer> unobservableNodes = new TreeSet<>();
        context.await(
                "a metadata snapshot at or after offset " + requiredOffset + " on every node",
                context.settings().snapshotWait(),
                () -> pollMissingSnapshots(nodes, requiredOffset, unobservableNodes));
        if (!wasCompleted) {
            waitForUnobservableSnapshots(unobservableNodes);
            context.journal().recordResult(JournalKey.SNAPSHOT_WAIT);
        }
    }

    private boolean hasBegunRollback(int nodeId) {
        return context.journal().node(nodeId).restart(Roll.Purpose.BACK).stop().isBegun();
    }

    /**
     * Describes each node whose newest snapshot ends before the offset. Replaces the content of the given set with the nodes whose
     * snapshots the lifecycle does not report.
     */
    private List<String> pollMissingSnapshots(Set<Integer> nodes, long requiredOffset, Set<Integer> unobservableNodes) {
        List<String> missing = new ArrayList<>();
        unobservableNodes.clear();
        for (int node : nodes) {
            Observed<OptionalLong> snapshot = context.lifecycle().latestMetadataSnapshot(node);
            if (snapshot.value().isEmpty()) {
                unobservableNodes.add(node);
            } else if (snapshot.value().get().orElse(-1) < requiredOffset) {
                missing.add("node " + node + " has "
                        + (snapshot.value().get().isPresent()
                                ? "one up to offset " + snapshot.value().get().getAsLong()
                                : "none"));
            }
        }
        return missing;
    }

    /**
     * Waits for the configured fixed time if the snapshots of some nodes cannot be observed. Ends the run if no such time is configured.
     */
    private void waitForUnobservableSnapshots(Set<Integer> unobservableNodes) {
        Duration wait = context.settings().fixedSnapshotWait();
        if (unobservableNodes.isEmpty()) {
            return;
        }
        if (wait.isZero()) {
            throw RunStoppedException.blocked(
                    Problem.Kind.UNSUPPORTED,
                    "The lifecycle does not report the metadata snapshots of " + Text.named("node", unobservableNodes)
                            + ", and the previous release does not start without a new snapshot. Set"
                            + " fixedSnapshotWait on the coordinator's builder to more than"
                            + " metadata.log.max.snapshot.interval.ms (1 h by default), then repeat the call.");
        }
        context.tracker()
                .note("Waiting " + Text.duration(wait) + " for the metadata snapshots of nodes " + unobservableNodes);
        context.signals().sleepUnlessDetached(wait);
    }

    /**
     * Restarts the nodes with their previous release and settings, and checks the result. Skips the nodes that the run has changed neither
     * directly nor through a pod template that they share. Returns the skipped nodes that may still be shutting down.
     */
    private Set<Integer> rollBackChangedNodes(Roll undoRoll) {
        Set<Integer> unchanged = new TreeSet<>();
        Set<Integer> deferred = new TreeSet<>();
        Set<Integer> interrupted = context.journal().interruptedNodes();
        for (NodeStep step : undoRoll.steps()) {
            NodeStatus status = context.status(step.nodeId());
            boolean hasOldRelease =
                    undoRoll.version().isEmpty() || status.version().equals(undoRoll.version());
            boolean needsStart = (interrupted.contains(step.nodeId()) && !status.isRunning())
                    || (status.isStopped()
                            && context.journal().node(step.nodeId()).isRestored());
            // A node is skipped only if it has the previous release, was not left down in a restart, is not down after
            // its restore or running with
            // settings that delete records, and the journal shows no update of it. The last two conditions cover a pod
            // that was replaced and took the changed template, which the journal does not show: the node can have no
            // new value that it would not report and, if it runs, it reports no changed setting.
            if (hasOldRelease
                    && !needsStart
                    && !NodeRoller.hasRejectedStart(context, step.nodeId())
                    && !context.journal().mayBeUpdated(step.nodeId())
                    && !new PreviousSettings(context, step.nodeId()).mayHaveUnreportedChanges(status)
                    && (!status.isRunning()
                            || new ReadBack(context, undoRoll)
                                    .describeDifferences(step.nodeId())
                                    .isEmpty())) {
                if (!context.journal().node(step.nodeId()).mayBeStopping(status)) {
                    unchanged.add(step.nodeId());
                } else if (hasGateObjection(step.nodeId())) {
                    // Waiting for its restart would hold up the nodes that need their rollback.
                    unchanged.add(step.nodeId());
                    deferred.add(step.nodeId());
                }
            }
        }
        new NodeRoller(context, undoRoll, verifier).run(unchanged);
        Set<Integer> stoppingNodes = completeDeferredStops(undoRoll, unchanged, deferred);
        warnOfSettingsThatRemain(undoRoll);
        Membership membership = new Membership(context);
        ClusterState allUp = membership.awaitAllUp();
        // A broker that was still starting during the roll has not been checked yet.
        new NodeRoller(context, undoRoll, verifier).checkStartsOfSkippedBrokers(unchanged, _ -> true);
        membership.requireAddedBrokersRunRelease(allUp, undoRoll.version(), "Repeat the call to roll it back too.");
        new ReadBack(context, undoRoll).requireRollInEffect();
        return stoppingNodes;
    }

    /**
     * Restarts the skipped nodes that may still be shutting down, and would then stay down after the rollback. The gate has refused them before
     * the other nodes were repaired, so it is asked again. The journal does not show whether a stop that has no result was sent, so the
     * restart may be needless. Returns the nodes that the gate still refuses.
     */
    private Set<Integer> completeDeferredStops(Roll undoRoll, Set<Integer> skippedNodes, Set<Integer> deferredNodes) {
        Set<Integer> refusedNodes = new TreeSet<>();
        for (int node : deferredNodes) {
            if (context.status(node).isRunning() && hasGateObjection(node)) {
                refusedNodes.add(node);
            } else {
                skippedNodes.remove(node);
                new NodeRoller(context, undoRoll, verifier).run(skippedNodes);
            }
        }
        return refusedNodes;
    }

    /** An earlier call may have rolled such a node back, so its warning is repeated in the result that reports the success. */
    private void warnOfSettingsThatRemain(Roll undoRoll) {
        undoRoll.steps().stream()
                .map(NodeStep::nodeId)
                .filter(node -> context.journal()
                        .node(node)
                        .restart(Roll.Purpose.BACK)
                        .update()
                        .isDone())
                .forEach(node ->
                        new PreviousSettings(context, node).restoreObstacle().ifPresent(context.tracker()::warn));
    }

    /** An unreadable cluster is no objection here: the roll's own gate waits until it can be read. */
    private boolean hasGateObjection(int nodeId) {
        return RequiredReads.tryOnce(() -> Observed.present(context.gateway().observe()))
                .value()
                .filter(state -> !RestartGate.of(context.plan())
                        .check(state, Set.of(nodeId), Set.of())
                        .isSafe())
                .isPresent();
    }
}
