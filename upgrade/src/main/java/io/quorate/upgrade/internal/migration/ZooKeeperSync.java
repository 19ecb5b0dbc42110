// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.migration.ZooKeeperComparison.Difference;
import io.quorate.upgrade.internal.roll.LossConsent;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes.Place;
import io.quorate.upgrade.migration.plan.internal.ZooKeeperTexts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.KafkaException;

/**
 * Brings ZooKeeper up to date for a rollback, and stops the rollback if ZooKeeper still differs from KRaft. {@link MigrationRollback} calls
 * it before the KRaft brokers restart in migration mode, and before the failback. Without it, changes that ZooKeeper has missed would be
 * lost.
 *
 * <p>In dual write, Kafka 3.9 drops a change that it fails to write to ZooKeeper, and the next change advances the offset in
 * {@code /migration} past it. Only a newly active controller writes all metadata, and it advances that offset only after it has succeeded.
 * So a <i>sync</i> is a restart of the active controller, followed by a wait for that offset to advance.
 */
record ZooKeeperSync(
        RunContext context, ZooKeeperNodes zooKeeper, Controllers controllers, ZooKeeperComparison comparison) {
    static final String IDLE_INTERVAL_CONFIG = "metadata.max.idle.interval.ms";
    static final String MANUAL_CHECK_ADVICE =
            "Check the topics, configs, ACLs, quotas and SCRAM users that were changed during the migration.";

    /** What is unverified if a rollback could not make sure that ZooKeeper has all changes that were made in KRaft. */
    static final Subject ZOOKEEPER_COPY = new Subject.Other("configs, ACLs, quotas and SCRAM users in ZooKeeper");

    /** If the offset in {@code /migration} does not advance for this long, the writes to ZooKeeper are taken to have stalled. */
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(20);

    /**
     * Syncs ZooKeeper before the KRaft brokers restart in migration mode, unless that would needlessly endanger the quorum. Either way it
     * sees the quorum write to ZooKeeper, which proves that the migration is not finalized, whatever flag the controllers have.
     * Refuses the rollback if the cluster has client metrics subscriptions, on which Kafka's sync fails.
     */
    void syncBeforeBrokersLeaveKraft() {
        List<String> subscriptions =
                new RequiredReads(context).read("the client metrics subscriptions", this::readMetricsSubscriptions);
        if (!subscriptions.isEmpty()) {
            MigrationChecks.refuseIfAny(
                    List.of(
                            "ZooKeeper cannot store client metrics subscriptions, and Kafka's sync fails on them. Delete "
                                    + Text.and(subscriptions)
                                    + " by removing every key of Configs.clientMetrics(name) with configs(), then repeat the call"));
        }
        // KRaft brokers cannot be rolled back without the quorum. So skip the sync if its restart would cost the quorum
        // its majority, provided that the quorum still writes to ZooKeeper and the comparison finds no difference.
        if (controllers.isDegradedWithoutSpare()
                && awaitOffsetAbove(readWrittenOffset())
                && comparison.lastingDifferences().isEmpty()) {
            context.tracker()
                    .warnOfUnverified(
                            Problem.Kind.UNSAFE,
                            ZOOKEEPER_COPY,
                            "The quorum cannot spare a controller, so ZooKeeper is synced only before the handover. Until then,"
                                    + " brokers may use outdated configs, ACLs, quotas and SCRAM users: only topics and their retention were compared.");
        } else {
            syncAndRequireMatch();
        }
    }

    /**
     * Reads the client metrics subscriptions. A denied or unsupported read counts as none, because a rollback must work without it. A
     * transient error such as a timeout proves nothing, so the result is unavailable then.
     */
    private Observed<List<String>> readMetricsSubscriptions() {
        try {
            return Observed.present(context.gateway().metricsSubscriptions());
        } catch (KafkaException e) {
            return AdminErrors.isTransient(e)
                    ? Observed.unavailable(AdminErrors.gap("client metrics subscriptions", e))
                    : Observed.present(List.of());
        }
    }

    /**
     * Syncs ZooKeeper, a second time if differences remain. Ends the run if a difference needs commands from the operator, or outlasts both
     * syncs.
     */
    void syncAndRequireMatch() {
        requireSyncable(comparison.lastingDifferences());
        List<Difference> remaining = syncOnceAndCompare();
        // If a topic was recreated and the brokers had not heard of it, the first sync only deletes it from ZooKeeper.
        if (!remaining.isEmpty()) {
            requireSyncable(remaining);
            remaining = syncOnceAndCompare();
        }
        if (!remaining.isEmpty()) {
            requireSyncable(remaining);
            throw blockedByDifferences(
                    remaining,
                    "Check the active controller's log for errors of ZooKeeper. Restart that controller, or set"
                            + " these configs again, then repeat the call.");
        }
    }

    /** Replaces the sync if the controllers append no no-op records, without which its end would not show. Any difference ends the run. */
    void requireMatchWithoutSync() {
        List<Difference> found = comparison.lastingDifferences();
        if (!found.isEmpty()) {
            throw blockedByDifferences(
                    found,
                    "Run any commands below in the ZooKeeper shell, restart the controllers without "
                            + IDLE_INTERVAL_CONFIG + "=0, then repeat the call.");
        }
        context.tracker()
                .warnOfUnverified(
                        Problem.Kind.UNSUPPORTED,
                        ZOOKEEPER_COPY,
                        "With " + IDLE_INTERVAL_CONFIG
                                + "=0, ZooKeeper is not synced, and only topics and their retention were compared. "
                                + MANUAL_CHECK_ADVICE);
    }

    /**
     * Replaces the sync if the quorum is down. Compares ZooKeeper with the brokers' topics, and ends the run at a difference unless the plan
     * accepts its loss. Kafka reveals no other change that ZooKeeper has missed, and no broker in migration mode has applied one.
     */
    void requireMatchOrConsentWithoutQuorum() {
        List<String> differences =
                comparison.topicDifferences().stream().map(Difference::text).toList();
        LossConsent consent = new LossConsent(context.plan(), context.journal());
        if (!differences.isEmpty() && !consent.hasNewReason()) {
            List<String> reasons = new ArrayList<>(List.of("The rollback stopped, because it would lose topics or"
                    + " partitions that the quorum had not written to ZooKeeper when it went down."));
            reasons.addAll(differences);
            reasons.add("The cluster has no controller. Start a majority of the controllers, then repeat the call.");
            reasons.add(consent.adviceOnAcceptingLoss());
            throw RunStoppedException.blocked(Problem.Kind.NEEDS_CONSENT, reasons);
        }
        context.tracker()
                .warnOfUnverified(
                        Problem.Kind.UNREACHABLE,
                        ZOOKEEPER_COPY,
                        "ZooKeeper was compared only with the brokers' topics, because the quorum is down. "
                                + MANUAL_CHECK_ADVICE);
        differences.forEach(context.tracker()::warn);
    }

    /**
     * Replaces the sync if no broker runs. It sees the quorum write to ZooKeeper, which proves that the migration is not finalized. Ends
     * the run if ZooKeeper has another retention than the controllers, because a broker would apply it before the sync.
     *
     * @param topics the topics to compare, which only a broker could list
     */
    void requireMatchWithoutBrokers(Set<String> topics) {
        long offset = readWrittenOffset();
        context.await(
                "the quorum to write its changes to ZooKeeper",
                context.settings().nodeTimeout(),
                () -> readWrittenOffset() > offset
                        ? List.of()
                        : List.of("The offset in /migration stays at " + offset + ". Check that the controllers have a"
                                + " leader, that its log has no error of KRaftMigrationDriver, and that they run without "
                                + IDLE_INTERVAL_CONFIG + "=0"));
        List<Difference> found = comparison.lastingConfigDifferences(topics);
        if (!found.isEmpty()) {
            throw blockedByDifferences(
                    found,
                    "No broker was started, because it would apply ZooKeeper's values. Restart the active controller,"
                            + " which then writes all metadata again, or correct these values in the ZooKeeper shell."
                            + " Then repeat the call.");
        }
        context.tracker()
                .warnOfUnverified(
                        Problem.Kind.UNREACHABLE,
                        ZOOKEEPER_COPY,
                        "No broker was running, so only the retention of the cluster and of the plan's topics was compared"
                                + " before the brokers started with ZooKeeper's configs. " + MANUAL_CHECK_ADVICE);
    }

    /** Restarts the active controller, waits until the quorum writes to ZooKeeper again, and returns the differences that remain. */
    private List<Difference> syncOnceAndCompare() {
        context.signals().pauseOrEndIfRequested(context.tracker());
        context.tracker().note("Restarting the active controller, so that it writes all metadata to ZooKeeper");
        boolean isRestarted = controllers.tryRestartActiveController();
        long offsetBeforeSync = readWrittenOffset();
        if (isRestarted) {
            controllers.confirmActiveRestart();
        }
        Optional<String> failedRestart = controllers.describeFailedRestart();
        if (isRestarted && failedRestart.isPresent() && controllers.hasRunningMajority()) {
            throw RunStoppedException.blocked(
                    Problem.Kind.FAILED,
                    List.of(
                            failedRestart.get(),
                            "No other controller was stopped. Fix the cause, also on the other controllers, then repeat"
                                    + " the call, which starts it. If it stays down, that call continues without a sync, and"
                                    + " changes that ZooKeeper has missed since this one may be lost."));
        }
        if (!isRestarted) {
            failedRestart.ifPresent(context.tracker()::warn);
            context.tracker()
                    .warnOfUnverified(
                            Problem.Kind.FAILED,
                            ZOOKEEPER_COPY,
                            "The active controller could not be restarted to sync ZooKeeper, and only topics and their"
                                    + " retention were compared. " + MANUAL_CHECK_ADVICE);
        }
        if (!controllers.awaitLeaderWhileMajorityRuns()) {
            throw RunStoppedException.blocked(
                    Problem.Kind.UNREACHABLE,
                    "The quorum is down after the restart of its leader, so the cluster may have no controller."
                            + failedRestart.map(failure -> " " + failure).orElse("")
                            + " Bring the controllers back, then repeat the call.");
        }
        // If the sync stalls, first look for a difference that Kafka cannot repair, and otherwise wait longer.
        if (!awaitOffsetAbove(offsetBeforeSync)) {
            requireSyncable(comparison.lastingDifferences());
            context.await(
                    "the quorum to write its changes to ZooKeeper",
                    context.settings().nodeTimeout(),
                    () -> readWrittenOffset() > offsetBeforeSync
                            ? List.of()
                            : List.of(
                                    "The offset in /migration stays at " + offsetBeforeSync
                                            + ", so brokers in migration mode may get no leader changes",
                                    "Fix any error of KRaftMigrationDriver in the active controller's log, then repeat the call, which restarts it"));
        }
        return comparison.lastingDifferences();
    }

    private long readWrittenOffset() {
        return ZooKeeperTexts.copiedUpTo(zooKeeper.read(Place.MIGRATION).orElse(""))
                .orElse(-1);
    }

    /**
     * Waits for the offset in {@code /migration} to pass the given one, and returns whether it did. An idle quorum appends a record twice a
     * second, so this needs no change in the cluster.
     */
    private boolean awaitOffsetAbove(long offset) {
        return context.poller()
                .timeout(STALL_TIMEOUT)
                .until("a write to ZooKeeper", this::readWrittenOffset, current -> current > offset)
                .isMet();
    }

    /** Ends the run if a difference needs commands in the ZooKeeper shell, and prints them. */
    private static void requireSyncable(List<Difference> differences) {
        if (differences.stream()
                .anyMatch(difference -> !difference.repairCommands().isEmpty())) {
            throw blockedByDifferences(
                    differences,
                    "Kafka cannot repair this by itself, and brokers in migration mode may get no leader changes."
                            + " Run these commands in the ZooKeeper shell, then call rollBack at once, which writes the rest."
                            + " Do not restart any broker in between.");
        }
    }

    private static RunStoppedException blockedByDifferences(List<Difference> differences, String remedy) {
        List<String> reasons = new ArrayList<>(List.of("The rollback stopped, because ZooKeeper differs from KRaft."));
        differences.forEach(difference -> reasons.add(difference.text()));
        reasons.add(remedy);
        differences.forEach(difference -> reasons.addAll(difference.repairCommands()));
        return RunStoppedException.blocked(Problem.Kind.UNSAFE, reasons);
    }
}
