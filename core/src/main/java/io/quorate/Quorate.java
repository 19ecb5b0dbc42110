// SPDX-License-Identifier: Apache-2.0
package io.quorate;

import com.google.errorprone.annotations.CheckReturnValue;
import io.quorate.access.apply.AccessOperations;
import io.quorate.access.apply.AccessReconciler;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.execute.ClusterRestore;
import io.quorate.backup.internal.observe.ClusterExport;
import io.quorate.claim.Claims;
import io.quorate.claim.HeldClaim;
import io.quorate.cluster.ClusterState;
import io.quorate.config.Configs;
import io.quorate.election.Elections;
import io.quorate.group.ConsumerGroups;
import io.quorate.group.GroupChanges;
import io.quorate.group.transaction.OpenTransactions;
import io.quorate.group.transaction.TransactionChanges;
import io.quorate.health.ClusterHealth;
import io.quorate.health.HealthCheck;
import io.quorate.health.HealthPolicy;
import io.quorate.internal.connection.BrokerCertificates;
import io.quorate.internal.connection.Diagnoses;
import io.quorate.internal.context.FeatureContext;
import io.quorate.observe.ClusterObservationException;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.TieredStorage;
import io.quorate.policy.apply.PolicyReconciler;
import io.quorate.records.Records;
import io.quorate.time.Time;
import io.quorate.topic.apply.RecordDeletion;
import io.quorate.topic.apply.TopicDeletion;
import io.quorate.topic.apply.TopicOperations;
import io.quorate.topic.apply.TopicReconciler;
import io.quorate.topology.ClusterTopology;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;

/**
 * The entry point for working with one Kafka cluster.
 *
 * <pre>{@code
 * try (Quorate quorate = Quorate.connect("kafka-1:9092")) {
 *     System.out.println(quorate.health().describe());   // is it healthy, and if not, what to do
 *     // Topics, offsets and access rules. The name is dated, so that an empty backup replaces no good one.
 *     quorate.backup().writeTo(Path.of("cluster.json"));
 *     quorate.topics().require(policies, Mode.CREATE_MISSING, Duration.ofMinutes(1));
 * }
 * }</pre>
 *
 * <p>{@link #observe}, {@link #health}, {@link #topology} and {@link #backup} read the cluster and return what they found. {@link #topics},
 * {@link #groups} and similar methods each return the API of one feature, without sending a request. In each of these APIs, {@code plan}
 * computes the changes, {@code apply} and {@code start} make them, and {@code describe()} on any plan or result returns human-readable
 * text.
 *
 * <p>To move replicas and to upgrade brokers, give this object to {@code Reassignments.of(quorate)} from {@code
 * quorate-reassignment} and to {@code Upgrades.of(quorate, ...)} from {@code quorate-upgrade}. To monitor a cluster continuously,
 * start a {@link io.quorate.health.monitor.HealthMonitor}, which has its own client.
 *
 * <p>Thread-safe, and meant to be shared. Hundreds of threads take turns at one client, and share equal reads that have not been sent yet.
 * The wait for a turn does not count against the {@linkplain #callTimeout call timeout}. An instance from {@code connect} owns its clients,
 * so close it. With {@link #using}, the caller owns the {@code Admin} and closes it.
 */
public final class Quorate implements AutoCloseable {
    /** How long a backup may look up the timestamps of committed offsets by default. */
    private static final Duration RECORD_TIMES_TIMEOUT = Duration.ofMinutes(1);

    private final FeatureContext context;
    private final @Nullable Records records;
    private final @Nullable Map<String, ?> settings;

    private final Claims claims;
    private final ClosedCheck closedCheck;

    /** With client settings, this instance owns its {@code Admin}. */
    Quorate(FeatureContext context, @Nullable Map<String, ?> settings) {
        this.context = context;
        this.closedCheck = new ClosedCheck();
        this.records = settings == null ? null : new Records(context, settings, closedCheck::isClosed);
        this.claims = new Claims(context, settings);
        this.settings = settings == null ? null : new HashMap<>(settings);
    }

    private Quorate(Quorate original, Claims claims) {
        this.context = original.context;
        this.closedCheck = original.closedCheck;
        this.records = original.records;
        this.claims = claims;
        this.settings = original.settings;
    }

    /**
     * {@return a connection that uses no security settings; see {@link #connect(Map)}}
     * @param bootstrapServers {@code HOST:PORT}, or a comma-separated list of them
     */
    public static Quorate connect(String bootstrapServers) {
        return connector().connect(bootstrapServers);
    }

    /**
     * Creates the clients for a cluster. The cluster does not have to be running yet. If the cluster is down or a password is wrong, the
     * first call to the cluster reports the failure, with the address and the cause. If the settings do not use TLS, this method spends up
     * to half a second checking that a bootstrap server responds in Kafka's protocol, and not in TLS or HTTP. A mismatch is also reported
     * by the first call. Config providers are supported. Login modules and config providers are loaded with the context class loader of the
     * thread that calls this method, even if other threads use the connection later.
     *
     * <p>You can pass an application's client settings. Quorate ignores the settings for groups, transactions, acknowledgements,
     * serializers and interceptors. A {@code client.id} reaches the brokers unchanged, so the quotas for that client id also apply to
     * Quorate. If {@code client.id} is set, Quorate's clients register no MBeans, so that they do not displace the MBeans of the
     * application's clients with the same id.
     *
     * <p>An explicit {@code request.timeout.ms}, {@code delivery.timeout.ms}, {@code max.block.ms} or {@code fetch.max.wait.ms} is kept.
     * {@code enable.idempotence=false} is respected, because some Kafka services need it. A retry can then write a record twice.
     * {@code auto.offset.reset}, {@code isolation.level}, {@code linger.ms} and {@code fetch.min.bytes} are replaced with Quorate's own
     * values. The producer has one request in flight for each broker, so that retries keep the order. Raise {@code batch.size} to send
     * records faster.
     *
     * <p>The overloads that take a file read it as Kafka's tools do, as properties in ISO-8859-1, and so get the same password. They refuse
     * a file in UTF-16, or with a byte order mark before its first key, because Kafka loses settings there. To use a Spring Boot or Quarkus
     * configuration file, pass {@code ClientConfigFile.read(file, profiles).config(role)}.
     *
     * <p><b>Wrong addresses.</b> With TLS, every connection is guarded against a response that would exhaust the heap (KAFKA-4090). Without
     * TLS, the test of a bootstrap server costs two round trips, and doubles the wait at a proxy that is slow to open connections.
     * Advertised addresses are not tested, nor is a port that opens while another server works. In an outage of the whole cluster, Kafka's
     * client is closed and later replaced, so that it does not flood the log. A call that is under way keeps it open, because Kafka cannot
     * cancel a call. So does any call with TLS to a proxy that accepts connections and closes them.
     *
     * <p><b>Renewals.</b> If a key store or trust store is half written, a client keeps the previous one. A call that opens a new client,
     * such as those of {@link #records}, has no previous store, and fails. With kafka-clients 4.0 or newer, a password that a config
     * provider has rotated is read after the next failed login, and new {@code bootstrap.servers} are used once the client can connect to
     * no broker. A client whose OAuth token was refused is kept, because a new one would fetch its token under a lock that all Kafka
     * clients of the JVM share. Without {@code sasl.login.connect.timeout.ms} and {@code sasl.login.read.timeout.ms}, a silent token
     * endpoint blocks this method, {@link #close}, and the reconnection after an outage.
     *
     * <p><b>Another cluster at the address.</b> During a move, durability run, restart, upgrade or migration, the connection and the
     * journal stay with their cluster, also at a new address. If the address leads to another cluster, the run treats that as an outage. To
     * work on the other cluster, close the run or open another connection. Outside a run, and for your own calls on {@link #admin}, the
     * connection follows the address.
     *
     * <p><b>Rejected passwords.</b> Once every bootstrap server that is up rejects a PLAIN or SCRAM password that has worked,
     * the connection and its
     * claims test one login after 8 s, one after 28 s, and then one every 30 s. In between, a call that needs a new client fails with the
     * same error. A config provider's new password is used at once, and a monitor backs off in the same way. The first seconds still cost a
     * failed login for each open connection, and the diagnosis makes one for each bootstrap server. A restart also tests another broker at
     * each attempt, and a journal in a topic and a canary topic add logins of their own. There is no back-off while a bootstrap server is
     * down. Your own {@code Admin}, clients with OAuth, and kafka-clients before 4.0 retry about once a second.
     *
     * <p><b>Failed logins during a run.</b> A run that has logged in before waits for five minutes, or until you cancel, abort or close it.
     * It cancels no copy, and first starts a node that it has stopped. It takes its expired claims anew, unless another tool holds the
     * brokers by then. Three failures end it without the wait, because it cannot safely repeat them: a failed write to a journal in a
     * topic, a failed change of a feature level, and the loss of a claim that you passed to {@link #under}.
     *
     * <p>A restarted node that refuses the login is reverted if its change could be the cause: a release, a step of a migration, or a
     * setting of listeners, security or a plug-in. The run first tries a new login at another broker, and waits if that fails too. It
     * cannot make this test with your own {@code Admin}, with a single broker, or if its first login fails at the only bootstrap server.
     * Any other restart ends without the wait if the restarted broker refuses a new login that another accepts, as with a wrong
     * certificate. With your own {@code Admin} or a single broker, it waits.
     *
     * @param settings Kafka client settings, which must include {@code bootstrap.servers}
     * @return the connection, which the caller closes
     * @throws IllegalArgumentException if there is no address, if none of the host names resolves, or if Kafka's client refuses a setting.
     *     This method does not wait for a host name to become resolvable
     */
    public static Quorate connect(Map<String, ?> settings) {
        return connector().connect(settings);
    }

    /**
     * {@return a connection; see {@link #connect(Map)}}
     * @param settings Kafka client settings, which must include {@code bootstrap.servers}
     */
    public static Quorate connect(Properties settings) {
        return connector().connect(settings);
    }

    /**
     * {@return a connection that uses the settings in a file} See {@link #connect(Map)}. An unreadable file causes an
     * {@code UncheckedIOException}.
     * @param commandConfig the file that Kafka's tools take as {@code --command-config}; it must include {@code bootstrap.servers}
     */
    public static Quorate connect(Path commandConfig) {
        return connector().connect(commandConfig);
    }

    /**
     * {@return a connection, configured like Kafka's tools with {@code --bootstrap-server} and {@code --command-config}}
     * @param bootstrapServers the address, which overrides the one in the file
     * @param commandConfig a properties file with client settings
     */
    public static Quorate connect(String bootstrapServers, Path commandConfig) {
        return connector().connect(bootstrapServers, commandConfig);
    }

    /** {@return a connector, on which you can set the call timeout or the clock before you connect} */
    public static QuorateConnector connector() {
        return new QuorateConnector();
    }

    /**
     * {@return an instance that uses an existing client, with default settings} For other settings, call {@link QuorateConnector#using}.
     * @param admin a client of the cluster; you close it when you are done
     */
    public static Quorate using(Admin admin) {
        return connector().using(admin);
    }

    /**
     * Reads the whole cluster once: brokers, topics, partitions, configs, log dirs, the metadata quorum and {@linkplain Claims claims}.
     * Claims are expiring locks that prevent conflicts between tools. Changes nothing.
     *
     * @return the current state; anything that could not be read is reported as a {@link io.quorate.cluster.Gap}, with the cause
     * @throws ClusterObservationException if no broker responds
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public ClusterState observe() {
        return closedCheck.readWhileOpen(() -> closedCheck.requireReadWhileOpen(
                claims.addTo(new ClusterObserver.Builder(context).build().observe())));
    }

    /**
     * Checks the health of the cluster. Changes nothing. The result lists each problem as a finding. An unreachable cluster causes a
     * finding, not an exception. If this instance was created by {@code connect}, the finding includes a
     * {@link io.quorate.observe.ConnectionDiagnosis}. A port that does not respond adds about 4 s to the diagnosis. To set your own
     * thresholds, use {@link #health(HealthPolicy)}.
     *
     * <p>With TLS, this method opens one more connection to each broker, without logging in, to find
     * {@link io.quorate.health.ExpiringCertificates}. It cannot do so {@linkplain #using using} your own {@code Admin}, which exposes
     * neither its protocol nor certificates.
     *
     * @return the status, with every finding and its remedy
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public ClusterHealth health() {
        return health(HealthPolicy.defaults());
    }

    /**
     * Checks the health of the cluster against your own thresholds. Changes nothing.
     *
     * @param policy the limits, and which brokers are expected
     * @return the status, with every finding and its remedy
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public ClusterHealth health(HealthPolicy policy) {
        return closedCheck.readWhileOpen(() -> checkHealth(policy));
    }

    private ClusterHealth checkHealth(HealthPolicy policy) {
        try {
            ClusterState state = observe();
            HealthCheck check = HealthCheck.with(policy);
            ClusterHealth health = check.extend(
                    check.check(state),
                    closedCheck.requireReadWhileOpen(transactions().observe(state)),
                    closedCheck.requireReadWhileOpen(tieredStorage().observe(state)));
            return BrokerCertificates.of(context.admin(), context.callTimeout())
                    .map(certificates -> health.withCertificates(
                            certificates.read(state), context.time().now()))
                    .orElse(health);
        } catch (ClusterObservationException e) {
            return ClusterHealth.unreachable(
                    settings == null ? e.gap() : Diagnoses.of(settings).explain(e.gap()),
                    context.time().now());
        }
    }

    /**
     * Reads the topology of the cluster: its nodes, roles and racks, and the failures that it tolerates. Changes nothing. To compare the
     * cluster with a topology that you defined, use {@link ClusterTopology#difference} with {@link #observe}.
     *
     * @return the topology
     * @throws ClusterObservationException if no broker responds
     * @throws IllegalArgumentException if the brokers or the quorum could not be read
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public ClusterTopology topology() {
        return ClusterTopology.of(observe());
    }

    /**
     * Backs up the cluster's metadata: topics, configs, committed offsets, ACLs and quotas, but no records. Changes nothing. Use
     * {@link #restore} to apply the backup to a cluster.
     *
     * <p>Data that the principal may not describe is reported as denied, not as empty. Kafka silently omits unauthorized topics and groups from
     * listings. To detect this, Quorate tries to describe a topic or group with a made-up name. If Kafka denies the request instead of
     * reporting that the name does not exist, ACLs might also hide existing topics or groups. For a complete backup, a principal needs
     * {@code DESCRIBE} and {@code DESCRIBE_CONFIGS} on the cluster, all topics and all groups.
     *
     * @return the backup, to be written to a file; anything that could not be read is reported as a {@link io.quorate.cluster.Gap}, with
     *     the cause
     * @throws ClusterObservationException if no broker responds
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public ClusterBackup backup() {
        return backup(RECORD_TIMES_TIMEOUT);
    }

    /**
     * Like {@link #backup()}, with another time limit for the timestamps of committed offsets, which a restore by timestamp needs. The
     * default is one minute.
     *
     * @param recordTimes how long to look them up. A timestamp that is not found, or not checked for a transaction marker, by then is a gap,
     *     and makes the backup incomplete. Zero skips the lookups, so the backup has neither timestamps nor the log start and end offsets
     * @return the backup
     * @throws IllegalArgumentException if the time is negative
     */
    public ClusterBackup backup(Duration recordTimes) {
        return closedCheck.readWhileOpen(
                () -> new ClusterExport(context, Optional.ofNullable(records), recordTimes).observe());
    }

    /** {@return the API for restoring a backup: {@code plan} shows the changes, and {@code apply} makes them} */
    public ClusterRestore restore() {
        return new ClusterRestore(openContext(), Optional.ofNullable(records));
    }

    /** {@return the API for validating, creating and reconciling the topics that you declare in {@code TopicPolicies}} */
    public TopicReconciler topics() {
        TopicReconciler.Builder topics = new TopicReconciler.Builder(openContext()).claims(claims);
        return (settings == null ? topics : topics.diagnoseWith(settings)).build();
    }

    /**
     * {@return the API for reconciling a full cluster policy: topics, ACLs, quotas and users} {@code plan} shows the changes, and
     * {@code apply} makes them. Before you remove ACLs, pass your client's own principal to {@link PolicyReconciler#as}, so that Quorate
     * knows which principal it must not lock out of the cluster.
     */
    public PolicyReconciler policy() {
        return PolicyReconciler.of(topics(), new AccessReconciler(openContext()));
    }

    /** {@return the API for individual changes to ACLs and SCRAM passwords} */
    public AccessOperations access() {
        return new AccessOperations(openContext());
    }

    /** {@return the API for reading and changing the configs of brokers, topics, groups and loggers} */
    public Configs configs() {
        return new Configs(openContext());
    }

    /**
     * {@return the API for individual topic operations} It lists and creates topics, plans partition increases, reads a topic's configs and
     * offsets, and finds the groups that consume a topic.
     */
    public TopicOperations topicOperations() {
        return new TopicOperations(openContext(), topics());
    }

    /**
     * {@return the API for reading, sending and copying records} This method throws an {@code IllegalStateException} if this
     * {@code Quorate} was not created by {@code connect}.
     */
    public Records records() {
        closedCheck.requireOpen();
        if (records == null) {
            throw new IllegalStateException(
                    "records() needs client settings to create a consumer or producer, and an Admin does not expose"
                            + " them. Use Quorate.connect(...) instead of Quorate.using(admin).");
        }
        return records;
    }

    /** {@return the API for purging a topic, or deleting the oldest records of partitions} */
    public RecordDeletion recordDeletion() {
        return new RecordDeletion(openContext(), Optional.ofNullable(records));
    }

    /** {@return the API for deleting topics} */
    public TopicDeletion topicDeletion() {
        return new TopicDeletion(openContext());
    }

    /** {@return the API for reading consumer groups: members, offsets and lag} */
    public ConsumerGroups groups() {
        return new ConsumerGroups.Builder(openContext()).build();
    }

    /** {@return the API for resetting offsets, deleting groups and removing members} */
    public GroupChanges groupChanges() {
        return new GroupChanges(openContext(), Optional.ofNullable(records));
    }

    /** {@return the API for finding long-running transactions and the groups that they block} */
    public OpenTransactions transactions() {
        return new OpenTransactions.Builder(openContext()).build();
    }

    /** {@return the API for aborting open transactions} */
    public TransactionChanges transactionChanges() {
        return new TransactionChanges(openContext());
    }

    /** {@return the API for preferred and unclean leader elections} */
    public Elections elections() {
        return new Elections(openContext());
    }

    /** {@return the API for checking whether uploads to remote storage are lagging and therefore block retention} */
    public TieredStorage tieredStorage() {
        return new TieredStorage(openContext());
    }

    /**
     * {@return the API for claims, the expiring locks that prevent conflicts between tools} Claims work only if this {@code Quorate} was
     * created by {@code connect}.
     */
    public Claims claims() {
        return claims;
    }

    /**
     * {@return an instance that shares this connection but uses other settings for its {@linkplain Claims claims}} The settings also apply
     * to the claims that reassignments and other operations take. Closing either instance closes both.
     * @param settings a function that changes the claim settings, for example {@code claims -> claims.heldBy("healer-1")}
     */
    @CheckReturnValue
    public Quorate withClaims(UnaryOperator<Claims> settings) {
        return new Quorate(this, settings.apply(claims));
    }

    /**
     * {@return an instance whose operations run under a {@linkplain Claims claim} (an expiring lock) that you already hold} Without this,
     * your own claim would block them. The instance shares this connection. If you lose the claim, its operations stop.
     * @param claim a claim that you hold
     */
    @CheckReturnValue
    public Quorate under(HeldClaim claim) {
        return withClaims(own -> own.under(claim));
    }

    /**
     * {@return the {@code Admin} client} If the client was passed to {@link #using}, the caller owns it.
     *
     * <p>While the cluster is unreachable, a call on the client can block for 2 s before it returns its future.
     */
    public Admin admin() {
        return context.admin();
    }

    /** {@return the timeout of a single call to the cluster} */
    public Duration callTimeout() {
        return context.callTimeout();
    }

    /** {@return whether {@link QuorateConnector#assumeAllTopicsVisible()} was set} */
    public boolean assumesAllTopicsVisible() {
        return context.assumesAllTopicsVisible();
    }

    /** {@return the clock} */
    public Time time() {
        return context.time();
    }

    /**
     * Closes the clients that {@code connect} created. If a {@link Records} method is still reading, the read ends. Does nothing if this
     * instance was created by {@link #using}.
     *
     * <p>From then on, the methods that read the cluster or return a feature throw an {@code IllegalStateException}, except those for
     * claims. So do {@link #observe}, {@link #health}, {@link #topology} and {@link #backup} if they are under way. They also throw it if
     * they find that you have closed the {@code Admin} that you passed to {@link #using}. Claims, runs and the features that you already
     * hold report "This Quorate has been closed." as they report any failure, so that a result keeps what was done until then. A write that
     * has been sent gets up to the call timeout for its response. A {@code HealthMonitor} has its own client, and goes on.
     */
    @Override
    public void close() {
        if (records != null) {
            closedCheck.markClosed();
            claims.close();
            context.admin().close(context.callTimeout());
        }
    }

    /** The context for a new feature. Throws once this instance has been closed. */
    private FeatureContext openContext() {
        closedCheck.requireOpen();
        return context;
    }
}
