// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.run.Restart;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.migration.state.MigrationSigns;
import io.quorate.upgrade.plan.Roll.Purpose;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds, for a rollback, the brokers that were taken to KRaft mode and do not report their mode, because they are down or keep crashing.
 * {@link MigrationRollback} would wait for them in vain. It counts them as KRaft brokers instead, so they pass the same checks, and
 * ZooKeeper is synced before they read their configs there. Then it restores them before it stops any other broker.
 */
record FailedKraftBrokers(BrokerLifecycle lifecycle, RunJournal journal, MigrationScope scope) {
    /**
     * Selects them among the brokers that are missing from the signs. A broker whose process runs is left out while the quorum is down,
     * because it may only be waiting for the quorum, and also once it has been restored, because a second restore would not help it.
     */
    Set<Integer> find(MigrationSigns signs, boolean hasQuorum) {
        Set<Integer> failed = new TreeSet<>();
        for (int node : scope.brokers()) {
            if (!signs.brokers().containsKey(node) && mayHaveEnteredKraft(node, signs)) {
                NodeStatus status = RunContext.status(lifecycle, node);
                if (status.isStopped() || (status.isRunning() && hasQuorum && !isRestored(node))) {
                    failed.add(node);
                }
            }
        }
        return failed;
    }

    /** The other brokers are the evidence if this run did not take the broker out of ZooKeeper mode, as after a migration by hand. */
    private boolean mayHaveEnteredKraft(int node, MigrationSigns signs) {
        Restart.Step enteringMigration =
                migrationJournal().restart(Purpose.MIGRATION_MODE, node).update();
        return migrationJournal().restart(Purpose.KRAFT_MODE, node).stop().wasBegunAfter(enteringMigration)
                || migrationJournal()
                        .restart(Purpose.BACK_TO_MIGRATION_MODE, node)
                        .stop()
                        .wasBegunAfter(enteringMigration)
                || (!enteringMigration.isBegun() && !signs.in(BrokerMode.KRAFT).isEmpty());
    }

    private boolean isRestored(int node) {
        return hasRestoredFile(node)
                && migrationJournal()
                        .restart(Purpose.BACK_TO_MIGRATION_MODE, node)
                        .isDone();
    }

    /** Whether this run has put back the file of migration mode, and neither a later start nor a revert has replaced it. */
    boolean hasRestoredFile(int node) {
        Restart.Step restore =
                migrationJournal().restart(Purpose.BACK_TO_MIGRATION_MODE, node).update();
        return restore.isDone()
                && restore.wasBegunAfter(
                        migrationJournal().restart(Purpose.KRAFT_MODE, node).stop())
                && restore.wasBegunAfter(
                        migrationJournal().restart(Purpose.RESTART, node).update());
    }

    static MigrationSigns countAsKraft(MigrationSigns signs, Set<Integer> brokers) {
        Map<Integer, BrokerMode> modes = new TreeMap<>(signs.brokers());
        brokers.forEach(node -> modes.putIfAbsent(node, BrokerMode.KRAFT));
        return new MigrationSigns(modes, signs.controllers(), signs.state(), signs.copied(), signs.unseen());
    }

    /** Runs {@code restartInMigrationMode} for these brokers, and names the way forward if one of them could not be stopped. */
    void restore(Set<Integer> brokers, Runnable restartInMigrationMode) {
        for (int node : brokers) {
            // The intents discard the results of an earlier restore that has been undone. The roll would otherwise skip
            // the broker, or take the next process of a crash loop for the restored one.
            if (!hasRestoredFile(node)) {
                migrationJournal().intendRestart(Purpose.BACK_TO_MIGRATION_MODE, RunContext.status(lifecycle, node));
                journal.recorderOf(Purpose.BACK_TO_MIGRATION_MODE, node).recordUpdateIntent();
            }
        }
        try {
            restartInMigrationMode.run();
        } catch (RunStoppedException e) {
            if (e.outcome() != Outcome.BLOCKED) {
                throw e;
            }
            List<Integer> running = brokers.stream()
                    .filter(node -> !hasRestoredFile(node)
                            && RunContext.status(lifecycle, node).isRunning())
                    .toList();
            if (running.isEmpty()) {
                throw e;
            }
            throw e.followedBy(
                    "If " + Text.named("broker", running) + " cannot work in KRaft mode, and the log dirs are on"
                            + " persistent storage, stop the process yourself and call rollBack again: a stopped broker is"
                            + " restored first.");
        }
    }

    private MigrationJournal migrationJournal() {
        return new MigrationJournal(journal);
    }
}
