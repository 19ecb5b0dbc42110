// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.group.ConsumerGroups;
import io.quorate.health.BrokerFinding;
import io.quorate.health.ClusterHealth;
import io.quorate.health.ExpiringCertificates;
import io.quorate.health.HealthPolicy;
import io.quorate.health.HealthSection;
import io.quorate.health.HealthStatus;
import io.quorate.health.probe.BrokerProbe;
import io.quorate.internal.client.ClientFeature;
import io.quorate.internal.connection.AdminClients;
import io.quorate.internal.connection.ClientSettings;
import io.quorate.internal.connection.KafkaClients;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.jspecify.annotations.Nullable;

/** Builds a {@link HealthMonitor}. Not thread-safe. */
public final class HealthMonitorBuilder {
    private static final Duration MIN_DURATION = Duration.ofMillis(100);

    private final Map<String, Object> adminConfigs;
    private final Listeners listeners = new Listeners();
    private @Nullable Supplier<String> bootstrapServers;
    private Duration interval = Duration.ofSeconds(10);
    private Duration callTimeout = Duration.ofSeconds(10);
    private Duration configInterval = Duration.ofMinutes(5);
    private Duration logDirInterval = Duration.ofMinutes(1);
    private @Nullable HealthPolicy policy;
    private @Nullable Predicate<ClusterHealth> readyWhile;
    private @Nullable Predicate<String> groups = groupId -> true;
    private Predicate<String> readCommitted = groupId -> false;
    private @Nullable BrokerProbe probe;
    private int probeEvery = 1;
    private @Nullable Set<String> topics;
    private ExpectedAbsences absences = ExpectedAbsences.NONE;
    private Time time = Time.system();
    private boolean assumeVisible;
    private boolean spareZooKeeper;

    HealthMonitorBuilder(Map<String, Object> adminConfigs) {
        this.adminConfigs = new HashMap<>(adminConfigs);
    }

    /**
     * Sets a supplier of bootstrap servers, which is called at each poll and for each new client. Use it if all broker addresses can
     * change, as in a failover: once it gives neither one of its previous addresses nor the advertised address of a monitored broker, the
     * next poll connects to the new ones. By default, each new client uses the configured {@code bootstrap.servers} and resolves the host
     * names again.
     *
     * @param addresses supplies a comma-separated list of {@code host:port}
     * @return this builder
     */
    public HealthMonitorBuilder bootstrapServers(Supplier<String> addresses) {
        this.bootstrapServers = Objects.requireNonNull(addresses, "addresses");
        return this;
    }

    /**
     * Sets the time between the starts of two polls. A jitter of up to 10 % keeps many monitors from polling at the same moment.
     * The default is 10 s.
     *
     * @param between the interval; must be at least 100 ms
     * @return this builder
     * @throws IllegalArgumentException if the duration is shorter than 100 ms
     */
    public HealthMonitorBuilder pollInterval(Duration between) {
        this.interval = requireMinDuration("pollInterval", between);
        return this;
    }

    /**
     * Sets the timeout of each call. The default is 10 s.
     *
     * @param timeout the timeout; must be at least 100 ms
     * @return this builder
     * @throws IllegalArgumentException if the duration is shorter than 100 ms
     */
    public HealthMonitorBuilder callTimeout(Duration timeout) {
        this.callTimeout = requireMinDuration("callTimeout", timeout);
        return this;
    }

    /**
     * Sets how often the monitor reads all configs, the finalized features, open transactions and the state of tiered storage. Configs of
     * new topics and brokers are read immediately. The default is every 5 minutes.
     *
     * @param between the interval; must be at least 100 ms
     * @return this builder
     * @throws IllegalArgumentException if the duration is shorter than 100 ms
     */
    public HealthMonitorBuilder configInterval(Duration between) {
        this.configInterval = requireMinDuration("configInterval", between);
        return this;
    }

    /**
     * On a ZooKeeper cluster, reads the configs of the {@link #topics} when a topic or its ISR changes, instead of at the
     * {@link #configInterval}. Use it if many instances of an application each run a monitor: while ZooKeeper is down, each monitor that
     * reads topic configs holds one of a broker's request handlers. To notice a raised {@code min.insync.replicas}, it also reads them
     * within an hour while a replica is out of sync, and otherwise within a day.
     * A topic below min ISR is read at every poll, so that a lowered value is noticed. This setting has no effect with KRaft
     * 3.3 or newer, or without {@link #topics}. It is off by default.
     *
     * @return this builder
     */
    public HealthMonitorBuilder spareZooKeeper() {
        this.spareZooKeeper = true;
        return this;
    }

    /**
     * Sets how often log dirs are read. The default is every minute.
     *
     * @param between the interval; must be at least 100 ms
     * @return this builder
     * @throws IllegalArgumentException if the duration is shorter than 100 ms
     */
    public HealthMonitorBuilder logDirInterval(Duration between) {
        this.logDirInterval = requireMinDuration("logDirInterval", between);
        return this;
    }

    /**
     * Sets the policy that defines when the cluster is healthy. The default is {@link HealthPolicy#defaults}. If {@link #topics} is set,
     * the default policy ignores the parts of the cluster state that the monitor does not read.
     *
     * @param rules the policy
     * @return this builder
     */
    public HealthMonitorBuilder policy(HealthPolicy rules) {
        this.policy = Objects.requireNonNull(rules, "rules");
        return this;
    }

    /**
     * Sets the condition for {@link HealthMonitor#readiness}. By default, a cluster is ready if it is healthy or degraded (working with a
     * reduced safety margin). The default ignores {@link ExpiringCertificates}, because a running application keeps its open connections.
     * With {@link #topics} and no {@link #policy} of your own, it also ignores how many brokers are offline, because the partitions of those
     * topics show whether the application can work.
     *
     * @param goodEnough tests the health of the last snapshot
     * @return this builder
     */
    public HealthMonitorBuilder readyWhile(Predicate<ClusterHealth> goodEnough) {
        this.readyWhile = Objects.requireNonNull(goodEnough, "goodEnough");
        return this;
    }

    /**
     * Limits the monitor to the topics that an application needs. The cluster state that the monitor reads then contains only the brokers
     * and these topics. A custom {@link #policy} must exclude the other parts of the cluster state with
     * {@link HealthPolicy.Builder#ignoring}. By default, the whole cluster is monitored.
     *
     * <p>This setting does not limit the consumer groups: the monitor still reads every group, and the end offsets of its topics. On a shared
     * cluster, add {@link #withoutGroups()} or {@link #groups}.
     *
     * <p>{@link HealthMonitor#topicReadiness()} reports on these topics. An application may create them just after the monitor starts. To
     * detect the new topics quickly, the monitor initially waits at most one second between polls. It switches to the normal poll interval
     * after 30 polls, or as soon as a poll finds a topic readiness other than {@code DOWN}.
     *
     * <p>Without a quorum, brokers keep listing dead leaders as in sync. So with KRaft, every sixth poll asks whether the quorum responds, and
     * the topics' readiness is {@code UNKNOWN} once it has been silent for 18 s. That needs DESCRIBE on the cluster; after one denial, the
     * monitor never asks again. Also, each poll pings up to three leaders of these topics, in different racks if possible, and keeps to the same ones until leadership
     * changes. Followers are not pinged, because an application works without reaching them. A ping needs no further ACL, but with
     * kafka-clients before 4.2 it may open a short connection.
     *
     * <p>A ping gets half of the call timeout, 5 s by default. After a missed or slow ping, the next one gets the whole call timeout, but
     * at most one poll interval. By default, a broker may take just under 5 s for each response ({@code request.timeout.ms}). A slower
     * broker counts as silent, and makes every instance that pings it unready after 30 to 50 s. A new connection must complete its TLS
     * handshake and its login within those 5 s, so an instance that connects while the broker is slow can become unready at a smaller
     * delay.
     *
     * <p>A poll also sends several requests in a row to brokers that the client picks at random. If nearly all go to a slow broker, the
     * instance is unready for some seconds, because its snapshot is older than three poll intervals. With one of three brokers answering
     * after 3 s, this happened to 1 of 160 monitors in 75 s. A longer {@link #pollInterval} leaves more time.
     *
     * @param names the topics; the monitor is not ready while one of them is missing
     * @return this builder
     */
    public HealthMonitorBuilder topics(Set<String> names) {
        this.topics = Set.copyOf(names);
        return this;
    }

    /**
     * Names those of the {@link #topics} that the application may use with another principal than the monitor's. If the monitor may not
     * describe one, {@link HealthMonitor#topicReadiness()} is {@code UNKNOWN} instead of {@code DOWN}, unless the monitor's principal had
     * READ or WRITE on it at an earlier poll. By default, there are none.
     *
     * @param names the topics; replaces those of an earlier call
     * @return this builder
     */
    public HealthMonitorBuilder topicsThatMayBeHidden(Set<String> names) {
        this.absences = new ExpectedAbsences(Set.copyOf(names), absences.mayComeLater());
        return this;
    }

    /**
     * Names those of the {@link #topics} that the application can work without until they are created. If one does not exist,
     * {@link HealthMonitor#topicReadiness()} is {@code UNKNOWN} instead of {@code DOWN}, unless an earlier poll has seen it. By default,
     * there are none.
     *
     * @param names the topics; replaces those of an earlier call
     * @return this builder
     */
    public HealthMonitorBuilder topicsThatMayComeLater(Set<String> names) {
        this.absences = new ExpectedAbsences(absences.mayBeHidden(), Set.copyOf(names));
        return this;
    }

    /**
     * Makes the monitor assume that the principal may describe every topic. Kafka silently omits the topics that the principal may not
     * describe, so the monitor looks for {@linkplain io.quorate.cluster.TopicVisibility hidden topics} in the log dirs and the ACLs. It
     * cannot do so if the principal lacks DESCRIBE on the cluster, or if the cluster reports neither log dirs nor ACLs. In those cases, the
     * health check normally reports that the topic list may be incomplete. This setting suppresses that report. Topics that the monitor
     * finds to be hidden are still reported.
     *
     * @return this builder
     */
    public HealthMonitorBuilder assumeAllTopicsVisible() {
        this.assumeVisible = true;
        return this;
    }

    /**
     * Sets the consumer groups to monitor. By default, all are monitored.
     *
     * @param wanted tests a group id
     * @return this builder
     */
    public HealthMonitorBuilder groups(Predicate<String> wanted) {
        this.groups = Objects.requireNonNull(wanted, "wanted");
        return this;
    }

    /**
     * Sets which groups read with {@code isolation.level=read_committed}. Brokers do not know a group's isolation level. The lag of these
     * groups is measured to the last stable offset, where the oldest open transaction begins. By default, no group is assumed to use this
     * isolation level.
     *
     * @param which tests a group id
     * @return this builder
     */
    public HealthMonitorBuilder readCommitted(Predicate<String> which) {
        this.readCommitted = Objects.requireNonNull(which, "which");
        return this;
    }

    /**
     * Disables the monitoring of groups, and of the transactions that could block them. By default, both are monitored.
     *
     * @return this builder
     */
    public HealthMonitorBuilder withoutGroups() {
        this.groups = null;
        return this;
    }

    /**
     * Sets a probe that periodically writes a record to each broker and reads the record back. The monitor itself writes nothing. By
     * default, no probe runs.
     *
     * @param brokerProbe the probe; the caller closes it after closing the monitor
     * @param everyPolls the number of polls between two runs, at least 1
     * @return this builder
     * @throws IllegalArgumentException if {@code everyPolls} is less than 1
     */
    public HealthMonitorBuilder brokerProbe(BrokerProbe brokerProbe, int everyPolls) {
        if (everyPolls < 1) {
            throw new IllegalArgumentException("everyPolls must be at least 1, but is " + everyPolls);
        }
        this.probe = Objects.requireNonNull(brokerProbe, "brokerProbe");
        this.probeEvery = everyPolls;
        return this;
    }

    /**
     * Sets the clock. The default is {@link Time#system()}.
     *
     * @param clock the clock
     * @return this builder
     */
    public HealthMonitorBuilder time(Time clock) {
        this.time = Objects.requireNonNull(clock, "clock");
        return this;
    }

    /**
     * Adds a listener, which is notified of every poll.
     *
     * @param listener the listener
     * @return this builder
     */
    public HealthMonitorBuilder listener(HealthListener listener) {
        listeners.add(listener);
        return this;
    }

    /**
     * Starts the monitor, without waiting for its first poll.
     *
     * @return the monitor, to be closed by the caller
     * @throws org.apache.kafka.common.config.ConfigException if Kafka refuses the client's configs
     */
    public HealthMonitor start() {
        return buildMonitor().startThread();
    }

    private HealthMonitor buildMonitor() {
        ClientFeature.requireSupportedClient();
        // Validate the configs here, so that the caller gets the exception and not the monitor's thread. Host names
        // need not resolve yet. The values are not logged, because the client itself will log them.
        Map<String, Object> own =
                ClientSettings.of(clientSettingsSupplier().get()).forAdmin(callTimeout);
        KafkaClients.runAndExplainFailure(own, () -> new AdminClientConfig(own, false) {});
        AdminSource source = new AdminSource(
                clientSettingsSupplier(),
                callTimeout,
                groupReaderOptions(),
                new MonitorScope(time, topics, assumeVisible, spareZooKeeper, absences),
                probe);
        return new HealthMonitor(
                source, settings(), listeners.copy(), readyWhile != null ? readyWhile : defaultReadiness());
    }

    Predicate<ClusterHealth> defaultReadiness() {
        boolean onlyTopicsCount = topics != null && policy == null;
        return health -> health.findings().stream()
                .allMatch(finding -> finding instanceof ExpiringCertificates
                        || (onlyTopicsCount && finding instanceof BrokerFinding.BrokersMissing)
                        || finding.status() == HealthStatus.HEALTHY
                        || finding.status() == HealthStatus.DEGRADED);
    }

    private UnaryOperator<ConsumerGroups.Builder> groupReaderOptions() {
        Predicate<String> wanted = groups == null ? groupId -> false : groups;
        Predicate<String> committed = readCommitted;
        Duration deadline = callTimeout;
        return reader -> reader.callTimeout(deadline)
                .groups(wanted)
                .readCommitted(committed)
                .everyType();
    }

    private MonitorSettings settings() {
        return new MonitorSettings(
                interval,
                callTimeout,
                configInterval,
                logDirInterval,
                effectivePolicy(),
                groups != null,
                probeEvery,
                time);
    }

    private HealthPolicy effectivePolicy() {
        if (policy != null || topics == null) {
            return policy == null ? HealthPolicy.defaults() : policy;
        }
        EnumSet<HealthSection> unread = EnumSet.complementOf(
                EnumSet.of(HealthSection.BROKERS, HealthSection.TOPICS, HealthSection.TOPIC_CONFIGS));
        return HealthPolicy.builder()
                .ignoring(unread.toArray(HealthSection[]::new))
                .build();
    }

    private Supplier<Map<String, Object>> clientSettingsSupplier() {
        Map<String, Object> fixed = new HashMap<>(adminConfigs);
        if (!AdminClients.rebootstraps(fixed)) {
            // A client that does not return to its bootstrap servers forgets a broker that stops. It must learn of
            // that broker's return before the next one stops.
            fixed.put(AdminClientConfig.METADATA_MAX_AGE_CONFIG, Math.min(interval.toMillis(), 5_000));
        }
        Supplier<String> servers = bootstrapServers;
        return () -> {
            Map<String, Object> configs = new HashMap<>(fixed);
            if (servers != null) {
                configs.put(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, servers.get());
            }
            return configs;
        };
    }

    private static Duration requireMinDuration(String name, Duration value) {
        if (value.compareTo(MIN_DURATION) < 0) {
            throw new IllegalArgumentException(name + " must be at least " + MIN_DURATION + ", but is " + value);
        }
        return value;
    }
}
