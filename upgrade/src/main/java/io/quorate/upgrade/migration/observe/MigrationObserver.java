// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.observe;

import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.ConfigCalls;
import io.quorate.internal.admin.OldestRecords;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.unit.Durations;
import io.quorate.upgrade.internal.QuorumClient;
import io.quorate.upgrade.internal.zookeeper.ZooKeeperIdentity;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.HostLimits;
import io.quorate.upgrade.lifecycle.ZooKeeperException;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.migration.plan.MigrationSurvey;
import io.quorate.upgrade.migration.plan.NodeSettings;
import io.quorate.upgrade.migration.plan.WayToKafka4;
import io.quorate.upgrade.migration.state.MigrationPhase;
import io.quorate.upgrade.migration.state.MigrationSigns;
import io.quorate.upgrade.observe.UpgradeObserver;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.version.KafkaVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import javax.net.SocketFactory;
import org.apache.kafka.clients.admin.Admin;

/**
 * Reads everything that is needed to plan a migration from ZooKeeper to KRaft, in any phase. It changes nothing, and is thread-safe. The
 * caller must close the {@code Admin} client for the brokers. The observer opens and closes its own clients for the controllers.
 */
public final class MigrationObserver {
    private final Builder settings;

    private MigrationObserver(Builder settings) {
        this.settings = settings.copy();
    }

    /**
     * Returns a builder.
     *
     * @param admin an admin client for the brokers; the caller closes it
     * @param request the new controllers and the migration settings
     * @param controllers creates a client with {@code bootstrap.controllers}; the observer closes each client that it creates
     * @return the builder
     */
    public static Builder builder(Admin admin, MigrationRequest request, Supplier<Admin> controllers) {
        return new Builder(admin, request, controllers);
    }

    /**
     * Reads the brokers, the controllers and ZooKeeper. This method normally blocks for at most a few times the
     * {@linkplain Builder#callTimeout call timeout}. It can take longer if nodes do not respond.
     *
     * @return the observed state. Data that could not be read is reported as a {@link io.quorate.cluster.Gap}, which gives the cause
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public MigrationSurvey observe() {
        return observe(Optional.empty());
    }

    /**
     * Observes the cluster and plans the upgrade to a KRaft-only release. Changes nothing.
     *
     * @param target the release to upgrade to
     * @return the plan, starting from the cluster's current state
     * @throws IllegalArgumentException if the target supports ZooKeeper
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public WayToKafka4 planTo(KafkaVersion target) {
        WayToKafka4 way = WayToKafka4.of(observe(), settings.request, target);
        // The hosts can be asked about a release only once it is known which one is next, so observe a second time.
        return way.next().isEmpty() ? way : WayToKafka4.of(observe(way.next()), settings.request, target);
    }

    private MigrationSurvey observe(Optional<KafkaVersion> next) {
        UpgradeObserver.Builder observer = UpgradeObserver.builder(settings.admin)
                .callTimeout(settings.callTimeout)
                .sockets(settings.sockets);
        settings.lifecycle.ifPresent(observer::lifecycle);
        next.ifPresent(observer::target);
        if (settings.assumeVisible) {
            observer.assumeAllTopicsVisible();
        }
        UpgradeSurvey observed =
                observer.build().observe(UpgradeRequest.restart().build());
        Map<Integer, NodeSettings> files = new TreeMap<>();
        Map<Integer, Map<String, List<ConfigValue>>> bySource = new TreeMap<>(observed.brokerSettings());
        new SettingsReader(settings.admin, settings.callTimeout)
                .read(observed.state().onlineBrokers(), config -> config)
                .orElse(Map.of())
                .forEach((node, config) -> {
                    files.put(node, withAuthorizerSettings(observed, node, SettingsReader.settings(config)));
                    bySource.put(node, ConfigCalls.valuesByPrecedence(config));
                });
        UpgradeSurvey cluster = observed.toBuilder()
                .brokerSettings(bySource)
                .oldestRecords(oldestRecords(observed))
                .hostLimits(withLimitsOfControllers(observed.hostLimits()))
                .build();
        Set<Integer> brokers = MigrationSurvey.brokerIds(cluster.state());
        MigrationSurvey survey =
                new MigrationSurvey(cluster, signs(brokers), files, findSetupObstacle(), readMigrationZnode());
        if (survey.obstacle().isPresent() || survey.signs().phase().equals(Optional.of(MigrationPhase.FINALIZED))) {
            return survey;
        }
        Optional<String> mismatch = findZooKeeperMismatch(survey).or(() -> findQuorumMismatch(survey));
        return new MigrationSurvey(cluster, survey.signs(), files, mismatch, survey.note());
    }

    /** Reads the oldest records if the request gives the brokers a new default for topics, and the survey has not read them yet. */
    private Observed<Map<String, Instant>> oldestRecords(UpgradeSurvey observed) {
        boolean changesTopicDefault = settings.request.brokerSettings().keySet().stream()
                .anyMatch(key -> InheritedConfigs.topicKeyOf(key).isPresent());
        if (!changesTopicDefault || observed.oldestRecords().isComplete()) {
            return observed.oldestRecords();
        }
        Collection<Topic> topics = observed.state().topics().orElse(Map.of()).values();
        AdminCalls calls = new AdminCalls(settings.admin, settings.callTimeout);
        return Observed.present(OldestRecords.readByTopic(calls.leaders(topics), topics));
    }

    /** Adds the authorizer's settings from the broker's file if the lifecycle can read it, because a broker reports only that they are set. */
    private NodeSettings withAuthorizerSettings(UpgradeSurvey observed, int node, NodeSettings reported) {
        Set<String> keys = new TreeSet<>(List.of("super.users", "allow.everyone.if.no.acl.found"));
        keys.retainAll(reported.inFile());
        boolean isFileReadable = Optional.ofNullable(observed.nextStarts().get(node))
                .flatMap(Observed::value)
                .isPresent();
        if (keys.isEmpty() || !isFileReadable) {
            return reported;
        }
        Map<String, String> values = new TreeMap<>(reported.values());
        settings.lifecycle
                .flatMap(lifecycle -> lifecycle.nextStart(node, keys).value())
                .ifPresent(file -> file.settings().forEach((key, value) -> {
                    if (keys.contains(key)) {
                        values.putIfAbsent(key, value);
                    }
                }));
        return new NodeSettings(values, reported.inFile());
    }

    /** Adds the limits of the controllers' hosts, which a survey of the cluster lacks until the controllers are part of it. */
    private Map<Integer, Observed<HostLimits>> withLimitsOfControllers(Map<Integer, Observed<HostLimits>> known) {
        Map<Integer, Observed<HostLimits>> limits = new TreeMap<>(known);
        settings.lifecycle.ifPresent(lifecycle -> settings.request
                .controllers()
                .keySet()
                .forEach(controller -> limits.computeIfAbsent(controller, node -> readHostLimits(lifecycle, node))));
        return limits;
    }

    private static Observed<HostLimits> readHostLimits(BrokerLifecycle lifecycle, int node) {
        try {
            return lifecycle.hostLimits(node);
        } catch (IllegalArgumentException e) {
            // The lifecycle has no host for this node, which the run refuses before it changes anything.
            return Observed.unavailable(
                    new Gap("host limits of node " + node, Gap.Kind.FAILED, String.valueOf(e.getMessage())));
        }
    }

    private Optional<String> findZooKeeperMismatch(MigrationSurvey survey) {
        if (!survey.note().isComplete()) {
            return Optional.empty(); // reported as a gap
        }
        Set<Integer> candidates = ZooKeeperIdentity.controllerCandidates(
                survey, settings.request.controllers().keySet());
        try {
            return ZooKeeperIdentity.findMismatch(
                    settings.zooKeeper.orElseThrow(),
                    survey.cluster().state().clusterId(),
                    () -> candidates.size() == 1 ? reportedController().orElse(candidates) : candidates);
        } catch (ZooKeeperException e) {
            return Optional.of("could not read which cluster ZooKeeper belongs to: " + e.getMessage());
        }
    }

    private Optional<Set<Integer>> reportedController() {
        return new AdminCalls(settings.admin, settings.callTimeout)
                .cluster()
                .readControllerId()
                .observed("the controller")
                .orElse(Optional.empty())
                .map(Set::of);
    }

    private Optional<String> findQuorumMismatch(MigrationSurvey survey) {
        try (QuorumClient quorum = new QuorumClient(settings.controllers, settings.callTimeout)) {
            return quorum.findClusterMismatch(survey.cluster().state().clusterId());
        }
    }

    /** {@return the request that this observer was built for} */
    public MigrationRequest request() {
        return settings.request;
    }

    /** Finds a problem of the observer's or the lifecycle's set-up that would otherwise show only when the first controllers run. */
    private Optional<String> findSetupObstacle() {
        if (settings.lifecycle.isEmpty()) {
            return Optional.of("no lifecycle is configured, so nodes cannot be restarted");
        }
        if (settings.request.protocol().endsWith("SSL") && settings.sockets.equals(SocketFactory.getDefault())) {
            return Optional.of("controllers will listen with " + settings.request.protocol()
                    + ", but no TLS socket factory is configured: call"
                    + " sockets(ClientSockets.of(clientConfig)) on Upgrades or on MigrationObserver.Builder");
        }
        return settings.lifecycle.flatMap(BrokerLifecycle::migrationObstacle);
    }

    /**
     * Queries each node for the state that determines the migration phase, and reads nothing else.
     *
     * @param brokers the ids of the cluster's brokers; those that do not respond are reported in {@link MigrationSigns#unseen()}
     * @return the migration state that each node reports
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public MigrationSigns signs(Set<Integer> brokers) {
        try (QuorumClient quorum = new QuorumClient(settings.controllers, settings.callTimeout)) {
            return new SignReader(settings, quorum).read(brokers);
        }
    }

    private Observed<Optional<String>> readMigrationZnode() {
        if (settings.zooKeeper.isEmpty()) {
            return Observed.unavailable(
                    new Gap("/migration in ZooKeeper", Gap.Kind.NOT_ASKED, "no ZooKeeper access is configured"));
        }
        try {
            return Observed.present(settings.zooKeeper.get().read(ZooKeeperNodes.Place.MIGRATION));
        } catch (ZooKeeperException e) {
            return Observed.unavailable(
                    new Gap("/migration in ZooKeeper", Gap.Kind.FAILED, String.valueOf(e.getMessage())));
        }
    }

    /** Builds a {@link MigrationObserver}. Not thread-safe. */
    public static final class Builder {
        final Admin admin;
        final MigrationRequest request;
        final Supplier<Admin> controllers;
        Optional<BrokerLifecycle> lifecycle = Optional.empty();
        Optional<ZooKeeperNodes> zooKeeper = Optional.empty();
        Duration callTimeout = Duration.ofSeconds(10);
        SocketFactory sockets = SocketFactory.getDefault();
        private boolean assumeVisible;

        private Builder(Admin admin, MigrationRequest request, Supplier<Admin> controllers) {
            this.admin = Objects.requireNonNull(admin, "admin");
            this.request = Objects.requireNonNull(request, "request");
            this.controllers = Objects.requireNonNull(controllers, "controllers");
        }

        private Builder copy() {
            Builder copy = new Builder(admin, request, controllers);
            copy.lifecycle = lifecycle;
            copy.zooKeeper = zooKeeper;
            copy.callTimeout = callTimeout;
            copy.sockets = sockets;
            copy.assumeVisible = assumeVisible;
            return copy;
        }

        /**
         * Sets the adapter that starts, stops and configures the nodes. If not set, the migration phase is still reported, but plans are
         * not executable.
         *
         * @param value the adapter for brokers and controllers; the observer calls only its read-only methods
         * @return this builder
         */
        public Builder lifecycle(BrokerLifecycle value) {
            this.lifecycle = Optional.of(value);
            return this;
        }

        /**
         * Sets the ZooKeeper client. If not set, znodes left over from an earlier migration are not detected, and the migration cannot be
         * started.
         *
         * @param value the client; used only for reading
         * @return this builder
         */
        public Builder zooKeeper(ZooKeeperNodes value) {
            this.zooKeeper = Optional.of(value);
            return this;
        }

        /**
         * Sets how long each call may take. The default is 10 s.
         *
         * @param value a positive duration
         * @return this builder
         * @throws IllegalArgumentException if the duration is not positive
         */
        public Builder callTimeout(Duration value) {
            this.callTimeout = Durations.requirePositive("callTimeout", value);
            return this;
        }

        /**
         * Sets the socket factory for controller connections. For TLS, use {@link io.quorate.observe.ClientSockets#of}. The default is
         * plain sockets.
         *
         * @param value a factory that creates unconnected sockets
         * @return this builder
         */
        public Builder sockets(SocketFactory value) {
            this.sockets = Objects.requireNonNull(value, "sockets");
            return this;
        }

        /**
         * Assumes that the principal is authorized to describe every topic. The assumption applies only if Quorate cannot verify the
         * authorization. A migration is still refused if topics are known to be hidden from the principal.
         *
         * @return this builder
         */
        public Builder assumeAllTopicsVisible() {
            this.assumeVisible = true;
            return this;
        }

        /** {@return the observer} */
        public MigrationObserver build() {
            return new MigrationObserver(this);
        }
    }
}
