// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.upgrade.internal.QuorumClient;
import io.quorate.upgrade.internal.migration.MigrationAccess;
import io.quorate.upgrade.internal.migration.MigrationRolls;
import io.quorate.upgrade.internal.migration.MigrationRun;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import io.quorate.upgrade.migration.observe.MigrationObserver;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.WayToKafka4;
import io.quorate.upgrade.migration.plan.WayToKafka4.Part;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;

/**
 * Takes a running cluster from ZooKeeper to KRaft (KIP-866), with the gates, the journal and the fencing of a
 * {@link RollingUpgradeCoordinator}.
 *
 * <ol>
 *   <li>{@link #start} starts the controllers, and restarts each broker twice. Then the quorum decides, and ZooKeeper still gets
 *       everything: all of it can be taken back.
 *   <li>{@link #finalizeMigration} is the end of ZooKeeper, and of the way back.
 *   <li>{@link #rollBack} goes back to ZooKeeper from wherever the cluster is, as long as there is a way.
 * </ol>
 *
 * <p>{@link #upgradeForGood} does all of it, with the upgrades before and after, in one call.
 *
 * <p>The next step is decided from what nodes say, each time. So a migration that somebody else began is gone on with, and after
 * a crash the same call continues. Thread-safe.
 */
public final class ZooKeeperMigration {
    private static final Duration CALL = Duration.ofSeconds(10);

    private final RollingUpgradeCoordinator coordinator;
    private final MigrationObserver observer;
    private final Supplier<Admin> controllers;
    private final ZooKeeperNodes zooKeeper;

    private ZooKeeperMigration(
            RollingUpgradeCoordinator coordinator,
            MigrationObserver observer,
            Supplier<Admin> controllers,
            ZooKeeperNodes zooKeeper) {
        this.coordinator = Objects.requireNonNull(coordinator, "coordinator");
        this.observer = Objects.requireNonNull(observer, "observer");
        this.controllers = Objects.requireNonNull(controllers, "controllers");
        this.zooKeeper = Objects.requireNonNull(zooKeeper, "zooKeeper");
    }

    /**
     * Returns a migration.
     *
     * @param coordinator who carries it out; its lifecycle knows the new controllers, too
     * @param observer who looks at the cluster, with the same lifecycle
     * @param controllers makes a client with {@code bootstrap.controllers}; each is closed here
     * @param zooKeeper how to reach ZooKeeper
     * @return the migration
     */
    public static ZooKeeperMigration using(
            RollingUpgradeCoordinator coordinator,
            MigrationObserver observer,
            Supplier<Admin> controllers,
            ZooKeeperNodes zooKeeper) {
        return new ZooKeeperMigration(coordinator, observer, controllers, zooKeeper);
    }

    /**
     * Begins, or resumes, the part that can be taken back: to where every broker is in KRaft mode, and ZooKeeper still gets
     * everything.
     *
     * @param plan what to do; after a crash, the same or one that was made again
     * @return the run, which continues in a thread of its own
     * @throws UpgradeRefusedException if its preflight failed, or another run is not finished; nothing was changed
     * @throws io.quorate.upgrade.journal.JournalOwnershipException if another coordinator is at work
     */
    public UpgradeExecution start(MigrationPlan plan) {
        return begin(plan, Mode.ROLL);
    }

    /**
     * Begins, or resumes, what cannot be taken back: controllers restart without ZooKeeper. Every broker is proven to be in KRaft
     * mode before each of them.
     *
     * @param plan the plan that was started
     * @return the run, which continues in a thread of its own
     * @throws UpgradeRefusedException if another run is not finished; nothing was changed
     * @throws io.quorate.upgrade.journal.JournalOwnershipException if another coordinator is at work
     */
    public UpgradeExecution finalizeMigration(MigrationPlan plan) {
        return begin(plan, Mode.FINALIZE);
    }

    /**
     * Begins, or resumes, the way back to ZooKeeper, to its end: no controller is left, and a later migration begins again.
     *
     * @param plan the plan to take back
     * @return the run, which continues in a thread of its own
     * @throws UpgradeRefusedException if the migration is finalized, or another run is not finished; nothing was changed
     * @throws io.quorate.upgrade.journal.JournalOwnershipException if another coordinator is at work
     */
    public UpgradeExecution rollBack(MigrationPlan plan) {
        return begin(plan, Mode.ROLL_BACK);
    }

    /**
     * Takes a cluster with ZooKeeper all the way to a release that has none: to 3.9.2, to KRaft, to the target. Each part is finalized,
     * so nothing leads back behind it. Blocks. After a crash the same call continues.
     *
     * <pre>{@code
     * migration.upgradeForGood(KafkaVersion.of("4.4.0"), way -> true, Duration.ofHours(6))
     *         .forEach(UpgradeResult::throwIfFailed);
     * }</pre>
     *
     * @param target the release to arrive at
     * @param goOn asked before each part, with its plan; with {@code false} the cluster stays where it is
     * @param atMost how long a run may take; each part has two
     * @return how each run ended, in order. The last is {@link Outcome#FINISHED} unless something was in the way
     * @throws IllegalArgumentException if the target knows ZooKeeper
     * @throws UpgradeRefusedException if the next part must not begin; nothing of it was changed
     * @throws io.quorate.upgrade.journal.JournalOwnershipException if another coordinator is at work
     * @throws StillRunningException if a run takes longer; it continues
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted; a run continues
     */
    public List<UpgradeResult> upgradeForGood(KafkaVersion target, Predicate<WayToKafka4> goOn, Duration atMost) {
        List<UpgradeResult> results = new ArrayList<>();
        Optional<Part> before = Optional.empty();
        while (!before.equals(Optional.of(Part.UPGRADE))) {
            WayToKafka4 way = observer.planTo(target);
            if (before.equals(Optional.of(way.part()))) {
                throw new UpgradeRefusedException(
                        "go on to " + target,
                        List.of("The part before has ended well, but the cluster does not show it: " + way.describe()));
            }
            if (!goOn.test(way) || !carryOut(way, atMost, results)) {
                break;
            }
            before = Optional.of(way.part());
        }
        return results;
    }

    /** Returns whether the part came to its end. */
    private boolean carryOut(WayToKafka4 way, Duration atMost, List<UpgradeResult> results) {
        Optional<UpgradePlan> upgrade = way.upgrade();
        UpgradeExecution begun = upgrade.isPresent() ? coordinator.start(upgrade.get()) : start(way.migration());
        UpgradeResult result = begun.await(atMost);
        results.add(result);
        if (result.outcome() == Outcome.ROLLED) {
            UpgradeExecution ending = upgrade.isPresent()
                    ? coordinator.finalizeUpgrade(upgrade.get())
                    : finalizeMigration(way.migration());
            result = ending.await(atMost);
            results.add(result);
        }
        return result.outcome() == Outcome.FINISHED;
    }

    private UpgradeExecution begin(MigrationPlan plan, Mode mode) {
        QuorumClient quorum = new QuorumClient(controllers, CALL);
        UpgradeExecution run =
                begin(coordinator, plan, mode, new MigrationAccess(observer::signs, quorum::quorum, zooKeeper));
        run.completion().whenComplete((result, failure) -> quorum.close());
        return run;
    }

    /** Also for tests without a cluster. */
    static UpgradeExecution begin(
            RollingUpgradeCoordinator coordinator, MigrationPlan plan, Mode mode, MigrationAccess access) {
        MigrationRolls rolls = new MigrationRolls(plan);
        UpgradePlan frame = rolls.frame(Era.ZOOKEEPER, rolls.brokers(Roll.Purpose.MIGRATION_MODE));
        return coordinator.launch(frame, context -> {
            new MigrationOpening(plan, context.journal()).open(mode);
            return verifier -> new MigrationRun(plan, access, context, verifier).run(mode);
        });
    }
}
