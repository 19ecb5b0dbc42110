// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.observe;

import io.quorate.Quorate;
import io.quorate.claim.Claims;
import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.ControllerEndpoint;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.InterBrokerProtocol;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.NodeSoftware;
import io.quorate.cluster.Observed;
import io.quorate.cluster.QuorumReplica;
import io.quorate.cluster.Topic;
import io.quorate.group.ConsumerGroups;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.ConfigCalls;
import io.quorate.internal.admin.OldestRecords;
import io.quorate.internal.bugs.RetentionReset;
import io.quorate.internal.bugs.ThreadCounts;
import io.quorate.internal.config.BrokerRelease;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.context.FeatureContext;
import io.quorate.internal.facade.FeatureContexts;
import io.quorate.internal.unit.Durations;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.KafkaVersionProbe;
import io.quorate.observe.Section;
import io.quorate.problem.Subject;
import io.quorate.time.Time;
import io.quorate.upgrade.internal.FormerControllers;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.lifecycle.ProcessState;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.ChangeObstacles;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.plan.internal.CidrSupport;
import io.quorate.upgrade.plan.internal.FileValues;
import io.quorate.upgrade.plan.internal.PendingEdits;
import io.quorate.upgrade.plan.internal.PinChange;
import io.quorate.upgrade.plan.internal.StartHazards;
import io.quorate.upgrade.plan.internal.UpgradeSurveyBuilder;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseTable;
import io.quorate.upgrade.version.internal.VersionDetection;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Reads the inputs of an upgrade plan: the cluster state, groups, transactions, traffic, the Kafka release of every node, and information
 * about each host, such as its Java version. The observer changes nothing.
 *
 * <p>Thread-safe. The caller owns {@code Admin} and closes it.
 */
public final class UpgradeObserver {
    private final Admin admin;
    private final @Nullable BrokerLifecycle lifecycle;
    private final Optional<KafkaVersion> target;
    private final ReleaseTable table;
    private final Duration callTimeout;
    private final Map<Integer, Endpoint> controllers;
    private final SocketFactory sockets;
    private final boolean assumeVisible;
    private final Claims claims;
    private final Time time;

    private UpgradeObserver(Builder builder) {
        this.admin = builder.context.admin();
        this.lifecycle = builder.lifecycle;
        this.target = builder.target;
        this.table = builder.table;
        this.callTimeout = builder.callTimeout;
        this.controllers = new TreeMap<>(builder.controllers);
        this.sockets = builder.sockets;
        this.assumeVisible = builder.assumeVisible;
        this.claims = builder.claims;
        this.time = builder.context.time();
    }

    /**
     * Returns a builder with the client and the settings of a {@link Quorate}.
     *
     * @param quorate the instance that provides the client and the settings
     * @return the builder
     */
    public static Builder builder(Quorate quorate) {
        return new Builder(FeatureContexts.of(quorate), quorate.claims());
    }

    /**
     * Observes the cluster once. This method normally blocks for at most a few times the {@linkplain Builder#callTimeout call timeout}. It
     * can take longer if nodes do not respond.
     *
     * @return the observed state. Data that could not be read is reported as a {@link io.quorate.cluster.Gap}, which gives the cause
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public UpgradeSurvey observe() {
        return withCidrAcls(observeClusterAndHosts(), target);
    }

    private UpgradeSurvey withCidrAcls(UpgradeSurvey survey, Optional<KafkaVersion> nextRelease) {
        return nextRelease
                        .filter(release -> CidrSupport.changesWith(
                                release, survey.era(), survey.versions().values()))
                        .isPresent()
                ? UpgradeSurveyBuilder.copyOf(survey)
                        .cidrAcls(CidrAclReader.read(new AdminCalls(admin, callTimeout)))
                        .build()
                : survey;
    }

    private UpgradeSurvey observeClusterAndHosts() {
        AdminCalls calls = new AdminCalls(admin, callTimeout);
        ClusterObserver.Builder observer =
                ClusterObserver.builder(admin).callTimeout(callTimeout).time(time);
        ClusterState state = (assumeVisible ? observer.assumeAllTopicsVisible() : observer)
                .build()
                .observe();
        Nodes nodes = nodesToProbe(state);
        Map<Integer, NodeSoftware> software = nodes.software();
        Era era = era(state, software);
        HostReader hosts = new HostReader(lifecycle, target);
        Map<Integer, DetectedVersion> versions = detectVersions(state, software, hosts);
        Map<Integer, InterBrokerProtocol> protocols = new TreeMap<>();
        software.forEach(
                (node, observed) -> observed.protocol().value().ifPresent(found -> protocols.put(node, found)));
        TrafficReader traffic =
                new TrafficReader(calls.leaders(state.topics().orElse(Map.of()).values()));
        UpgradeSurveyBuilder survey = new UpgradeSurveyBuilder(claims.addTo(state), era)
                .versions(versions)
                .protocols(protocols)
                .migratingControllers(
                        new MigrationReader(nodes.probe(), lifecycle).read(nodes.brokers(), nodes.voters()))
                .hangingTransactions(new TransactionReader(calls).read(state.observedAt()))
                .traffic(traffic.read(nonInternalPartitions(state), state.observedAt()));
        hosts.addTo(survey);
        int level = BrokerRelease.finalizedMetadataVersion(state.features());
        if (target.isPresent() && era == Era.KRAFT && level >= FormerControllers.FIRST_LEVEL_WITH_REGISTRATIONS) {
            survey.registeredControllers(
                    new RegistrationReader(sockets, callTimeout).read(state, activeController(state)));
        }
        // The plan needs to know only whether the groups and their committed offsets can be read, so no lag is read.
        var groups = ConsumerGroups.builder(admin)
                .callTimeout(callTimeout)
                .lagOfReaders(Set.of())
                .build()
                .observe();
        survey.groups(groups.value()
                .map(found -> Observed.of(Set.copyOf(found.keySet()), groups.gaps()))
                .orElseGet(() -> Observed.unavailable(groups.gaps().getFirst())));
        if (era == Era.ZOOKEEPER) {
            zookeeperController(calls).ifPresent(survey::zookeeperController);
        } else if (versions.values().stream()
                .flatMap(version -> version.line().stream())
                .anyMatch(line -> line.major() < 4)) {
            survey.topicsAheadOfTheClock(traffic.aheadOfTheClock(nonInternalPartitions(state), state.observedAt()));
        }
        return survey.build();
    }

    /**
     * Observes the cluster as {@link #observe()} does, and also reads the data needed to validate the request's config changes. This method
     * asks the {@link BrokerLifecycle} (your adapter that stops, updates and starts nodes) whether the changes of every roll can be applied,
     * and what each node would start with.
     *
     * @param request the request that is going to be planned
     * @return the observed state. Data that could not be read is reported as a {@link io.quorate.cluster.Gap}, which gives the cause
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public UpgradeSurvey observe(UpgradeRequest request) {
        UpgradeSurvey plain = withNextStarts(withCidrAcls(observeClusterAndHosts(), request.target()), request);
        boolean hasFiles = plain.nextStarts().values().stream()
                .anyMatch(next -> next.value().isPresent());
        UpgradeSurvey survey = hasFiles || request.changesSettings() || hasDynamicValues(plain.state())
                ? withSettings(plain, request)
                : plain;
        boolean mayPinProtocol =
                survey.era() == Era.ZOOKEEPER && request.target().isPresent();
        if (lifecycle == null || !(request.changesSettings() || mayPinProtocol)) {
            return survey;
        }
        UpgradePlan plan = UpgradePlanner.targeting(request, table).plan(survey);
        Set<Integer> nodes = new TreeSet<>();
        survey.statuses().forEach((node, status) -> {
            if (status.state() != ProcessState.UNKNOWN && plan.roles().containsKey(node)) {
                nodes.add(node);
            }
        });
        return UpgradeSurveyBuilder.copyOf(survey)
                .changeObstacles(new ChangeObstacles(lifecycle, plan, nodes).ofAllRolls())
                .build();
    }

    private UpgradeSurvey withNextStarts(UpgradeSurvey survey, UpgradeRequest request) {
        Map<Integer, Observed<NextStart>> next = new TreeMap<>();
        survey.statuses().forEach((node, status) -> {
            if (lifecycle != null && status.state() != ProcessState.UNKNOWN && request.restarts(node)) {
                next.put(node, lifecycle.nextStart(node, PendingEdits.COMPARED_KEYS));
            }
        });
        return UpgradeSurveyBuilder.copyOf(survey).nextStarts(next).build();
    }

    /** Whether a broker would start with edits, or with another release. */
    private static boolean startsDifferently(UpgradeSurvey survey, int node, BrokerSettings broker) {
        return Optional.ofNullable(survey.nextStarts().get(node))
                .flatMap(Observed::value)
                .filter(next -> !PendingEdits.between(FileValues.loadedBy(broker), next, ConfigChange.NONE)
                                .isEmpty()
                        || !next.release()
                                .equals(Optional.ofNullable(survey.statuses().get(node))
                                        .flatMap(NodeStatus::version)))
                .isPresent();
    }

    /** Whether a dynamic value hides a value of the files that matters at a broker's start. */
    private static boolean hasDynamicValues(ClusterState state) {
        return BrokerSettings.byBroker(state).values().stream()
                .anyMatch(broker -> !RetentionReset.lostTimes(broker).isEmpty()
                        || Stream.concat(ThreadCounts.KEYS.stream(), PinChange.KEYS.stream())
                                .anyMatch(broker::isDynamic));
    }

    private UpgradeSurvey withSettings(UpgradeSurvey survey, UpgradeRequest request) {
        AdminCalls calls = new AdminCalls(admin, callTimeout);
        Map<Integer, Map<String, List<ConfigValue>>> settings = new TreeMap<>();
        // The state has a gap for each broker that does not report its configs.
        calls.configs()
                .describeBrokersWithSynonyms(
                        survey.state().brokerConfigs().orElse(Map.of()).keySet())
                .observed(Subject.Broker::new)
                .orElse(Map.of())
                .forEach((node, config) -> settings.put(node, ConfigCalls.valuesByPrecedence(config)));
        UpgradeSurveyBuilder more = UpgradeSurveyBuilder.copyOf(survey).brokerSettings(settings);
        boolean mayLoseDefaults =
                request.target().filter(StartHazards::resetsRetention).isPresent()
                        || settings.values().stream()
                                .map(BrokerSettings::new)
                                .anyMatch(broker -> ThreadCounts.KEYS.stream().anyMatch(broker::isDynamic));
        // Read the oldest records only if the restart may change what topics inherit: a broker may lose its dynamic
        // defaults, would start with edits or another release, or gets a new default for topics.
        if (mayLoseDefaults
                || settings.entrySet().stream()
                        .anyMatch(broker ->
                                startsDifferently(survey, broker.getKey(), new BrokerSettings(broker.getValue())))
                || Changes.keys(Changes.allWithScopePrefixes(request)).stream()
                        .anyMatch(key -> InheritedConfigs.topicKeyOf(Changes.withoutScopePrefix(key))
                                .isPresent())) {
            Collection<Topic> topics = survey.state().topics().orElse(Map.of()).values();
            more.oldestRecords(Observed.present(OldestRecords.ofTopics(calls.leaders(topics), topics)));
        }
        return more.build();
    }

    private static Set<TopicPartition> nonInternalPartitions(ClusterState state) {
        Set<TopicPartition> all = new HashSet<>();
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            for (int index = 0; index < topic.partitionCount() && !topic.isInternal(); index++) {
                all.add(topic.topicPartition(index));
            }
        }
        return all;
    }

    /**
     * Reads only the Kafka release of each broker. Changes nothing.
     *
     * @return the releases by broker id, in order; if a release is unknown, its {@link DetectedVersion#evidence()} gives the reason
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     */
    public Map<Integer, DetectedVersion> observeBrokerVersions() {
        ClusterState state = ClusterObserver.builder(admin)
                .callTimeout(callTimeout)
                .time(time)
                .sections(EnumSet.noneOf(Section.class))
                .build()
                .observe();
        Nodes nodes = nodesToProbe(state);
        return detectVersions(
                state, nodes.probe().observe(nodes.brokers(), Set.of()), new HostReader(lifecycle, target));
    }

    /**
     * The nodes to probe: the online brokers, and the controllers. {@code voters} also holds the quorum's observers that are not brokers,
     * and the controllers that the builder was given.
     */
    private record Nodes(KafkaVersionProbe probe, Set<Integer> brokers, Set<Integer> voters) {
        Map<Integer, NodeSoftware> software() {
            return probe.observe(brokers, voters);
        }
    }

    private Nodes nodesToProbe(ClusterState state) {
        Map<Integer, Endpoint> probedEndpoints = new HashMap<>();
        Set<Integer> brokers = new TreeSet<>();
        for (Broker broker : state.brokers().orElse(List.of())) {
            if (broker.isOnline()) {
                brokers.add(broker.nodeId());
                probedEndpoints.put(broker.nodeId(), broker.endpoint());
            }
        }
        Set<Integer> voters = new TreeSet<>(controllers.keySet());
        state.quorum().value().ifPresent(quorum -> {
            quorum.voters().stream().map(QuorumReplica::nodeId).forEach(voters::add);
            quorum.observers().stream()
                    .map(QuorumReplica::nodeId)
                    .filter(node -> state.broker(node).isEmpty())
                    .forEach(voters::add);
            Map<Integer, Endpoint> configured = StaticVoters.of(state);
            voters.forEach(node -> endpoint(quorum, node)
                    .or(() -> Optional.ofNullable(configured.get(node)))
                    .ifPresent(found -> probedEndpoints.put(node, found)));
        });
        controllers.forEach((node, endpoint) -> {
            if (!brokers.contains(node)) {
                probedEndpoints.put(node, endpoint);
            }
        });
        return new Nodes(
                new KafkaVersionProbe(new AdminCalls(admin, callTimeout), probedEndpoints, sockets), brokers, voters);
    }

    private Optional<Endpoint> activeController(ClusterState state) {
        return state.quorum()
                .value()
                .filter(quorum -> quorum.leadership().leaderId() >= 0)
                .flatMap(quorum -> {
                    int node = quorum.leadership().leaderId();
                    return Optional.ofNullable(controllers.get(node))
                            .or(() -> endpoint(quorum, node))
                            .or(() -> Optional.ofNullable(StaticVoters.of(state).get(node)));
                });
    }

    private Optional<Endpoint> endpoint(MetadataQuorum quorum, int node) {
        Optional<Endpoint> reported = quorum.endpoints().getOrDefault(node, List.of()).stream()
                .map(ControllerEndpoint::endpoint)
                .findFirst();
        return lifecycle == null
                ? reported
                : reported.or(() -> lifecycle.controllerEndpoint(node).value());
    }

    private static Era era(ClusterState state, Map<Integer, NodeSoftware> software) {
        boolean kraft = state.quorum().value().isPresent()
                || software.values().stream()
                        .map(VersionDetection::era)
                        .flatMap(Optional::stream)
                        .anyMatch(era -> era == Era.KRAFT);
        boolean zookeeper = software.values().stream()
                .map(VersionDetection::era)
                .flatMap(Optional::stream)
                .anyMatch(era -> era == Era.ZOOKEEPER);
        // Without evidence, assume KRaft, whose rules are stricter: a quorum that cannot be observed is never safe.
        return zookeeper && !kraft ? Era.ZOOKEEPER : Era.KRAFT;
    }

    private Map<Integer, DetectedVersion> detectVersions(
            ClusterState state, Map<Integer, NodeSoftware> software, HostReader hosts) {
        VersionDetection detection = VersionDetection.using(table);
        Map<Integer, DetectedVersion> versions = new TreeMap<>();
        for (Broker broker : state.brokers().orElse(List.of())) {
            versions.put(
                    broker.nodeId(),
                    DetectedVersion.unknown(broker.nodeId(), "it is down, and no lifecycle reports it"));
        }
        software.forEach((node, observed) -> versions.put(node, detection.detect(observed)));
        // The lifecycle knows the patch number, which Kafka's protocol does not report.
        versions.replaceAll((node, observed) -> hosts.readStatus(node)
                .flatMap(NodeStatus::version)
                .map(installed -> reconcileVersions(observed, installed, software.containsKey(node)))
                .orElse(observed));
        return versions;
    }

    /**
     * Combines the release detected through Kafka with the one that the lifecycle reports. If their minor releases differ, the result is
     * unknown.
     */
    private static DetectedVersion reconcileVersions(DetectedVersion detected, KafkaVersion installed, boolean isUp) {
        boolean agree =
                detected.line().map(line -> line.equals(installed.line())).orElse(true);
        return agree
                ? DetectedVersion.ofExact(
                        detected.nodeId(),
                        installed,
                        "its lifecycle reports it" + (isUp ? "; " + detected.evidence() : ""))
                : DetectedVersion.unknown(
                        detected.nodeId(),
                        "Kafka reports " + detected.describe() + " (" + detected.evidence()
                                + "), but the lifecycle reports " + installed);
    }

    /** The broker that is the ZooKeeper controller, which a roll restarts last. If it cannot be read, it restarts in its ordinary turn. */
    private static Optional<Integer> zookeeperController(AdminCalls calls) {
        return calls.cluster().readControllerId().observed("controller").orElse(Optional.empty());
    }

    /** Builds an {@link UpgradeObserver}. Not thread-safe. */
    public static final class Builder {
        private final FeatureContext context;
        private final Claims claims;
        private final Map<Integer, Endpoint> controllers = new TreeMap<>();
        private @Nullable BrokerLifecycle lifecycle;
        private Optional<KafkaVersion> target = Optional.empty();
        private ReleaseTable table = ReleaseTable.builtIn();
        private Duration callTimeout;
        private SocketFactory sockets = SocketFactory.getDefault();
        private boolean assumeVisible;

        private Builder(FeatureContext context, Claims claims) {
            this.context = context;
            this.claims = claims;
            this.callTimeout = context.callTimeout();
            this.assumeVisible = context.assumesAllTopicsVisible();
        }

        /**
         * Sets the {@link BrokerLifecycle} adapter through which the observer queries the hosts. If none is set, the observer cannot
         * determine the nodes' patch releases and Java versions, or whether clients use deprecated API versions.
         *
         * @param value the adapter that stops, updates and starts the nodes; only its read-only methods are called
         * @return this builder
         */
        public Builder lifecycle(BrokerLifecycle value) {
            this.lifecycle = value;
            return this;
        }

        /**
         * Sets the release against which the nodes' configs are validated. If not set, the observer does not validate them against a
         * release.
         *
         * @param value the release
         * @return this builder
         */
        public Builder target(KafkaVersion value) {
            this.target = Optional.of(value);
            return this;
        }

        /**
         * Sets the table of known releases. The default is the built-in table.
         *
         * @param value the table
         * @return this builder
         */
        public Builder table(ReleaseTable value) {
            this.table = Objects.requireNonNull(value, "table");
            return this;
        }

        /**
         * Sets the timeout of each call. The default is that of the {@link Quorate}.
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
         * Sets the endpoint of a controller. The default is the endpoint reported by the quorum (Kafka 3.9 or later) or, failing that, by
         * the {@link BrokerLifecycle}. Without an endpoint, the controller's release is unknown.
         *
         * @param nodeId the controller
         * @param endpoint its controller listener
         * @return this builder
         */
        public Builder controller(int nodeId, Endpoint endpoint) {
            controllers.put(nodeId, endpoint);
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
         * authorization. An upgrade is still refused if topics are known to be hidden from the principal.
         *
         * @return this builder
         */
        public Builder assumeAllTopicsVisible() {
            this.assumeVisible = true;
            return this;
        }

        /** {@return the observer} */
        public UpgradeObserver build() {
            return new UpgradeObserver(this);
        }
    }
}
