// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.cluster.Observed;
import io.quorate.error.RefusedException;
import io.quorate.error.StillRunningException;
import io.quorate.internal.context.FeatureContext;
import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.migration.MigrationAccess;
import io.quorate.upgrade.internal.migration.MigrationJournal;
import io.quorate.upgrade.internal.migration.MigrationRolls;
import io.quorate.upgrade.internal.migration.MigrationRun;
import io.quorate.upgrade.internal.migration.observe.MigrationObserver;
import io.quorate.upgrade.internal.migration.observe.QuorumClient;
import io.quorate.upgrade.internal.phase.UpgradeRun;
import io.quorate.upgrade.internal.roll.BaselineVerifier;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.internal.secret.Secrets;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.MigrationSurvey;
import io.quorate.upgrade.migration.plan.WayToKafka4;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Migrates a running cluster from ZooKeeper to KRaft (KIP-866). The migration uses the safety checks and the journal of a
 * {@link RollingUpgradeCoordinator}. The journal records the progress. Only one process can own the journal, so two processes cannot run
 * the migration at the same time.
 *
 * <ol>
 *   <li>{@link #plan} observes the cluster, and changes nothing.
 *   <li>{@link #start} starts the controllers, and restarts each broker twice. The KRaft controller is then active and still writes all
 *       metadata to ZooKeeper, so the migration can still be rolled back.
 *   <li>{@link #finalizeMigration} stops using ZooKeeper, and cannot be rolled back.
 * <li>{@link #rollBack} returns to ZooKeeper from any phase before finalization.
 * </ol>
 *
 * <p>{@link #upgradeAndFinalize} runs the first three steps, and the upgrades before and after the migration, in one call.
 *
 * <p>The migration decides what to do next based on the state that the nodes report. You can therefore continue a migration that was
 * started with another tool. After a crash, repeat the same call to resume the migration. If ZooKeeper or the controllers belong to another
 * cluster, the run ends as {@link Outcome#BLOCKED} before it changes anything. Thread-safe.
 *
 * <p>A controller that has lost SCRAM users erases them from ZooKeeper when it becomes active. So until the finalization, the plan gives
 * the controllers {@code metadata.log.max.snapshot.interval.ms=60000}, unless the request has a {@code controllerSetting} for that key.
 */
public final class ZooKeeperMigration {
    private final Duration callTimeout;
    private final RollingUpgradeCoordinator coordinator;
    private final MigrationObserver observer;
    private final Supplier<Admin> controllers;
    private final ZooKeeperNodes zooKeeper;

    /**
     * For {@code Upgrades.migration}, which users call instead.
     *
     * @param context the settings of the connection, whose timeout also applies to the controllers
     * @param coordinator runs the migration. Its {@code BrokerLifecycle} must also be able to manage the new controllers
     * @param observer observes the cluster, using the same {@code BrokerLifecycle} as the coordinator
     * @param controllers creates a client with {@code bootstrap.controllers}; the migration closes each client that it creates
     * @param zooKeeper how to reach ZooKeeper
     */
    public ZooKeeperMigration(
            FeatureContext context,
            RollingUpgradeCoordinator coordinator,
            MigrationObserver observer,
            Supplier<Admin> controllers,
            ZooKeeperNodes zooKeeper) {
        this.callTimeout = context.callTimeout();
        this.coordinator = Objects.requireNonNull(coordinator, "coordinator");
        this.observer = Objects.requireNonNull(observer, "observer");
        this.controllers = Objects.requireNonNull(controllers, "controllers");
        this.zooKeeper = Objects.requireNonNull(zooKeeper, "zooKeeper");
    }

    /**
     * Observes the cluster, and plans the migration that you requested from {@code Upgrades.migration}. Changes nothing.
     *
     * <p>The check {@code ANONYMOUS_ACCESS} fails if a broker listener needs no login, and the controllers would give {@code
     * User:ANONYMOUS} more than the brokers do, or might because the brokers' {@code super.users} cannot be read. If clients must log in,
     * it also blocks the plan until the request declares the controllers' listener, and no override replaces that. It blocks no plan once
     * the controllers run.
     *
     * <p>If the brokers accept SCRAM, the plan gives the controllers {@code metadata.log.max.snapshot.interval.ms=60000} until the
     * finalization, unless the request has its own value. From a minute after the copy of the metadata, the deletion of a user then
     * cannot make a controller lose the other users. The brokers are not protected.
     *
     * <p>Clients must log in if all listeners that a broker advertises under some host name require SASL or a certificate. An inter-broker
     * or control plane listener without a login does not count. Controllers on loopback need no declared listener, and neither does the
     * resume or rollback of a migration that has begun. If the brokers' {@code super.users} cannot be read, override the check only if
     * every broker's file lists {@code User:ANONYMOUS}.
     *
     * @return the plan; if it cannot be started, {@link MigrationPlan#describe()} says why
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public MigrationPlan plan() {
        return MigrationPlan.of(observer.observe(), observer.request());
    }

    /**
     * Starts or resumes the part of the migration that can be rolled back. This part ends when every broker is in KRaft mode. At that
     * point, the controllers still write all metadata to ZooKeeper. The run checks the nodes' releases and settings again, and configures
     * the controllers from the brokers' current settings.
     *
     * <p>A plan that continues an unfinished run may fail its checks, unless it changes the run's settings. It must then pass the checks of
     * settings and {@code ANONYMOUS_ACCESS}, the latter even if the controllers already run. It need not declare a PLAINTEXT listener
     * that a controller's file or a migrating broker already has.
     *
     * <p>With {@code awaitApproval()}, the run also waits for an approval before the restart that starts the copy of the metadata.
     *
     * <p>Once the quorum is in charge, a broker that fails is not reverted to ZooKeeper mode, because it could not rejoin in that mode. Fix
     * the broker and call this method again, or roll back.
     *
     * @param plan the plan to run. After a crash, pass the same plan or a new plan
     * @return the run, which continues in a background thread
     * @throws RefusedException if the plan failed its preflight checks, or another run is unfinished; nothing was changed
     * @throws io.quorate.upgrade.journal.JournalOwnershipException if another coordinator owns the journal
     */
    public UpgradeExecution start(MigrationPlan plan) {
        return begin(plan, Mode.ROLL);
    }

    /**
     * Starts or resumes the part of the migration that cannot be rolled back: the controllers restart without ZooKeeper. Before each
     * controller restarts, every broker must report KRaft mode.
     *
     * <p>A finalization that could not write the first controller's file leaves the rollback open, if every controller's file is read
     * back unchanged. A write whose reply was lost counts as a change.
     *
     * <p>The finalization removes the short snapshot interval that protects SCRAM users, and restores any other value that you wrote into
     * a controller's file. If the lifecycle cannot read that file, the key is removed.
     *
     * <p>The rollback also stays open if the finalization reverts the first controller.
     *
     * @param plan the plan that was started, or a new one
     * @return the run, which continues in a background thread
     * @throws RefusedException if another run is unfinished; nothing was changed
     * @throws io.quorate.upgrade.journal.JournalOwnershipException if another coordinator owns the journal
     */
    public UpgradeExecution finalizeMigration(MigrationPlan plan) {
        return begin(plan, Mode.FINALIZE);
    }

    /**
     * Starts or resumes the rollback to ZooKeeper. The rollback covers the brokers that are in the cluster now, even if they differ from
     * those in the plan. If the KRaft quorum is down, its controllers are started first. At the end, the rollback removes the KRaft
     * controllers, so a later migration begins from scratch. If you request an abort or a pause while control passes from the KRaft
     * controllers to a broker, the request is deferred until that handover is complete.
     *
     * <p>Kafka can lose changes that it should write to ZooKeeper. The rollback therefore restarts the active controller, which writes all
     * metadata again, and compares the topics. If ZooKeeper still differs, the run ends as {@link Outcome#BLOCKED} and names the repair.
     *
     * <p>The comparison covers topic ids, partitions, and the retention and cleanup configs of topics and the cluster. The run warns of
     * what it cannot compare, for example while the controllers are down or if ACLs hide znodes. Without the controllers, a topic or
     * partition that ZooKeeper lacks blocks the rollback until you start them, or override {@code DATA_LOSS} with a new reason.
     *
     * <p>The brokers' files are restored as they were before the migration. Later edits of topic defaults such as the retention, of log
     * dirs, of thread counts and of a few limits are kept, unless the file comes from a template. A key in the request's broker settings
     * gets its old value back. If that would delete records, the rollback is blocked until you set the longer retention on the topics, or
     * override {@code DATA_LOSS}. If the migration was started without Quorate, the original settings are derived from the controllers
     * and the request, with a warning.
     *
     * <p>Until the controllers are stopped, you can still call {@link #start} or {@link #finalizeMigration} instead. Before a broker
     * takes over, the rollback deletes {@code /migration} in ZooKeeper, so controllers that start again cannot take the cluster back.
     * When it starts a quorum that is down, it skips a controller without a metadata log. It also skips one whose file lacks {@code
     * zookeeper.metadata.migration.enable}, because that controller would finalize the migration.
     *
     * <p>After each restart of the active controller, the rollback compares the brokers' SCRAM users with ZooKeeper. It only warns if it
     * cannot list the users or read {@code /config/users}. If the restarted controller does not rejoin, no other is restarted, because
     * that one may fail in the same way.
     *
     * <p>In dual write, the version of a partition's state znode can fall behind KRaft's partition epoch. The rollback rewrites those
     * znodes, and keeps leaders and ISRs. Abandoning the run does not skip this step: the next rollback repeats it, unless every broker
     * is back in ZooKeeper mode.
     *
     * <p>If no broker runs, the rollback first compares the retention of the cluster and of the plan's topics with ZooKeeper, and is
     * blocked if they differ. The brokers may miss any other dropped change until the sync that follows. Without the controllers, Kafka
     * does not reveal changes other than topics and partitions that had not reached ZooKeeper. No broker has applied those in phase 3.
     *
     * <p>The rollback aligns the partition epochs in ZooKeeper with those of KRaft, and tests the result on the temporary topic
     * {@code quorate-roll-call}. Meanwhile ISRs cannot change, and some consumers may stall. If this step ends as {@code BLOCKED}, call
     * this method again.
     *
     * @param plan the plan that was started, or a new one
     * @return the run, which continues in a background thread
     * @throws RefusedException if the migration is finalized, or another run is unfinished; nothing was changed
     * @throws io.quorate.upgrade.journal.JournalOwnershipException if another coordinator owns the journal
     */
    public UpgradeExecution rollBack(MigrationPlan plan) {
        return begin(plan, Mode.ROLL_BACK);
    }

    /**
     * Resumes the unfinished run in the journal, whether it was begun by {@link #start}, {@link #finalizeMigration} or {@link #rollBack}.
     * The run uses a new plan from {@link #plan}. This method never begins a new finalization.
     *
     * @return the resumed run, which keeps its id; empty if there is no run to resume
     * @throws RefusedException if the unfinished run does not belong to this migration, or if the request changes the settings of an
     *     unfinished {@link #start}, and they fail the checks described there
     * @throws io.quorate.upgrade.journal.JournalOwnershipException if the process that owns the run is still alive
     */
    public Optional<UpgradeExecution> resume() {
        return coordinator
                .launcher()
                .resumableRun()
                .filter(run -> run.mode().isPresent())
                .map(run -> begin(plan(), run.mode().orElse(Mode.ROLL), Optional.of(run.runId())));
    }

    /**
     * Upgrades a ZooKeeper-based cluster to Kafka 4 in three parts: an upgrade to 3.9.2, the migration to KRaft, and an upgrade to the
     * target. Each part is finalized, and cannot be rolled back afterwards. This call blocks. After a crash at any point, repeat the call
     * to continue.
     *
     * <pre>{@code
     * migration.upgradeAndFinalize(KafkaVersion.of("4.4.0"), way -> true, Duration.ofHours(6))
     *         .forEach(UpgradeResult::requireSuccess);
     * }</pre>
     *
     * @param target the release to upgrade to
     * @param proceed called with the plan of each part, before the part starts or resumes. If the predicate returns {@code false}, this
     *     method returns without running the part. An interrupted run may have left a node down, so a predicate that requires a healthy
     *     cluster can keep the part from resuming
     * @param timeout how long each run may take. Each part has two runs: one that restarts the nodes, and one that finalizes the part
     * @return how each run ended, in order. The last outcome is normally {@link Outcome#FINISHED}. If a run does not succeed, for example
     *     because it is blocked, no further run starts. The list is empty if an earlier call has already completed all three parts
     * @throws IllegalArgumentException if the target is older than Kafka 4.0
     * @throws RefusedException if the next part cannot start; that part changed nothing
     * @throws io.quorate.upgrade.journal.JournalOwnershipException if another coordinator owns the journal
     * @throws StillRunningException if a run exceeds the timeout; the run continues
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted; any run in progress continues
     */
    public List<UpgradeResult> upgradeAndFinalize(
            KafkaVersion target, Predicate<WayToKafka4> proceed, Duration timeout) {
        return new UpgradeToKafka4(coordinator, observer::planTo, this::begin).run(target, proceed, timeout);
    }

    private UpgradeExecution begin(MigrationPlan plan, Mode mode) {
        return begin(plan, mode, Optional.empty());
    }

    private UpgradeExecution begin(MigrationPlan plan, Mode mode, Optional<String> resumed) {
        if (!plan.request().voters().equals(observer.request().voters())) {
            // Another cluster has other controllers too, and then the cluster is the cause to name.
            coordinator.launcher().requireClusterAndHostsOf(asUpgradePlan(plan));
            throw RunRefusals.of(
                    MigrationOpening.describe(mode),
                    Problem.Kind.INVALID,
                    List.of("The plan is for controllers " + plan.request().voters() + ", but the observer is for "
                            + observer.request().voters() + ". Use the same request for both."));
        }
        QuorumClient quorum = new QuorumClient(controllers, callTimeout);
        MigrationAccess.Details details = new MigrationAccess.Details() {
            @Override
            public Optional<MigrationSurvey> survey() {
                return Optional.of(observer.observe());
            }

            @Override
            public Optional<String> quorumMismatch() {
                return quorum.findClusterMismatch(plan.clusterId());
            }

            @Override
            public Observed<Map<String, String>> controllerConfig(int nodeId) {
                return quorum.controllerConfig(nodeId);
            }

            @Override
            public Observed<Map<ConfigResource, Map<String, String>>> dynamicConfigs(Set<ConfigResource> resources) {
                return quorum.dynamicConfigs(resources);
            }
        };
        MigrationAccess access =
                new MigrationAccess(observer::signs, () -> quorum.quorum(plan.clusterId()), zooKeeper, details);
        UpgradeExecution run = begin(coordinator, plan, mode, access, resumed);
        run.completion().whenComplete((result, failure) -> quorum.close());
        return run;
    }

    /** Also for tests without a cluster. */
    static UpgradeExecution begin(
            RollingUpgradeCoordinator coordinator, MigrationPlan plan, Mode mode, MigrationAccess access) {
        return begin(coordinator, plan, mode, access, Optional.empty());
    }

    /** {@code resumed} is the id of the run that {@link #resume} continues. */
    static UpgradeExecution begin(
            RollingUpgradeCoordinator coordinator,
            MigrationPlan plan,
            Mode mode,
            MigrationAccess access,
            Optional<String> resumed) {
        return coordinator.launcher().launch(asUpgradePlan(plan), secretsOf(plan), context -> {
            RunLauncher.requireUnfinished(context.journal(), resumed);
            new MigrationOpening(plan, context.journal())
                    .open(mode, resumed.isPresent(), context.lifecycle(), access.signs());
            if (new MigrationJournal(context.journal()).isInFailback()) {
                context.signals().deferAbortAndPause();
            }
            return new UpgradeRun.Work() {
                @Override
                public Outcome run(BaselineVerifier verifier) {
                    return new MigrationRun(plan, access, context, verifier).run(mode);
                }

                @Override
                public void regainClusterAccess(BaselineVerifier verifier) {
                    if (mode != RunJournal.Mode.FINALIZE) {
                        new MigrationRun(plan, access, context, verifier).makeClusterReadable(mode);
                    }
                }
            };
        });
    }

    private static UpgradePlan asUpgradePlan(MigrationPlan plan) {
        MigrationRolls rolls = new MigrationRolls(plan, plan.brokerIds());
        return rolls.asUpgradePlan(Era.ZOOKEEPER, rolls.brokerRoll(Roll.Purpose.MIGRATION_MODE));
    }

    /** The keys get the prefix of their role, because brokers and controllers may have different values for the same key. */
    private static Secrets secretsOf(MigrationPlan plan) {
        Map<String, String> settings = new TreeMap<>();
        plan.request().brokerSettings().forEach((key, value) -> settings.put("broker/" + key, value));
        plan.request().controllerSettings().forEach((key, value) -> settings.put("controller/" + key, value));
        return new Secrets(settings);
    }
}
