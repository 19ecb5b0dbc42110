// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.Quorate;
import io.quorate.error.RefusedException;
import io.quorate.internal.context.FeatureContext;
import io.quorate.internal.unit.Durations;
import io.quorate.time.Time;
import io.quorate.upgrade.internal.phase.UpgradeRun;
import io.quorate.upgrade.internal.run.AdminGateway;
import io.quorate.upgrade.internal.run.Canary;
import io.quorate.upgrade.internal.run.ClusterGateway;
import io.quorate.upgrade.internal.run.KafkaCanary;
import io.quorate.upgrade.internal.run.ParallelRunner;
import io.quorate.upgrade.internal.run.PollSettings;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.internal.run.RunSettings;
import io.quorate.upgrade.journal.UpgradeJournal;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.progress.UpgradeListener;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Coordinates a run, which executes the plan of a rolling upgrade or restart. {@link io.quorate.upgrade.Upgrades} is the simpler entry
 * point; this class exposes all options.
 *
 * <pre>{@code
 * RollingUpgradeCoordinator coordinator = RollingUpgradeCoordinator.builder(quorate, nodes, journal)
 *         .listener(event -> System.out.println(event.describe()))
 *         .build();
 * coordinator.start(plan).await(Duration.ofHours(2)).requireSuccess();
 * }</pre>
 *
 * <ol>
 *   <li>{@link #start} restarts the nodes, one wave at a time. A wave is a group of nodes that restart together. Before a node is stopped,
 *       several consecutive polls of the cluster must show that stopping it is safe. The previous node must also have rejoined every ISR.
 *       The restarts can be rolled back.
 *   <li>{@link #finalizeUpgrade} is a separate call, because it may be irreversible.
 *   <li>{@link #rollBack} restores the previous release and settings, as long as that is possible.
 * </ol>
 *
 * <p>The coordinator records every step in a durable log, the {@link UpgradeJournal}, before it takes the step. After a crash, the same
 * call with the same plan and journal resumes the run. While one coordinator owns a cluster's journal, a second coordinator is refused. If
 * the first loses ownership (for example, its file lock) and the second takes over, the first can no longer change any node.
 *
 * <p>Thread-safe. The caller owns {@code Admin}, which must be able to reach the cluster while any one node is down.
 */
public final class RollingUpgradeCoordinator {
    private final RunLauncher launcher;

    private RollingUpgradeCoordinator(RunLauncher launcher) {
        this.launcher = launcher;
    }

    /**
     * Returns a builder with the client and the settings of a {@link Quorate}.
     *
     * @param quorate the instance that provides the client and the settings
     * @param lifecycle stops, updates and starts the nodes
     * @param journal records progress, so that a run can resume after a crash; it must not be stored in this cluster
     * @return the builder
     */
    public static Builder builder(Quorate quorate, BrokerLifecycle lifecycle, UpgradeJournal journal) {
        Builder builder = new Builder(lifecycle, journal, settings -> {
            var context =
                    new FeatureContext(quorate.admin(), settings.callTimeout, quorate.time(), settings.assumeVisible);
            return plan -> new AdminGateway(context, quorate, lifecycle, plan);
        });
        builder.callTimeout(quorate.callTimeout()).time(quorate.time());
        return quorate.assumesAllTopicsVisible() ? builder.assumeAllTopicsVisible() : builder;
    }

    /** For tests without a cluster. */
    static Builder builder(ClusterGateway gateway, BrokerLifecycle lifecycle, UpgradeJournal journal) {
        return new Builder(lifecycle, journal, settings -> plan -> gateway);
    }

    /**
     * Starts or resumes the restarts, which can be rolled back. If the plan has nothing to finalize, the run is finished after the
     * restarts.
     *
     * <p>A node has rejoined when the other nodes and the run's {@code Admin} can use it. That does not test listeners that neither uses,
     * or the {@code advertised.listeners} of a single node, so check those with a new client. While the brokers' SCRAM or PLAIN password is
     * replaced, followers cannot log in until their own restart, so replication is verified only for the last broker.
     *
     * <p>Each broker's settings are read back after its restart. Of a password or a plugin's key, the run sees only that it is set. Of a
     * dedicated controller, or without {@code DESCRIBE_CONFIGS} on the cluster, it checks only the release.
     *
     * <p>Except under {@code SafetyLevel.NONE}, every other online broker must answer right before a stop, because Kafka lists a dead
     * broker until its session expires. If a stop still leaves a partition or the quorum without a leader, the node is started again
     * unchanged and the run ends. That check after the stop is not made on Kubernetes.
     *
     * @param plan the plan to run. After a crash, pass the same plan or a new plan for the same request
     * @return the run, which continues in a background thread
     * @throws RefusedException if the plan failed its preflight checks, or another run is unfinished; nothing was changed
     * @throws io.quorate.upgrade.journal.JournalOwnershipException if another coordinator owns the journal
     */
    public UpgradeExecution start(UpgradePlan plan) {
        return begin(plan, Mode.ROLL);
    }

    /**
     * Starts or resumes the finalization, which may be irreversible. It first verifies that every node runs the target release. With KRaft
     * it then raises the feature levels one by one. With ZooKeeper it removes {@code inter.broker.protocol.version} from each broker's
     * configuration and restarts the broker.
     *
     * @param plan the plan that was started
     * @return the run, which continues in a background thread
     * @throws RefusedException if there is nothing to finalize or the restarts are not finished; nothing was changed
     * @throws io.quorate.upgrade.journal.JournalOwnershipException if another coordinator owns the journal
     */
    public UpgradeExecution finalizeUpgrade(UpgradePlan plan) {
        return begin(plan, Mode.FINALIZE);
    }

    /**
     * Starts or resumes the rollback to the previous release and settings.
     *
     * @param plan the plan to roll back
     * @return the run, which continues in a background thread
     * @throws RefusedException if no rollback is possible; nothing was changed
     * @throws io.quorate.upgrade.journal.JournalOwnershipException if another coordinator owns the journal
     */
    public UpgradeExecution rollBack(UpgradePlan plan) {
        return begin(plan, Mode.ROLL_BACK);
    }

    /**
     * Resumes the restarts, finalization or rollback that the journal records as unfinished; see
     * {@link io.quorate.upgrade.Upgrades#resume(Map)}.
     *
     * @param secrets the secret values that the plan's config changes need; the journal does not store them
     * @return the run; empty if the journal has no unfinished run
     */
    public Optional<UpgradeExecution> resume(Map<String, String> secrets) {
        return launcher.resumableRun()
                .map(run -> begin(
                        RunOpening.savedPlan(run, secrets), run.mode().orElse(Mode.ROLL), Optional.of(run.runId())));
    }

    /**
     * {@return the status of the cluster's latest run; empty if the journal has no run} This method also works while another process is
     * executing that run. Changes nothing.
     *
     * @throws io.quorate.observe.ClusterObservationException if no broker responds, so that the cluster id is unknown
     */
    public Optional<UpgradeStatus> status() {
        return launcher.status();
    }

    /**
     * Abandons the unfinished run, so that another plan can be started. The journal's {@linkplain io.quorate.upgrade.lifecycle.Fence
     * fencing token}, which locks out earlier coordinators, is not reset. No node is changed or started.
     *
     * @param reason the reason to record in the journal
     * @return the abandoned run, which names the nodes that may be down; empty if there was no unfinished run
     * @throws io.quorate.upgrade.journal.JournalOwnershipException if a coordinator is still executing the run; abort the run first
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     */
    @CanIgnoreReturnValue
    public Optional<UpgradeStatus> abandon(String reason) {
        return launcher.abandon(reason);
    }

    private UpgradeExecution begin(UpgradePlan plan, Mode mode) {
        return begin(plan, mode, Optional.empty());
    }

    private UpgradeExecution begin(UpgradePlan plan, Mode mode, Optional<String> resumed) {
        return launcher.launch(
                plan,
                run -> RunRecognition.withNodesOfRun(plan, mode, run, launcher.lifecycle()),
                context -> new RunOpening(context).outcomeIfAlreadyComplete(mode),
                context -> {
                    RunLauncher.requireUnfinished(context.journal(), resumed);
                    new RunOpening(context).open(mode);
                    return verifier -> UpgradeRun.runPhases(context, mode, verifier);
                });
    }

    RunLauncher launcher() {
        return launcher;
    }

    /** Builds a {@link RollingUpgradeCoordinator}. Not thread-safe. */
    @CanIgnoreReturnValue
    public static final class Builder {
        private final BrokerLifecycle lifecycle;
        private final UpgradeJournal journal;
        private final Function<Builder, Function<Optional<UpgradePlan>, ClusterGateway>> gateways;
        private Duration stopTimeout = Duration.ofMinutes(5);
        private Duration nodeTimeout = Duration.ofMinutes(10);
        private Duration gateTimeout = Duration.ofMinutes(30);
        private Duration leadersTimeout = Duration.ofMinutes(1);
        private Duration callTimeout = FeatureContext.DEFAULT_CALL_TIMEOUT;
        private boolean assumeVisible;
        private PollSettings polling = PollSettings.DEFAULT;
        private Duration coolDown = Duration.ZERO;
        private Optional<Duration> canarySoak = Optional.empty();
        private boolean needsApproval;
        private Duration snapshotWait = Duration.ofHours(3);
        private Duration fixedSnapshotWait = Duration.ZERO;
        private Supplier<Canary> canary = () -> Canary.NONE;
        private UpgradeListener listener = event -> {};
        private Time time = Time.system();
        private RunSettings.TaskRunner runner = new ParallelRunner();

        private Builder(
                BrokerLifecycle lifecycle,
                UpgradeJournal journal,
                Function<Builder, Function<Optional<UpgradePlan>, ClusterGateway>> gateways) {
            this.lifecycle = Objects.requireNonNull(lifecycle, "lifecycle");
            this.journal = Objects.requireNonNull(journal, "journal");
            this.gateways = gateways;
        }

        /**
         * Sets how long a controlled shutdown may take. The default is 5 min. If the shutdown takes longer, the run reports a warning and
         * keeps waiting for up to {@link #nodeTimeout}. The run never kills the node.
         *
         * @param value a positive duration
         * @return this builder
         */
        public Builder stopTimeout(Duration value) {
            this.stopTimeout = Durations.requirePositive("stopTimeout", value);
            return this;
        }

        /**
         * Sets how long a restarted node may go without progress in its log recovery or catch-up. The default is 10 min. When the timeout
         * expires, the run ends as {@code BLOCKED}, and the node normally keeps its new release and settings. The exception is a node for
         * which you requested a config change, because that change may be the cause. If that node can be stopped safely, the run tries to
         * restore the node's previous release and settings before ending.
         *
         * <p>Time during which the cluster's state cannot be read is counted separately, against a limit of the same length. If that limit
         * is reached, the run also ends as {@code BLOCKED}, but restores the node only if it is the
         * cluster's only one and its host reports it as running.
         *
         * @param value a positive duration
         * @return this builder
         */
        public Builder nodeTimeout(Duration value) {
            this.nodeTimeout = Durations.requirePositive("nodeTimeout", value);
            return this;
        }

        /**
         * Sets how long to wait for the cluster to reach a state in which the next node can be stopped safely. The default is 30 min. After
         * that, the run ends as {@code BLOCKED}.
         *
         * @param value a positive duration
         * @return this builder
         */
        public Builder gateTimeout(Duration value) {
            this.gateTimeout = Durations.requirePositive("gateTimeout", value);
            return this;
        }

        /**
         * Sets how long to wait for a node to regain leadership of its preferred partitions. The default is 1 min. After that, the run
         * continues with a warning.
         *
         * @param value a positive duration
         * @return this builder
         */
        public Builder leadersTimeout(Duration value) {
            this.leadersTimeout = Durations.requirePositive("leadersTimeout", value);
            return this;
        }

        /**
         * Sets the timeout of each call to Kafka. The default is that of the {@link Quorate}.
         *
         * @param value a positive duration
         * @return this builder
         */
        public Builder callTimeout(Duration value) {
            this.callTimeout = Durations.requirePositive("callTimeout", value);
            return this;
        }

        /**
         * Sets how often to poll the cluster, and how many consecutive polls must agree that a node is safe to stop or has rejoined the
         * cluster. By default, three polls must agree, and the interval varies: it is 0.1 s on a healthy cluster, and up to 2 s during a
         * long wait or after a problem. An interval that you set is fixed.
         *
         * @param interval the time between polls; must be positive
         * @param agreeing the number of consecutive polls that must agree; must be at least 1
         * @return this builder
         * @throws IllegalArgumentException if {@code agreeing} is less than 1
         */
        public Builder polling(Duration interval, int agreeing) {
            if (agreeing < 1) {
                throw new IllegalArgumentException("The number of polls must be at least 1, found " + agreeing);
            }
            this.polling = new PollSettings(Durations.requirePositive("interval", interval), interval, agreeing);
            return this;
        }

        /**
         * Sets how long to pause after each node is restarted, for example to let its caches fill. By default, the run does not pause.
         *
         * @param value zero or a positive duration
         * @return this builder
         */
        public Builder coolDown(Duration value) {
            this.coolDown = Durations.requireNotNegative("coolDown", value);
            return this;
        }

        /**
         * Sets a fixed time for which the first restarted node of each role (controller, broker or combined) runs before the others are
         * restarted. By default, the wait depends on the change:
         *
         * <ul>
         *   <li>A plain restart or a patch upgrade: no wait.
         *   <li>Any other version change: until records are written to the restarted node, but at most 1 min. There is no wait if the
         *       node's partitions received no writes during its restart.
         *   <li>A change of the inter-broker protocol or the message format, or a migration between ZooKeeper and KRaft: always 1 min.
         * </ul>
         *
         * <p>If replication is secured or there is an authorizer, and nothing is written through the first broker, the run also waits 1.5 times
         * {@code replica.lag.time.max.ms} to see that followers stay in its ISRs. A soak of zero turns that off.
         *
         * @param value zero or a positive duration
         * @return this builder
         */
        public Builder canarySoak(Duration value) {
            this.canarySoak = Optional.of(Durations.requireNotNegative("canarySoak", value));
            return this;
        }

        /**
         * Makes the run wait for {@link UpgradeExecution#approve()} after it has restarted the first node of each role. By default, the run
         * continues automatically. A resumed run keeps waiting for approvals, even without this setting. A rollback needs none.
         *
         * @return this builder
         */
        public Builder awaitApproval() {
            this.needsApproval = true;
            return this;
        }

        /**
         * Makes the run produce test records with {@code acks=all}, and consume them, before the first restart and after each wave. The run
         * creates the topic if necessary, with one partition per broker, and does not delete it. By default, the run writes no test
         * records. A rollback that finds the topic failing goes on, and requires only that it works at the end.
         *
         * @param topic a topic that no other client writes to
         * @param clientConfig the connection settings of the producer and the consumer
         * @return this builder
         */
        public Builder canary(String topic, Map<String, ?> clientConfig) {
            Map<String, Object> copy = Map.copyOf(clientConfig);
            this.canary = () -> new KafkaCanary(topic, copy);
            return this;
        }

        /**
         * Sets how long a rollback waits for new metadata snapshots. The default is 3 h. After a rollback has lowered a feature level, each
         * node needs a new snapshot before it can run the previous release. The rollback watches for the snapshots with
         * {@link BrokerLifecycle#latestMetadataSnapshot}. If your lifecycle does not support that method, set {@link #fixedSnapshotWait}.
         *
         * @param value a positive duration
         * @return this builder
         */
        public Builder snapshotWait(Duration value) {
            this.snapshotWait = Durations.requirePositive("snapshotWait", value);
            return this;
        }

        /**
         * Sets a fixed time to wait for new metadata snapshots after a rollback has lowered a feature level. This wait is needed only if
         * {@link BrokerLifecycle#latestMetadataSnapshot} is unavailable for a node, for example because your lifecycle does not implement
         * that method. If the wait is needed and you have not set it, the rollback ends as {@code BLOCKED}.
         *
         * @param value the time to wait, which must be longer than {@code metadata.log.max.snapshot.interval.ms}
         * @return this builder
         */
        public Builder fixedSnapshotWait(Duration value) {
            this.fixedSnapshotWait = Durations.requirePositive("fixedSnapshotWait", value);
            return this;
        }

        /**
         * Sets the listener that receives the run's events. By default, there is no listener.
         *
         * @param value the listener
         * @return this builder
         */
        public Builder listener(UpgradeListener value) {
            this.listener = Objects.requireNonNull(value, "listener");
            return this;
        }

        /**
         * Sets the clock. The default is that of the {@link Quorate}.
         *
         * @param clock the clock
         * @return this builder
         */
        public Builder time(Time clock) {
            this.time = Objects.requireNonNull(clock, "clock");
            return this;
        }

        /**
         * Assumes that the principal is authorized to describe every topic. The assumption applies only if Quorate cannot verify the
         * authorization. A run is still refused if topics are known to be hidden from the principal.
         *
         * @return this builder
         */
        public Builder assumeAllTopicsVisible() {
            this.assumeVisible = true;
            return this;
        }

        Builder runner(RunSettings.TaskRunner value) {
            this.runner = value;
            return this;
        }

        /** {@return the coordinator} */
        public RollingUpgradeCoordinator build() {
            RunSettings settings = new RunSettings(
                    stopTimeout,
                    nodeTimeout,
                    gateTimeout,
                    leadersTimeout,
                    polling,
                    coolDown,
                    canarySoak,
                    needsApproval,
                    snapshotWait,
                    fixedSnapshotWait,
                    runner);
            return new RollingUpgradeCoordinator(
                    new RunLauncher(gateways.apply(this), lifecycle, journal, settings, canary, listener, time));
        }
    }
}
