// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.run.JournalKey;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps track, for a rollback, of the brokers whose restart into migration mode was still unfinished when the quorum took over. Such a
 * broker cannot rejoin in ZooKeeper mode before the failback, and may be unable to run in migration mode. So the rollback tries to start it
 * once. If it stays down, {@link MigrationRollback} hands over without it, and then restores it before any other broker.
 *
 * <p>The journal marks these brokers, because the step of the failback replaces the record of the interrupted one.
 */
record StrandedBrokers(RunContext context, MigrationScope scope) {

    /** Marks the brokers, and runs {@code completeRestarts} unless an earlier call has done so and they are down again. */
    void tryCompleteRestarts(Set<Integer> brokers, Runnable completeRestarts) {
        if (stoppedIds().containsAll(brokers)) {
            return;
        }
        brokers.forEach(this::mark);
        try {
            completeRestarts.run();
        } catch (RunStoppedException e) {
            if (e.outcome() != Outcome.BLOCKED || scope.brokers().size() == 1) {
                throw e;
            }
            if (!stoppedIds().containsAll(brokers)) {
                throw e.followedBy(
                        "If " + Text.named("broker", brokers) + " cannot work in migration mode, stop it yourself and"
                                + " call rollBack again, which then hands over without it. Partitions for which it is the only"
                                + " in-sync replica are offline until the rollback has restored it.");
            }
            context.tracker().warn(e.reasons().getFirst());
        }
    }

    /** Marks nothing in a cluster with one broker, which has no other to hand over to. */
    void mark(int broker) {
        if (scope.brokers().size() > 1) {
            context.journal().recordIntent(JournalKey.strandedBroker(broker), Map.of());
        }
    }

    /** The marked brokers that are down and not restored yet. A mark is void once a later start has taken its broker towards KRaft mode. */
    Set<Integer> stoppedIds() {
        MigrationJournal journal = new MigrationJournal(context.journal());
        Set<Integer> brokers = new TreeSet<>(context.journal().nodesWithStopIntent());
        brokers.removeIf(node -> !context.journal().hasIntent(JournalKey.strandedBroker(node))
                || context.journal().hasResult(JournalKey.strandedBroker(node))
                || journal.restart(Roll.Purpose.KRAFT_MODE, node).stop().isBegun()
                || MigrationScope.statusIfKnown(context, node)
                        .filter(NodeStatus::isStopped)
                        .isEmpty());
        return brokers;
    }

    void recordRestored(int broker) {
        context.journal().recordResult(JournalKey.strandedBroker(broker));
    }
}
