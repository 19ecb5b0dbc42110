// SPDX-License-Identifier: Apache-2.0
package io.quorate;

import io.quorate.access.apply.AccessOperations;
import io.quorate.access.apply.AccessReconciler;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.execute.ClusterRestore;
import io.quorate.backup.observe.ClusterExport;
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
import io.quorate.internal.Durations;
import io.quorate.observe.ClusterObservationException;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.TieredStorage;
import io.quorate.policy.apply.PolicyReconciler;
import io.quorate.records.Records;
import io.quorate.time.Time;
import io.quorate.topic.apply.RecordDeletion;
import io.quorate.topic.apply.TopicOperations;
import io.quorate.topic.apply.TopicReconciler;
import io.quorate.topology.ClusterTopology;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;

/**
 * The place to start: one cluster, and what you can do with it.
 *
 * <pre>{@code
 * Quorate quorate = Quorate.using(admin);
 *
 * System.out.println(quorate.health().describe());               // is it healthy, and if not, what to do
 * quorate.backup().writeTo(Path.of("cluster.json"));             // topics, offsets, access rules
 * quorate.topics().apply(policies, Mode.CREATE_MISSING).throwIfFailed();
 * }</pre>
 *
 * <p>{@link #observe}, {@link #health}, {@link #topology} and {@link #backup} read the cluster and return what they found.
 * {@link #topics}, {@link #groups} and the others return an object to work with; nothing is read or changed before you call
 * one of its methods. There, {@code plan} decides what to do, {@code apply} and {@code start} do it, and {@code describe()} on
 * any plan or result is text for people.
 *
 * <p>To move replicas and to upgrade brokers, give this object to {@code Reassignments.of(quorate)} from {@code
 * quorate-reassignment} and to {@code Upgrades.of(quorate, ...)} from {@code quorate-upgrade}. To watch the health of a cluster
 * all the time, start a {@link io.quorate.health.monitor.HealthMonitor}, which has a client of its own.
 *
 * <p>Thread-safe. Close one from {@code connect}, which owns its clients. With {@link #using}, the caller owns {@code Admin} and closes it.
 */
public final class Quorate implements AutoCloseable {
    static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

    private final Admin admin;
    private final @Nullable Records records;
    private final Duration callTimeout;
    private final Time time;
    private final boolean assumeVisible;
    private volatile boolean closed;

    /** With the settings of its {@code Admin}, it owns that. */
    Quorate(Builder builder, @Nullable Map<String, ?> settings) {
        this.admin = builder.admin;
        this.callTimeout = builder.callTimeout;
        this.records = settings == null ? null : Records.using(admin, settings, callTimeout, () -> closed);
        this.time = builder.time;
        this.assumeVisible = builder.assumeVisible;
    }

    /**
     * {@return the entry to a cluster without security settings, as from {@link #connect(Map)}}
     * @param bootstrapServers {@code HOST:PORT}, or several with commas between them
     */
    public static Quorate connect(String bootstrapServers) {
        return connector().connect(bootstrapServers);
    }

    /**
     * Creates clients of a cluster. Does not wait for it: a cluster that is down, or a wrong password, shows in the first call.
     * Settings for an application's group, transactions, acknowledgements, serializers and interceptors are ignored.
     *
     * @param settings of Kafka's clients, with {@code bootstrap.servers}
     * @return the entry; close it
     * @throws IllegalArgumentException if there is no address, or Kafka's client refuses a setting
     */
    public static Quorate connect(Map<String, ?> settings) {
        return connector().connect(settings);
    }

    /**
     * {@return the entry, as from {@link #connect(Map)}}
     * @param settings of Kafka's clients, with {@code bootstrap.servers}
     */
    public static Quorate connect(Properties settings) {
        return connector().connect(settings);
    }

    /**
     * {@return the entry, as from {@link #connect(Map)}; a file that cannot be read is an {@code UncheckedIOException}}
     * @param commandConfig the file that Kafka's tools take as {@code --command-config}, with {@code bootstrap.servers}
     */
    public static Quorate connect(Path commandConfig) {
        return connector().connect(commandConfig);
    }

    /**
     * {@return the entry, as Kafka's tools connect with {@code --bootstrap-server} and {@code --command-config}}
     * @param bootstrapServers the address, which wins over one in the file
     * @param commandConfig properties
     */
    public static Quorate connect(String bootstrapServers, Path commandConfig) {
        return connector().connect(bootstrapServers, commandConfig);
    }

    /** {@return what connects with another call timeout or clock} */
    public static QuorateConnector connector() {
        return new QuorateConnector();
    }

    /**
     * {@return the entry to a cluster, with default settings}
     * @param admin a client of the cluster; you close it when you are done
     */
    public static Quorate using(Admin admin) {
        return builder(admin).build();
    }

    /**
     * {@return a builder, to set time-outs or the clock}
     * @param admin a client of the cluster; you close it when you are done
     */
    public static Builder builder(Admin admin) {
        return new Builder(admin);
    }

    /**
     * Reads the whole cluster once: brokers, topics, partitions, configs, log dirs, the metadata quorum. Changes nothing.
     *
     * @return the cluster at this moment; what could not be read is marked, with the cause
     * @throws ClusterObservationException if no broker answers
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public ClusterState observe() {
        ClusterObserver.Builder observer =
                ClusterObserver.builder(admin).callTimeout(callTimeout).time(time);
        return (assumeVisible ? observer.assumeAllTopicsVisible() : observer)
                .build()
                .observe();
    }

    /**
     * Reads the cluster and says whether it is healthy. Changes nothing. If no broker answers, that is the verdict, not an
     * exception. For other limits than the defaults, use {@link #health(HealthPolicy)}.
     *
     * @return the verdict, with every reason and what to do about it
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public ClusterHealth health() {
        return health(HealthPolicy.defaults());
    }

    /**
     * Reads the cluster and says whether it is healthy by limits of your own. Changes nothing.
     *
     * @param policy the limits, and which brokers are expected
     * @return the verdict, with every reason and what to do about it
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public ClusterHealth health(HealthPolicy policy) {
        try {
            ClusterState state = observe();
            HealthCheck check = HealthCheck.with(policy);
            return check.extend(
                    check.check(state),
                    transactions().observe(state),
                    tieredStorage().observe(state));
        } catch (ClusterObservationException e) {
            return ClusterHealth.unreachable(e.gap(), time.now());
        }
    }

    /**
     * Reads the shape of the cluster: its nodes, roles and racks, and from these which failures it survives. Changes nothing.
     * To compare it with what you have declared, use {@link ClusterTopology#difference} with {@link #observe}.
     *
     * @return the shape
     * @throws ClusterObservationException if no broker answers
     * @throws IllegalArgumentException if the brokers or the quorum could not be read
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public ClusterTopology topology() {
        return ClusterTopology.of(observe());
    }

    /**
     * Reads what a cluster knows beside its records: topics, configs, committed offsets, ACLs, quotas. Changes nothing. {@link
     * #restore} brings it back.
     *
     * @return the backup, to be written to a file; what could not be read is marked, with the cause
     * @throws ClusterObservationException if no broker answers
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public ClusterBackup backup() {
        ClusterExport.Builder export =
                ClusterExport.builder(admin).callTimeout(callTimeout).time(time);
        return (assumeVisible ? export.assumeAllTopicsVisible() : export)
                .build()
                .observe();
    }

    /** {@return what restores a backup: {@code plan} shows what it would do, {@code apply} does it} */
    public ClusterRestore restore() {
        ClusterRestore.Builder restore =
                ClusterRestore.builder(admin).callTimeout(callTimeout).time(time);
        return (assumeVisible ? restore.assumeAllTopicsVisible() : restore).build();
    }

    /** {@return what compares topics with what you declare, creates missing ones and repairs others} */
    public TopicReconciler topics() {
        return TopicReconciler.builder(admin)
                .callTimeout(callTimeout)
                .time(time)
                .build();
    }

    /**
     * Returns what compares the cluster with everything that is declared about it: topics, who may use them, quotas and users. Say who
     * you are with {@link PolicyReconciler#as} before you let it take rights from somebody.
     *
     * @return the reconciler: {@code plan} shows what it would do, {@code apply} does it
     */
    public PolicyReconciler policy() {
        return PolicyReconciler.of(topics(), AccessReconciler.using(admin, callTimeout, time));
    }

    /** {@return single changes of ACLs and SCRAM passwords} */
    public AccessOperations access() {
        return AccessOperations.using(admin, callTimeout, time);
    }

    /** {@return what reads the configs of brokers, topics, groups and loggers, and changes them by a plan} */
    public Configs configs() {
        Configs configs = Configs.using(admin, callTimeout, time);
        return assumeVisible ? configs.assumeAllTopicsVisible() : configs;
    }

    /** {@return single operations on single topics: list, configs, partitions, offsets, delete} */
    public TopicOperations topicOperations() {
        return TopicOperations.using(admin, callTimeout);
    }

    /** {@return what reads, sends and copies records; throws an {@code IllegalStateException} unless this is from {@code connect}} */
    public Records records() {
        if (records == null) {
            throw new IllegalStateException("Records need a consumer or producer, and an Admin does not reveal its"
                    + " settings. Use Quorate.connect(...) instead of Quorate.using(admin).");
        }
        return records;
    }

    /** {@return what deletes the oldest records of partitions by a plan} */
    public RecordDeletion recordDeletion() {
        return RecordDeletion.using(admin, callTimeout, time);
    }

    /** {@return what reads consumer groups: members, offsets, lag} */
    public ConsumerGroups groups() {
        return ConsumerGroups.builder(admin).callTimeout(callTimeout).build();
    }

    /** {@return what changes consumer groups: resets offsets by a plan, deletes groups, removes members} */
    public GroupChanges groupChanges() {
        return GroupChanges.builder(admin).callTimeout(callTimeout).time(time).build();
    }

    /** {@return what finds transactions that have been open for too long, and the groups that wait for them} */
    public OpenTransactions transactions() {
        return OpenTransactions.builder(admin)
                .callTimeout(callTimeout)
                .time(time)
                .build();
    }

    /** {@return what aborts open transactions by a plan} */
    public TransactionChanges transactionChanges() {
        return TransactionChanges.using(admin, callTimeout);
    }

    /** {@return what elects leaders: the preferred ones, or by a plan the best surviving replica of an offline partition} */
    public Elections elections() {
        Elections elections = Elections.using(admin, callTimeout, time);
        return assumeVisible ? elections.assumeAllTopicsVisible() : elections;
    }

    /** {@return what reads how far uploads to remote storage are behind, and whether that holds up retention} */
    public TieredStorage tieredStorage() {
        return TieredStorage.using(admin, callTimeout, time);
    }

    /** {@return the client of the cluster; the caller of {@link #using} owns it} */
    public Admin admin() {
        return admin;
    }

    /** {@return how long a single call to the cluster may take} */
    public Duration callTimeout() {
        return callTimeout;
    }

    /** {@return whether {@link Builder#assumeAllTopicsVisible()} was set} */
    public boolean assumesAllTopicsVisible() {
        return assumeVisible;
    }

    /** {@return the clock} */
    public Time time() {
        return time;
    }

    /** Closes the clients that {@code connect} created, and ends running reads of records. Does nothing after {@link #using}. */
    @Override
    public void close() {
        if (records != null) {
            closed = true;
            admin.close(callTimeout);
        }
    }

    /** Builds a {@link Quorate}. Not thread-safe. */
    public static final class Builder {
        private final Admin admin;
        private Duration callTimeout = CALL_TIMEOUT;
        private Time time = Time.system();
        private boolean assumeVisible;

        private Builder(Admin admin) {
            this.admin = Objects.requireNonNull(admin, "admin");
        }

        /**
         * Sets how long a single call to the cluster may take. If not set, 10 s: longer than a leader election.
         *
         * @param timeout more than zero
         * @return this builder
         * @throws IllegalArgumentException if it is not more than zero
         */
        public Builder callTimeout(Duration timeout) {
            this.callTimeout = Durations.positive("callTimeout", timeout);
            return this;
        }

        /**
         * Sets the clock, for tests. If not set, {@link Time#system()}.
         *
         * @param clock the clock
         * @return this builder
         */
        public Builder time(Time clock) {
            this.time = Objects.requireNonNull(clock, "clock");
            return this;
        }

        /**
         * Acknowledges that the principal may describe every topic, where that cannot be verified: without DESCRIBE on the cluster, or on a
         * service that reports neither log dirs nor ACLs. If not set, operations that could harm a hidden topic refuse there. Topics that are
         * known to be hidden are reported either way.
         *
         * @return this builder
         */
        public Builder assumeAllTopicsVisible() {
            this.assumeVisible = true;
            return this;
        }

        /** {@return the entry} */
        public Quorate build() {
            return new Quorate(this, null);
        }
    }
}
