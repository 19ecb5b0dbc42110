// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.migration.ZooKeeperComparison.Difference;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes.Place;
import io.quorate.upgrade.migration.state.ZooKeeperTexts;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.KafkaException;

/**
 * Brings ZooKeeper up to date for a rollback. Kafka 3.9 drops a change that it fails to write, and the next change advances the offset in
 * {@code /migration} past it. Only a newly active controller writes all metadata, and it advances that offset only after it has succeeded.
 */
record ZooKeeperSync(
        RunContext context, ZooKeeperNodes zooKeeper, Controllers controllers, ZooKeeperComparison comparison) {
    static final String IDLE_INTERVAL = "metadata.max.idle.interval.ms";
    static final String CHECK =
            "Check the topics, configs, ACLs, quotas and SCRAM users that were changed during the migration.";

    /** After this long without progress, it is worth looking for the cause. */
    private static final Duration STALL = Duration.ofSeconds(20);

    /** Also proves that the migration is not finalized, whatever flag the controllers have. */
    void beforeBrokersReturn() {
        List<String> subscriptions =
                new RequiredReads(context).read("the client metrics subscriptions", this::subscriptions);
        if (!subscriptions.isEmpty()) {
            MigrationChecks.refuse(
                    List.of(
                            "ZooKeeper cannot store client metrics subscriptions, and Kafka's sync fails on them. Delete "
                                    + Text.and(subscriptions)
                                    + " by removing every key of Configs.clientMetrics(name) with configs(), then repeat the call"));
        }
        // KRaft brokers cannot be rolled back without the quorum, so a weakened one is not put at risk without a
        // reason.
        if (controllers.isAtRisk()
                && advances(offset())
                && comparison.differences().isEmpty()) {
            context.tracker()
                    .warn(
                            "The quorum cannot spare a controller, so ZooKeeper is synced only before the handover. Until then,"
                                    + " brokers may use outdated configs, ACLs, quotas and SCRAM users: only topics and their retention were compared.");
        } else {
            perform();
        }
    }

    /** None if they are denied or unsupported, because a rollback must work without them. A timeout proves nothing. */
    private Observed<List<String>> subscriptions() {
        try {
            return Observed.present(context.gateway().metricsSubscriptions());
        } catch (KafkaException e) {
            return AdminErrors.isTransient(e)
                    ? Observed.unavailable(AdminErrors.gap("client metrics subscriptions", e))
                    : Observed.present(List.of());
        }
    }

    void perform() {
        requireSyncable(comparison.differences());
        List<Difference> left = sync();
        // The first sync only deletes a recreated topic that the brokers had not heard of.
        if (!left.isEmpty()) {
            requireSyncable(left);
            left = sync();
        }
        if (!left.isEmpty()) {
            requireSyncable(left);
            throw blocked(
                    left,
                    "Check the active controller's log for errors of ZooKeeper. Restart that controller, or set"
                            + " these configs again, then repeat the call.");
        }
    }

    void compareOnly() {
        List<Difference> found = comparison.differences();
        if (!found.isEmpty()) {
            throw blocked(
                    found,
                    "Run any commands below in the ZooKeeper shell, restart the controllers without " + IDLE_INTERVAL
                            + "=0, then repeat the call.");
        }
        context.tracker()
                .warn("With " + IDLE_INTERVAL
                        + "=0, ZooKeeper is not synced, and only topics and their retention were compared. " + CHECK);
    }

    void warnWithoutQuorum() {
        context.tracker()
                .warn("ZooKeeper was compared only with the brokers' topics, because the quorum is down. " + CHECK);
        comparison.topicDifferences().forEach(difference -> context.tracker().warn(difference.text()));
    }

    private List<Difference> sync() {
        context.signals().safePoint(context.tracker());
        context.tracker().note("Restarting the active controller, so that it writes all metadata to ZooKeeper");
        if (!controllers.restartActive()) {
            context.tracker()
                    .warn("The active controller could not be restarted to sync ZooKeeper, and only topics and their"
                            + " retention were compared. " + CHECK);
        }
        long before = offset();
        if (!controllers.awaitLeader()) {
            throw new RunStoppedException(
                    Outcome.BLOCKED,
                    "The quorum is down after the restart of its leader, so the cluster may have no controller."
                            + " Check that controller's log, then repeat the call.");
        }
        if (!advances(before)) {
            requireSyncable(comparison.differences());
            context.await(
                    "the quorum to write its changes to ZooKeeper",
                    context.settings().nodeTimeout(),
                    () -> offset() > before
                            ? List.of()
                            : List.of(
                                    "The offset in /migration stays at " + before
                                            + ", so brokers in migration mode may get no leader changes",
                                    "Fix any error of KRaftMigrationDriver in the active controller's log, then repeat the call, which restarts it"));
        }
        return comparison.differences();
    }

    private long offset() {
        return ZooKeeperTexts.copiedUpTo(zooKeeper.read(Place.MIGRATION).orElse(""))
                .orElse(-1);
    }

    /** An idle quorum appends a record twice a second. */
    private boolean advances(long from) {
        return context.poller()
                .timeout(STALL)
                .until("a write to ZooKeeper", this::offset, now -> now > from)
                .isMet();
    }

    private static void requireSyncable(List<Difference> differences) {
        if (differences.stream().anyMatch(difference -> !difference.repair().isEmpty())) {
            throw blocked(
                    differences,
                    "Kafka cannot repair this by itself, and brokers in migration mode may get no leader changes."
                            + " Run these commands in the ZooKeeper shell, then call rollBack at once, which writes the rest."
                            + " Do not restart any broker in between.");
        }
    }

    private static RunStoppedException blocked(List<Difference> differences, String remedy) {
        List<String> reasons = new ArrayList<>(List.of("The rollback stopped, because ZooKeeper differs from KRaft."));
        differences.forEach(difference -> reasons.add(difference.text()));
        reasons.add(remedy);
        differences.forEach(difference -> reasons.addAll(difference.repair()));
        return new RunStoppedException(Outcome.BLOCKED, reasons);
    }
}
