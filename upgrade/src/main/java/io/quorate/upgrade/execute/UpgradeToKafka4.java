// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.migration.MigrationJournal;
import io.quorate.upgrade.internal.run.JournalKey;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.journal.UpgradeJournalSession;
import io.quorate.upgrade.journal.UpgradeRecord;
import io.quorate.upgrade.journal.UpgradeRecord.Kind;
import io.quorate.upgrade.json.UpgradePlanJson;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.WayToKafka4;
import io.quorate.upgrade.migration.plan.WayToKafka4.Part;
import io.quorate.upgrade.migration.state.MigrationPhase;
import io.quorate.upgrade.migration.state.MigrationSigns;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.version.KafkaVersion;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Implements {@link ZooKeeperMigration#upgradeAndFinalize}: runs and finalizes the upgrade to 3.9, the migration to KRaft, and the upgrade
 * to Kafka 4, one part after the other.
 *
 * <p>Each of the two upgrades is recorded in the journal with its plan before it starts, so that a later call can resume it. A cluster with
 * a node down, or in the middle of a finalization, does not show which part it is in, and a new plan for it would lack the steps that are
 * in progress.
 */
final class UpgradeToKafka4 {
    private static final String PART = "part";

    private final RollingUpgradeCoordinator coordinator;
    private final Function<KafkaVersion, WayToKafka4> planner;
    private final BiFunction<MigrationPlan, Mode, UpgradeExecution> migration;

    UpgradeToKafka4(
            RollingUpgradeCoordinator coordinator,
            Function<KafkaVersion, WayToKafka4> planner,
            BiFunction<MigrationPlan, Mode, UpgradeExecution> migration) {
        this.coordinator = coordinator;
        this.planner = planner;
        this.migration = migration;
    }

    /** A part, and the call that starts or resumes it. */
    private record Next(WayToKafka4 way, Mode mode) {}

    List<UpgradeResult> run(KafkaVersion target, Predicate<WayToKafka4> proceed, Duration timeout) {
        List<UpgradeResult> results = new ArrayList<>();
        Optional<Part> previous = Optional.empty();
        while (!previous.equals(Optional.of(Part.UPGRADE))) {
            Next next = findNextPart(planner.apply(target)).orElse(null);
            if (next == null) {
                break;
            }
            if (previous.equals(Optional.of(next.way().part()))) {
                throw RunRefusals.of(
                        "continue to " + target,
                        Problem.Kind.FAILED,
                        List.of("The previous part completed, but the cluster's state does not reflect that: "
                                + next.way().describe()));
            }
            if (!proceed.test(next.way()) || !runAndFinalizePart(next, timeout, results)) {
                break;
            }
            previous = Optional.of(next.way().part());
        }
        return results;
    }

    /** The part that the journal shows in progress, or else the planned one. Empty if the last part has finished. */
    private Optional<Next> findNextPart(WayToKafka4 planned) {
        try (UpgradeJournalSession session =
                coordinator.launcher().journal().open(planned.migration().clusterId())) {
            RunJournal journal = new RunJournal(session, coordinator.launcher().time());
            // Ignore a saved upgrade to Kafka 4 if it has another target than this call.
            Optional<UpgradeRecord> saved = savedPart(session.read())
                    .filter(record -> !record.value(PART).equals(Part.UPGRADE.name())
                            || record.value("target").equals(planned.target().toString()));
            if (journal.isSettled()) {
                boolean hasReachedTarget = journal.outcome().equals(Optional.of(Outcome.FINISHED))
                        && saved.filter(record -> record.value(PART).equals(Part.UPGRADE.name()))
                                .isPresent()
                        && planned.migration().survey().cluster().versions().values().stream()
                                .allMatch(version -> version.line()
                                        .equals(Optional.of(planned.target().line())));
                return hasReachedTarget ? Optional.empty() : Optional.of(new Next(planned, firstCall(planned)));
            }
            // An unfinished rollback is not continued here: the start of the part is refused, and says what to call.
            Mode mode = journal.mode().filter(Mode.FINALIZE::equals).orElse(Mode.ROLL);
            if (new MigrationOpening(planned.migration(), journal).isSamePlan()) {
                WayToKafka4 way =
                        new WayToKafka4(planned.target(), Part.MIGRATION, Optional.empty(), planned.migration());
                // A finalization that was blocked before its first restart may still need the forward steps.
                return Optional.of(new Next(
                        way, new MigrationJournal(journal).isFinalizationCommitted() ? Mode.FINALIZE : firstCall(way)));
            }
            // The unfinished run is not this migration. Resume it with its saved plan, unless it is still rolling and
            // the new plan has more nodes. Without a saved plan, use the new one.
            return Optional.of(new Next(
                    saved.map(record -> new WayToKafka4(
                                    planned.target(),
                                    Part.valueOf(record.value(PART)),
                                    Optional.of(fromJson(record.value("plan"))),
                                    planned.migration()))
                            .filter(way -> mode == Mode.FINALIZE || !hasMoreNodes(planned, way))
                            .orElse(planned),
                    planned.upgrade().isPresent() || saved.isPresent() ? mode : Mode.ROLL));
        }
    }

    /**
     * The call with which a part begins. If some controllers already run without the migration flag, a finalization was abandoned or begun
     * by hand, and can only be completed.
     */
    private static Mode firstCall(WayToKafka4 way) {
        MigrationSigns signs = way.migration().survey().signs();
        boolean isFinalizing = signs.phase().equals(Optional.of(MigrationPhase.DUAL_WRITE))
                && !signs.controllersWithoutFlag().isEmpty();
        return isFinalizing ? Mode.FINALIZE : Mode.ROLL;
    }

    /** Only a new plan upgrades a broker that was added during the part. */
    private static boolean hasMoreNodes(WayToKafka4 planned, WayToKafka4 saved) {
        return planned.part() == saved.part()
                && planned.upgrade()
                        .filter(UpgradePlan::isExecutable)
                        .filter(plan -> !saved.upgrade().orElseThrow().nodeIds().containsAll(plan.nodeIds()))
                        .isPresent();
    }

    /** The record that {@link #recordPart} wrote for the latest run, if any. It directly precedes the record that begins that run. */
    private static Optional<UpgradeRecord> savedPart(List<UpgradeRecord> records) {
        for (int index = records.size() - 1; index > 0; index--) {
            if (records.get(index).kind() == Kind.RUN_BEGUN) {
                return Optional.of(records.get(index - 1))
                        .filter(record -> record.kind() == Kind.INTENT
                                && record.value("of").equals(PART));
            }
        }
        return Optional.empty();
    }

    /**
     * Runs the part's restarts (unless it resumes at its finalization), then finalizes it. Adds each call's result to {@code results}, and
     * returns whether the part has finished.
     */
    private boolean runAndFinalizePart(Next next, Duration timeout, List<UpgradeResult> results) {
        WayToKafka4 way = next.way();
        Optional<UpgradePlan> upgrade = way.upgrade();
        if (next.mode() == Mode.ROLL) {
            upgrade.filter(UpgradePlan::isExecutable).ifPresent(plan -> recordPart(way, plan));
            UpgradeResult result = upgrade.map(coordinator::start)
                    .orElseGet(() -> migration.apply(way.migration(), Mode.ROLL))
                    .await(timeout);
            results.add(result);
            if (result.outcome() != Outcome.ROLLED) {
                return result.outcome() == Outcome.FINISHED;
            }
        }
        UpgradeResult result = upgrade.map(coordinator::finalizeUpgrade)
                .orElseGet(() -> migration.apply(way.migration(), Mode.FINALIZE))
                .await(timeout);
        results.add(result);
        return result.outcome() == Outcome.FINISHED;
    }

    /**
     * Records the part and its plan, unless a run is unfinished. These plans change no setting but the protocol version, so they hold no
     * secret.
     */
    private void recordPart(WayToKafka4 way, UpgradePlan plan) {
        try (UpgradeJournalSession session = coordinator.launcher().journal().open(plan.clusterId())) {
            RunJournal journal = new RunJournal(session, coordinator.launcher().time());
            if (journal.isSettled()) {
                journal.recordIntent(
                        JournalKey.PART_OF_WAY,
                        Map.of(
                                PART,
                                way.part().name(),
                                "target",
                                way.target().toString(),
                                "plan",
                                RunOpening.planAsJson(plan)));
            }
        }
    }

    private static UpgradePlan fromJson(String json) {
        try {
            return UpgradePlanJson.read(new ByteArrayInputStream(json.getBytes(StandardCharsets.UTF_8)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
