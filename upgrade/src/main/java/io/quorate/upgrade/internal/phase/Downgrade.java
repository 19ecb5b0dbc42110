// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.Recheck;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.roll.NodeRoller;
import io.quorate.upgrade.internal.roll.Verifier;
import io.quorate.upgrade.internal.run.ClusterGateway.FeatureChange;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunClaims;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunJournal.Action;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.FinalizationStep;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.Rollback;
import io.quorate.upgrade.plan.RollbackStep;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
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

/** The rollback to the previous release and settings, as far as there is one. */
public final class Downgrade {
    /** Under which name the journal keeps what nodes ran before. */
    public static final String BACK = "back";

    private static final String SNAPSHOT = "snapshot";

    private final RunContext context;
    private final Verifier verifier;

    Downgrade(RunContext context, Verifier verifier) {
        this.context = context;
        this.verifier = verifier;
    }

    /** The rollback that is possible now: something irreversible may have been done since the plan was made. */
    public static Rollback available(UpgradePlan plan, RunJournal journal, Optional<ClusterState> state) {
        int level = state.flatMap(seen -> seen.features().value())
                .map(features -> features.level(ReleaseTable.METADATA_VERSION).orElse(0))
                .orElse(0);
        if (highestCoveredLevel(plan, journal)
                .filter(highest -> level > highest)
                .isPresent()) {
            return new Rollback.Refused(List.of("metadata.version was raised to " + level
                    + " outside this plan, so the previous release may not start. Plan a downgrade to check that."));
        }
        boolean raised = state.filter(seen -> plan.finalization().stream().anyMatch(step -> isRaised(step, seen)))
                .isPresent();
        if (!raised && !hasBegunFinalization(journal)) {
            return before(plan, journal);
        }
        Rollback after = plan.rollbackAfterFinalization();
        return after.isPossible() && !leadsToJournaledRelease(after, journal)
                ? new Rollback.Refused(List.of(
                        "This plan was made after nodes had been upgraded, so it does not know which feature levels "
                                + journal.begun(BACK)
                                + " needs. Roll back with the plan that started the run."))
                : after;
    }

    /** The level of a release that is newer than Quorate is raised by a second plan, which the first one's rollback does not cover. */
    private static Optional<Integer> highestCoveredLevel(UpgradePlan plan, RunJournal journal) {
        String feature = ReleaseTable.METADATA_VERSION;
        Optional<ReleaseLine> previous =
                roll(plan.rollbackBeforeFinalization()).flatMap(Roll::version).map(KafkaVersion::line);
        if (previous.isEmpty() || previous.equals(plan.request().target().map(KafkaVersion::line))) {
            return Optional.empty();
        }
        return plan.finalization().stream()
                .filter(step -> step.feature().equals(feature))
                .map(FinalizationStep::toLevel)
                .findFirst()
                .or(() -> previous.flatMap(ReleaseTable.builtIn()::release).map(facts -> facts.maxLevel(feature)))
                .or(() -> journal.intent(Action.FEATURE, feature)
                        .map(values -> values.get("from"))
                        .map(Integer::valueOf));
    }

    public static boolean hasBegunFinalization(RunJournal journal) {
        return journal.hasBegun(Action.FEATURE)
                || journal.touched().stream()
                        .anyMatch(node -> journal.isIntended(
                                Action.STOP, RunJournal.restartKey(Roll.Purpose.PROTOCOL.name(), node)));
    }

    /** A plan that was made again on an upgraded cluster does not know what nodes ran before; the journal does. */
    static Rollback before(UpgradePlan plan, RunJournal journal) {
        Rollback planned = plan.rollbackBeforeFinalization();
        boolean changesSettingsOnly =
                plan.request().target().isEmpty() && plan.request().changesSettings();
        if (plan.rolls().isEmpty()
                || (planned.isPossible() && leadsToJournaledRelease(planned, journal))
                || (journal.begun(BACK).isEmpty() && !changesSettingsOnly)) {
            return planned;
        }
        return new Rollback.Possible(List.of(new RollbackStep.RollBack(new Roll(
                Roll.Purpose.BACK,
                changesSettingsOnly ? Optional.empty() : Optional.of(KafkaVersion.of(journal.begun(BACK))),
                ConfigChange.NONE,
                plan.rolls().get(0).waves()))));
    }

    private static boolean leadsToJournaledRelease(Rollback rollback, RunJournal journal) {
        String back = journal.begun(BACK);
        return back.isEmpty() || roll(rollback).flatMap(Roll::version).equals(Optional.of(KafkaVersion.of(back)));
    }

    /** The pass over the nodes of a rollback, if it is possible. */
    public static Optional<Roll> roll(Rollback way) {
        return way instanceof Rollback.Possible possible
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

    /** Comes before every required read of a rollback, because the run may have broken the quorum, or the listener that those reads use. */
    void restoreLockedNodes() {
        RunJournal journal = context.journal();
        if (journal.mode().equals(Optional.of(RunJournal.Mode.ROLL_BACK))
                && !hasBegunFinalization(journal)
                && !journal.hasBegun(Action.MIGRATION)) {
            roll(before(context.plan(), journal)).ifPresent(back -> {
                NodeRoller.restoreQuorum(context, back, verifier, () -> requirePossible(back));
                NodeRoller.restoreLockedNodes(context, back, verifier);
            });
        }
    }

    /** Brokers report the feature levels and their configs without a quorum. */
    private void requirePossible(Roll back) {
        if (context.plan().request().target().isPresent()) {
            ClusterState state =
                    new RequiredReads(context).state("the finalized features", seen -> List.of(seen.features()));
            if (!available(context.plan(), context.journal(), Optional.of(state))
                    .equals(before(context.plan(), context.journal()))) {
                throw new RunStoppedException(
                        Outcome.BLOCKED,
                        "There is no active controller, and feature levels were raised outside this run, so the previous release may not start. Restore the controllers' settings by hand.");
            }
        }
        new RollbackRetention(context, back).require();
    }

    void run() {
        // A cluster cannot respond without the node that this run left down. Then the journal decides.
        Optional<ClusterState> state = context.stoppedNodes().isEmpty()
                ? Optional.of(new RequiredReads(context)
                        .state(
                                "the finalized features",
                                seen -> context.plan().finalization().isEmpty() ? List.of() : List.of(seen.features())))
                : RequiredReads.attempt(() -> Observed.present(context.gateway().observe()))
                        .value();
        Rollback way = available(context.plan(), context.journal(), state);
        context.tracker().phase(RunPhase.ROLLING_BACK, "");
        if (!(way instanceof Rollback.Possible possible)) {
            throw new RunStoppedException(Outcome.BLOCKED, ((Rollback.Refused) way).reasons());
        }
        PinUpdates pins = new PinUpdates(context);
        // A shortened pin goes on deleting records, so it comes first, unless a node must be repaired.
        if (context.journal().interrupted().isEmpty() && context.stoppedNodes().isEmpty()) {
            pins.rollBack();
        }
        for (RollbackStep step : possible.steps()) {
            context.tracker().phase(RunPhase.ROLLING_BACK, step.describe());
            if (step instanceof RollbackStep.LowerFeature lower) {
                lower(lower);
            } else if (step instanceof RollbackStep.AwaitSnapshots) {
                awaitSnapshots();
            } else if (step instanceof RollbackStep.RollBack back) {
                new RollbackRetention(context, back.roll()).require();
                roll(back.roll());
            }
        }
        pins.rollBack();
    }

    private void lower(RollbackStep.LowerFeature step) {
        RequiredReads reads = new RequiredReads(context);
        int level = reads.level(step.feature());
        if (level <= step.toLevel()) {
            return;
        }
        context.journal().intend(Action.FEATURE, step.feature(), Map.of("to", String.valueOf(step.toLevel())));
        new RunClaims(context)
                .onCluster(
                        () -> {},
                        () -> AdminCalls.writeAndRecheck(
                                () -> context.gateway()
                                        .changeFeature(step.feature(), step.toLevel(), FeatureChange.LOWER_SAFELY),
                                () -> Recheck.appliedIf(reads.level(step.feature()) <= step.toLevel())));
        context.journal().done(Action.FEATURE, step.feature(), Map.of());
        context.tracker().note("Lowered " + step.feature() + " from " + level + " to " + step.toLevel());
    }

    /** The old binaries die of the old record, not of the new level: it must be behind a snapshot on every node. */
    private void awaitSnapshots() {
        if (!context.journal().isIntended(Action.ROLL, SNAPSHOT)) {
            long end = new RequiredReads(context).quorum().leadership().highWatermark();
            context.journal().intend(Action.ROLL, SNAPSHOT, Map.of("offset", String.valueOf(end)));
        }
        long needed = context.journal()
                .intent(Action.ROLL, SNAPSHOT)
                .map(values -> Long.parseLong(values.getOrDefault("offset", "0")))
                .orElse(0L);
        Set<Integer> blind = new TreeSet<>();
        context.await(
                "a metadata snapshot at or after offset " + needed + " on every node",
                context.settings().snapshotWait(),
                () -> lacking(needed, blind));
        waitBlind(blind);
        context.journal().done(Action.ROLL, SNAPSHOT, Map.of());
    }

    private List<String> lacking(long needed, Set<Integer> blind) {
        List<String> lacking = new ArrayList<>();
        blind.clear();
        for (int node : context.plan().nodeIds()) {
            Observed<OptionalLong> snapshot = context.lifecycle().latestMetadataSnapshot(node);
            if (snapshot.value().isEmpty()) {
                blind.add(node);
            } else if (snapshot.value().get().orElse(-1) < needed) {
                lacking.add("node " + node + " has "
                        + (snapshot.value().get().isPresent()
                                ? "one up to offset " + snapshot.value().get().getAsLong()
                                : "none"));
            }
        }
        return lacking;
    }

    private void waitBlind(Set<Integer> blind) {
        Duration wait = context.settings().fixedSnapshotWait();
        if (blind.isEmpty()) {
            return;
        }
        if (wait.isZero()) {
            throw new RunStoppedException(
                    Outcome.BLOCKED,
                    "The lifecycle does not report the metadata snapshots of " + Text.named("node", blind)
                            + ", and the previous release does not start without a new snapshot. Set"
                            + " fixedSnapshotWait on the coordinator's builder to more than"
                            + " metadata.log.max.snapshot.interval.ms (1 h by default), then repeat the call.");
        }
        context.tracker().note("Waiting " + Text.duration(wait) + " for the metadata snapshots of nodes " + blind);
        context.signals().waitFor(wait);
    }

    /** Skips the running nodes that this run has not changed, neither directly nor through a template that they share. */
    private void roll(Roll roll) {
        Set<Integer> unchanged = new TreeSet<>();
        Set<Integer> interrupted = context.journal().interrupted();
        for (NodeStep step : roll.steps()) {
            NodeStatus status = context.status(step.nodeId());
            boolean hasOldRelease = roll.version().isEmpty() || status.version().equals(roll.version());
            boolean needsStart = interrupted.contains(step.nodeId()) && !status.isRunning();
            if (hasOldRelease
                    && !needsStart
                    && !context.journal().isUpdated(step.nodeId())
                    && !new PreviousSettings(context, step.nodeId()).mayHaveChangedUnseen(status)
                    && (!status.isRunning()
                            || new ReadBack(context, roll)
                                    .differences(step.nodeId())
                                    .isEmpty())) {
                unchanged.add(step.nodeId());
            }
        }
        new NodeRoller(context, roll, verifier).run(unchanged);
        Membership membership = new Membership(context);
        membership.awaitAllUp();
        membership.requireAddedBrokersRun(roll.version(), "Repeat the call to roll it back too.");
        new ReadBack(context, roll).require();
    }
}
