// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade;

import io.quorate.Quorate;
import io.quorate.upgrade.execute.RollingUpgradeCoordinator;
import io.quorate.upgrade.execute.UpgradeExecution;
import io.quorate.upgrade.journal.UpgradeJournal;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.observe.UpgradeObserver;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.Objects;

/**
 * Upgrades a cluster, or restarts all of it, node by node and without an outage.
 *
 * <pre>{@code
 * Upgrades upgrades = Upgrades.of(Quorate.using(admin), nodes, FileUpgradeJournal.in(Path.of("/var/lib/quorate")));
 *
 * UpgradePlan plan = upgrades.plan(KafkaVersion.of("4.4.0"));
 * System.out.println(plan.describe());                           // nothing has been changed yet
 *
 * upgrades.start(plan).await(Duration.ofHours(2)).throwIfFailed();               // every node runs the new release; can be undone
 * upgrades.finalizeUpgrade(plan).await(Duration.ofHours(1)).throwIfFailed();     // feature levels; cannot be undone
 * }</pre>
 *
 * <p>If the process dies, call the same method again with the same journal: it looks at the cluster and continues. For time-outs,
 * pauses, approval between nodes and a listener, use {@link RollingUpgradeCoordinator#builder(Quorate, BrokerLifecycle,
 * UpgradeJournal)}; it takes the same plans.
 *
 * <p>Thread-safe.
 */
public final class Upgrades {
    private final Quorate quorate;
    private final BrokerLifecycle lifecycle;
    private final UpgradeJournal journal;

    private Upgrades(Quorate quorate, BrokerLifecycle lifecycle, UpgradeJournal journal) {
        this.quorate = Objects.requireNonNull(quorate, "quorate");
        this.lifecycle = Objects.requireNonNull(lifecycle, "lifecycle");
        this.journal = Objects.requireNonNull(journal, "journal");
    }

    /**
     * Returns the upgrades of a cluster.
     *
     * @param quorate the cluster; its {@code Admin} must reach it while any one node is down, and stay open until every run
     *     has ended
     * @param lifecycle stops, updates and starts its nodes
     * @param journal remembers what was done, should this process die; it must not be in this cluster
     * @return the entry to planning and upgrading
     */
    public static Upgrades of(Quorate quorate, BrokerLifecycle lifecycle, UpgradeJournal journal) {
        return new Upgrades(quorate, lifecycle, journal);
    }

    /**
     * Reads the cluster and plans the way to another release. Changes nothing.
     *
     * @param target the release that every node is to run
     * @return the steps; a plan that must not be carried out says so ({@link UpgradePlan#isExecutable}) and why
     * @throws io.quorate.observe.ClusterObservationException if no broker answers
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public UpgradePlan plan(KafkaVersion target) {
        return plan(UpgradeRequest.to(target).build());
    }

    /**
     * Reads the cluster and plans an upgrade with settings of your own, or a restart of every node ({@link
     * UpgradeRequest#restart}). Changes nothing.
     *
     * @param request what to do, and how careful to be
     * @return the steps; a plan that must not be carried out says so ({@link UpgradePlan#isExecutable}) and why
     * @throws io.quorate.observe.ClusterObservationException if no broker answers
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public UpgradePlan plan(UpgradeRequest request) {
        UpgradeObserver.Builder observer = UpgradeObserver.builder(quorate).lifecycle(lifecycle);
        request.target().ifPresent(observer::target);
        return UpgradePlanner.targeting(request).plan(observer.build().observe());
    }

    /**
     * Starts, or resumes, what can be undone: node after node is stopped, updated and started again.
     *
     * @param plan what to do
     * @return the run, which continues in a thread of its own
     * @throws io.quorate.upgrade.execute.UpgradeRefusedException if the plan must not be carried out, or another run is not
     *     finished; nothing was changed
     * @throws io.quorate.upgrade.journal.JournalOwnershipException if another process is upgrading this cluster
     */
    public UpgradeExecution start(UpgradePlan plan) {
        return coordinator().start(plan);
    }

    /**
     * Starts, or resumes, what cannot be undone: new feature levels. Every node must run the new release.
     *
     * @param plan the plan that was carried out
     * @return the run, which continues in a thread of its own
     * @throws io.quorate.upgrade.execute.UpgradeRefusedException if there is nothing to finalize, or {@link #start} has not
     *     finished; nothing was changed
     * @throws io.quorate.upgrade.journal.JournalOwnershipException if another process is upgrading this cluster
     */
    public UpgradeExecution finalizeUpgrade(UpgradePlan plan) {
        return coordinator().finalizeUpgrade(plan);
    }

    /**
     * Starts, or resumes, the way back to the old release, node by node.
     *
     * @param plan the plan to undo
     * @return the run, which continues in a thread of its own
     * @throws io.quorate.upgrade.execute.UpgradeRefusedException if there is no way back any more, and why; nothing was changed
     * @throws io.quorate.upgrade.journal.JournalOwnershipException if another process is upgrading this cluster
     */
    public UpgradeExecution rollBack(UpgradePlan plan) {
        return coordinator().rollBack(plan);
    }

    private RollingUpgradeCoordinator coordinator() {
        return RollingUpgradeCoordinator.builder(quorate, lifecycle, journal).build();
    }
}
