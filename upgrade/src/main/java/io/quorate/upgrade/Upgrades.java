// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.Quorate;
import io.quorate.internal.context.FeatureContext;
import io.quorate.internal.facade.FeatureContexts;
import io.quorate.upgrade.execute.RollingUpgradeCoordinator;
import io.quorate.upgrade.execute.UpgradeExecution;
import io.quorate.upgrade.execute.UpgradeStatus;
import io.quorate.upgrade.execute.ZooKeeperMigration;
import io.quorate.upgrade.internal.migration.observe.MigrationObserver;
import io.quorate.upgrade.internal.migration.observe.MigrationSources;
import io.quorate.upgrade.internal.run.AdminGateway;
import io.quorate.upgrade.journal.UpgradeJournal;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.migration.plan.WayToKafka4;
import io.quorate.upgrade.observe.UpgradeObserver;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.UpgradePlanBuilder;
import io.quorate.upgrade.progress.UpgradeListener;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.KafkaVersion;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.net.SocketFactory;
import org.apache.kafka.clients.admin.Admin;

/**
 * Runs rolling upgrades and rolling restarts of a cluster, without an outage.
 *
 * <pre>{@code
 * Upgrades upgrades = Upgrades.of(quorate, nodes, FileUpgradeJournal.in(Path.of("/var/lib/quorate")));
 *
 * UpgradePlan plan = upgrades.plan(KafkaVersion.of("4.4.0"));
 * System.out.println(plan.describe());                           // nothing has been changed yet
 *
 * upgrades.start(plan).await(Duration.ofHours(2)).requireSuccess();               // every node runs the new release; can be rolled back
 * upgrades.finalizeUpgrade(plan).await(Duration.ofHours(1)).requireSuccess();     // feature levels; cannot be rolled back
 * }</pre>
 *
 * <p>A <i>run</i> executes a plan and records its progress in a durable log, the {@link UpgradeJournal}. If your process dies, start your
 * program again with the same journal. The run then continues from the current state of the cluster.
 *
 * <p>A repeated call continues the plan's run if that is unfinished, which includes an upgrade that still awaits its finalization. Once
 * the run has finished, a call can begin a new one. <b>If you repeat the {@link #start} of a finished rolling restart, its nodes restart
 * again.</b> To continue a run only if it is unfinished, call {@link #resume()}.
 *
 * <p>Immutable and thread-safe: methods such as {@link #listener} return a modified copy.
 */
public final class Upgrades {
    private final Quorate quorate;
    private final BrokerLifecycle lifecycle;
    private final Supplier<RollingUpgradeCoordinator.Builder> builder;
    private final SocketFactory sockets;

    private Upgrades(
            Quorate quorate,
            BrokerLifecycle lifecycle,
            Supplier<RollingUpgradeCoordinator.Builder> builder,
            SocketFactory sockets) {
        this.sockets = sockets;
        this.quorate = quorate;
        this.lifecycle = lifecycle;
        this.builder = builder;
    }

    /**
     * Returns the entry point for a cluster.
     *
     * @param quorate the cluster. Its {@code Admin} client must be able to reach the cluster while any one node is down, and must stay open
     *     until every run has ended
     * @param lifecycle stops, updates and starts the cluster's nodes
     * @param journal records progress, so that a run can resume after a crash; it must not be stored in this cluster
     * @return an instance with default settings
     */
    public static Upgrades of(Quorate quorate, BrokerLifecycle lifecycle, UpgradeJournal journal) {
        Objects.requireNonNull(quorate, "quorate");
        Objects.requireNonNull(lifecycle, "lifecycle");
        Objects.requireNonNull(journal, "journal");
        return new Upgrades(
                quorate,
                lifecycle,
                () -> RollingUpgradeCoordinator.builder(quorate, lifecycle, journal),
                SocketFactory.getDefault());
    }

    /**
     * Reads the Kafka release of each broker, such as 4.3.x. The Kafka protocol does not reveal the patch number. Changes nothing.
     *
     * <p>If your kafka-clients release cannot send a request to one specific broker, this method connects to each broker directly. If those
     * connections need TLS, use {@link UpgradeObserver#observeBrokerVersions} with {@link UpgradeObserver.Builder#sockets}.
     *
     * @param quorate the cluster
     * @return the releases, sorted by broker id; if a release is unknown, its {@link DetectedVersion#evidence()} gives the reason
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     */
    public static Map<Integer, DetectedVersion> brokerVersions(Quorate quorate) {
        return UpgradeObserver.builder(quorate).build().observeBrokerVersions();
    }

    /**
     * Sets a listener for the events of every run.
     *
     * @param value the listener
     * @return a copy with this setting
     */
    public Upgrades listener(UpgradeListener value) {
        return with(coordinator -> coordinator.listener(value));
    }

    /**
     * Makes a run wait for {@link UpgradeExecution#approve()} after it has restarted the first node of each role (controller, broker or
     * combined). A resumed run keeps waiting for approvals, even without this setting. A rollback needs none.
     *
     * <p>When a wait begins, the {@link #listener} receives an {@link io.quorate.upgrade.progress.UpgradeEvent.Holding} whose {@code why()}
     * begins with "approval of". The listener may approve or abort the run.
     *
     * <p>A listener may take minutes to decide, or ask a person, but {@code progress()} blocks until it returns. If the listener throws,
     * the exception is logged and the run goes on waiting.
     *
     * @return a copy with this setting
     */
    public Upgrades awaitApproval() {
        return with(coordinator -> coordinator.awaitApproval());
    }

    /**
     * Sets how long to wait after restarting the first node of each role, before restarting the other nodes. The default depends on the
     * kind of change; see {@link RollingUpgradeCoordinator.Builder#canarySoak}.
     *
     * @param value zero or a positive duration
     * @return a copy with this setting
     */
    public Upgrades canarySoak(Duration value) {
        return with(coordinator -> coordinator.canarySoak(value));
    }

    /**
     * Sets how long a restarted node may go without progress while it recovers its logs or catches up with the leaders. After that, the run
     * ends as {@code BLOCKED}. The default is 10 min.
     *
     * @param value a positive duration
     * @return a copy with this setting
     */
    public Upgrades nodeTimeout(Duration value) {
        return with(coordinator -> coordinator.nodeTimeout(value));
    }

    /**
     * Sets how long to wait for the cluster to reach a state in which the next node can be stopped safely. The default is 30 min.
     *
     * @param value a positive duration
     * @return a copy with this setting
     */
    public Upgrades gateTimeout(Duration value) {
        return with(coordinator -> coordinator.gateTimeout(value));
    }

    /**
     * Sets the socket factory for controllers that have TLS listeners. Planning and migration use the factory to connect to those
     * controllers. The default is plain sockets.
     *
     * @param value a socket factory from {@link io.quorate.observe.ClientSockets#of}
     * @return a copy with this setting
     */
    public Upgrades sockets(SocketFactory value) {
        return new Upgrades(quorate, lifecycle, builder, Objects.requireNonNull(value, "sockets"));
    }

    private Upgrades with(UnaryOperator<RollingUpgradeCoordinator.Builder> setting) {
        Supplier<RollingUpgradeCoordinator.Builder> changed = () -> setting.apply(builder.get());
        var _ = changed.get(); // rejects an invalid value now
        return new Upgrades(quorate, lifecycle, changed, sockets);
    }

    /**
     * Reads the cluster and plans an upgrade to another release. Changes nothing.
     *
     * @param target the release to upgrade to
     * @return the plan; if it is not {@linkplain UpgradePlan#isExecutable executable}, {@link UpgradePlan#describe} says why
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public UpgradePlan plan(KafkaVersion target) {
        return plan(UpgradeRequest.to(target).build());
    }

    /**
     * Reads the cluster and plans an upgrade with custom settings, or a rolling restart ({@link UpgradeRequest#restart}). Changes nothing.
     *
     * <p>If the lifecycle can read the nodes' files, the plan also judges the edits that wait in them. So that no secret leaves a host, it
     * compares only topic defaults, log dirs, thread counts, the authorizer class, the switch for tiered storage,
     * {@code offsets.retention.minutes}, and the limits of request size, session timeout and transaction timeout. The file of a broker
     * that is down is judged by the run, right before its start: it stays down if it would delete records, compared with what it ran with,
     * or else with the brokers that share its partitions.
     *
     * @param request the target, config changes and safety policy
     * @return the plan; if it is not {@linkplain UpgradePlan#isExecutable executable}, {@link UpgradePlan#describe} says why
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public UpgradePlan plan(UpgradeRequest request) {
        UpgradeObserver.Builder observer =
                UpgradeObserver.builder(quorate).lifecycle(lifecycle).sockets(sockets);
        request.target().ifPresent(observer::target);
        UpgradeSurvey survey = observer.build().observe(request);
        UpgradePlan plan = UpgradePlanner.targeting(request).plan(survey);
        return UpgradePlanBuilder.copyOf(plan)
                .previousSettings(AdminGateway.previousSettings(plan, survey))
                .build();
    }

    /**
     * Starts or resumes the rolling phase, in which each node is stopped, updated and started in turn. This phase can be rolled back. If a
     * run cannot proceed safely, it ends as {@code BLOCKED}.
     *
     * <p>If a config change in the plan blocked the run, plan again with corrected values and pass the new plan to this method. The new
     * plan takes over the blocked run. It must have the same target and nodes, and must set or remove every config that the old plan
     * changes.
     *
     * <p>A stored downgrade is blocked if the older release does not support the feature levels or the
     * {@code inter.broker.protocol.version} in use. Starting the plan of a finalized ZooKeeper upgrade again does not lower the protocol.
     *
     * <p>A broker that is down is not started with a value that would delete records, even if the plan sets that value. If you start the
     * broker yourself, the next call judges the value before it stops the broker. A partition that is offline counts as having old records.
     *
     * <p>If a broker has lost its followers and has taken writes since, the run stops it only after Kafka has forgotten the partitions'
     * eligible leader replicas, or with an override of {@code DATA_LOSS}. The run cannot recognize writes from before the followers left
     * the ISRs, because Kafka does not report a write's {@code acks}.
     *
     * @param plan the plan to run
     * @return the run, which continues in a background thread
     * @throws io.quorate.error.RefusedException if the plan is not executable, or another run is unfinished; nothing was
     *     changed
     * @throws io.quorate.upgrade.journal.JournalOwnershipException if another process is upgrading this cluster
     */
    public UpgradeExecution start(UpgradePlan plan) {
        return coordinator().start(plan);
    }

    /**
     * Starts or resumes the finalization, which raises feature levels and may be irreversible. Every node must already run the new release.
     *
     * @param plan the plan that was started
     * @return the run, which continues in a background thread
     * @throws io.quorate.error.RefusedException if {@link #start} has not finished, or if the plan is a restart. It is
     *     also thrown for a plan that is not executable and was never started. In each case, nothing was changed
     * @throws io.quorate.upgrade.journal.JournalOwnershipException if another process is upgrading this cluster
     */
    public UpgradeExecution finalizeUpgrade(UpgradePlan plan) {
        return coordinator().finalizeUpgrade(plan);
    }

    /**
     * Starts or resumes the rollback to the previous release and settings, node by node.
     *
     * <p>Pass the plan that started the run, or a new one for the same request while that run is the journal's latest. After another run,
     * the rollback of a restart is refused. That of an upgrade still returns to what preceded the upgrade, but leaves its settings, with a
     * warning, if one was changed again or if only the whole saved file could restore them.
     *
     * <p>Settings that Kafka does not report, such as passwords, can be restored only if the lifecycle supports {@link
     * BrokerLifecycle#keepSettings}. After a failed login, an {@code Admin} can fail all calls for up to {@code metadata.max.age.ms}, so
     * the run may need that long to see a restored node.
     *
     * <p><b>When it is refused.</b> The older release must support the feature levels and the {@code inter.broker.protocol.version} in
     * use. If they cannot be read, the journal and the plan decide. With ZooKeeper, a finalization that could not write the first broker's
     * settings leaves the rollback open, if every broker's settings are read back with that key. A write whose reply was lost counts as a
     * change.
     *
     * <p><b>Which nodes it restarts.</b> Changed nodes that are down come first; if one is held back, the others are still started. Changed
     * nodes that run but have left the cluster come next, and need not be in sync for their own restart. The rollback includes brokers that
     * joined after the plan was made, but not such a controller: it ends as {@code BLOCKED} if the lifecycle reports another release for
     * that controller, and otherwise warns of it. It also restarts an unchanged node whose stop was not confirmed,
     * because that node may still be shutting down. If that is not safe, it restores the rest and ends as {@code BLOCKED}. It starts no
     * other unchanged node. A repeated call starts a node that has died since its restore.
     *
     * <p><b>What it keeps.</b> Only the keys that the run changed are restored. A longer retention stays if
     * the old one would delete records, and so does tiered storage if a topic uses it.
     * A warning names these values, and a node with nothing else to restore is not restarted. The whole saved file is restored if only it
     * has an old value, and the lifecycle cannot {@linkplain BrokerLifecycle#restoreKeys restore single keys}. Even then, later
     * edits of the {@linkplain #plan(UpgradeRequest) compared keys} are kept, unless the run changed the same key. A template keeps none,
     * and a lifecycle that reads no files keeps only the values that the broker already runs with.
     *
     * <p><b>When it leaves a node running,</b> and ends as {@code BLOCKED}:
     *
     * <ul>
     *   <li>A listener, a login (SASL, JAAS, client certificates, the truststore), the authorizer,
     *       {@code super.users} or {@code allow.everyone.if.no.acl.found} would be restored, and was edited since the run. A setting that
     *       cannot be compared only causes a warning. Brokers do not report the last two, so they need a lifecycle that reads the file.
     *       If listeners would be restored, an edit of another listener definition or of the inter-broker listener counts too.
     *   <li>Undoing a later edit, or a change of {@code log.cleanup.policy}, would delete records.
     *   <li>A topic uses tiered storage, which cannot be kept: the previous release lacks it, or the run also changed a secret of it, a
     *       listener or an {@code impl.prefix}.
     *   <li>A log dir that goes away holds the only complete copy of a partition, even if its disk has failed.
     * </ul>
     *
     * <p>An override of {@code NEXT_START} with a new reason accepts the first case, and one of {@code DATA_LOSS} the others. A running
     * node is also left alone while its lifecycle {@linkplain io.quorate.upgrade.lifecycle.BrokerLifecycle#rollbackObstacle reports} that
     * its edited files cannot go back to the previous release.
     *
     * <p>A node that is down, or whose change has locked the run out or broken the quorum, is restored at once, because that may be its
     * repair. It is held back only in the first case above, or if its restored file, or the values of the running brokers, show that its
     * start would delete records.
     *
     * <p>If the journal records no listeners or logins, the node script compares them itself. An edit of an access setting that neither can
     * compare is undone. A journal may also lack the old values of a template.
     *
     * <p>If the whole saved file comes back, an edit of any access setting blocks that node. If a retention comes back from the saved file
     * and the host's file cannot be read, the node gets the retention that it ran with, also in weaker synonyms such as {@code
     * log.retention.hours}.
     *
     * <p><b>When it is repeated.</b> After you have repaired a restored node's file, a key is restored again only if it has the run's value
     * again. To tell that from a value of your own, the rollback reads the changed keys from the file, except those for secrets. If it
     * cannot read a key, it restores a value that the broker reports as different, and warns of one that the node does not report.
     *
     * <p>If a request was run more than once, its rollback returns to the settings from before the first run. The revert of a node that
     * fails returns it only to what it ran with before this run stopped it.
     *
     * <p>A plan that is made again may lack nodes: before Kafka 4.0 the brokers that are down, and without a quorum the controllers. The
     * rollback takes them from the journal.
     *
     * <p><b>Without a quorum,</b> the run itself and the rollback restore any setting of a dedicated controller, and the connection and
     * security settings of a combined node. If only the release of a dedicated controller was changed, only the rollback restores it.
     * Anything else on a combined node, and a controller without persistent storage, must be restored by hand.
     *
     * <p>To roll back a run other than the latest without a quorum, name each controller with {@code controller(id)} in the request.
     *
     * @param plan the plan to roll back
     * @return the run, which continues in a background thread
     * @throws io.quorate.error.RefusedException if no rollback is possible; nothing was changed
     * @throws io.quorate.upgrade.journal.JournalOwnershipException if another process is upgrading this cluster
     */
    public UpgradeExecution rollBack(UpgradePlan plan) {
        return coordinator().rollBack(plan);
    }

    /**
     * Resumes the unfinished run in the journal. This is the same as calling {@link #resume(Map)} with no secrets.
     *
     * @return the run; empty if there is none
     */
    public Optional<UpgradeExecution> resume() {
        return resume(Map.of());
    }

    /**
     * Resumes the unfinished run in the journal, whether it was begun by {@link #start}, {@link #finalizeUpgrade} or {@link #rollBack}. The
     * run uses the plan that is stored in the journal. This method never begins a new finalization. It also resumes a run that was blocked
     * or deliberately aborted. To resume only after a crash, first check that {@link #status()} reports no {@link UpgradeStatus#outcome()}.
     * A run that began with {@link #awaitApproval()} still waits for the approvals that it has not got.
     *
     * <p>The journal does not store the values of secret configs, so you must pass them again. If one that the rolling phase needs is
     * missing, this method starts the nodes that the run left stopped, so that they are not down while you look for it, and then throws
     * {@code RefusedException}. A node stays down if its update was interrupted or has failed.
     *
     * @param secrets the values of the secret configs that the plan sets, by config key; the journal does not store them. If a config is
     *     set for only one node or role, prefix its key, as in {@code 2/ssl.key.password} or {@code broker/ssl.key.password}
     * @return the run, with the same id; empty if there is none
     * @throws io.quorate.error.RefusedException if the rolling phase needs a secret that is missing, or if the run was
     *     begun by an earlier Quorate release that did not store the plan
     * @throws io.quorate.upgrade.journal.JournalOwnershipException if the process that owns the run is still alive
     */
    public Optional<UpgradeExecution> resume(Map<String, String> secrets) {
        return coordinator().resume(secrets);
    }

    /**
     * Returns the status of the cluster's latest run, even while another process is executing that run. Changes nothing.
     *
     * @return the status; empty if the journal has no run
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     */
    public Optional<UpgradeStatus> status() {
        return coordinator().status();
    }

    /**
     * Abandons the unfinished run, so that another plan can be started. No node is changed or started. Processes that executed the run
     * earlier stay locked out, because the {@linkplain io.quorate.upgrade.lifecycle.Fence fencing token} is not reset.
     *
     * @param reason the reason to record in the journal
     * @return the abandoned run, which names the nodes that may be down; empty if there was no unfinished run
     * @throws io.quorate.upgrade.journal.JournalOwnershipException if a process is still executing the run; abort the run first
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     */
    @CanIgnoreReturnValue
    public Optional<UpgradeStatus> abandon(String reason) {
        return coordinator().abandon(reason);
    }

    /**
     * Returns an object that migrates this cluster from ZooKeeper to KRaft. The migration uses this instance's {@link BrokerLifecycle},
     * journal and settings. This method changes nothing.
     *
     * @param request the new controllers, which the {@code BrokerLifecycle} must also be able to manage
     * @param controllers creates a client with {@code bootstrap.controllers}; the migration closes each client that it creates
     * @param zooKeeper access to the brokers' ZooKeeper; it must use the same chroot as the brokers
     * @return the migration, ready to be planned
     */
    public ZooKeeperMigration migration(
            MigrationRequest request, Supplier<Admin> controllers, ZooKeeperNodes zooKeeper) {
        FeatureContext context = FeatureContexts.of(quorate);
        var sources = new MigrationSources(controllers, sockets, Optional.of(lifecycle), Optional.of(zooKeeper));
        var observer = new MigrationObserver(quorate, request, sources);
        return new ZooKeeperMigration(context, coordinator(), observer, controllers, zooKeeper);
    }

    /**
     * Reads a cluster that uses ZooKeeper, and previews its way to a KRaft-only release. Changes nothing. It reads neither the hosts nor
     * ZooKeeper, so the migration's plan is not executable; {@link #migration} makes one that is. Controllers are probed without TLS.
     *
     * @param quorate the cluster
     * @param request the new controllers and the migration settings
     * @param controllers creates a client with {@code bootstrap.controllers}; this method closes each client that it creates
     * @param target the release to upgrade to
     * @return the steps, starting from the cluster's current state
     * @throws IllegalArgumentException if the target supports ZooKeeper
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     */
    public static WayToKafka4 previewWayToKafka4(
            Quorate quorate, MigrationRequest request, Supplier<Admin> controllers, KafkaVersion target) {
        var sources = new MigrationSources(controllers, SocketFactory.getDefault(), Optional.empty(), Optional.empty());
        return new MigrationObserver(quorate, request, sources).planTo(target);
    }

    /** {@return a builder with this instance's settings, for advanced options} The resulting coordinator accepts the same plans. */
    public RollingUpgradeCoordinator.Builder coordinatorBuilder() {
        return builder.get();
    }

    private RollingUpgradeCoordinator coordinator() {
        return builder.get().build();
    }
}
