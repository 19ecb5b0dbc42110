// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration.observe;

import io.quorate.Quorate;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OldestRecord;
import io.quorate.cluster.Topic;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.ConfigCalls;
import io.quorate.internal.admin.OldestRecords;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.context.FeatureContext;
import io.quorate.internal.facade.FeatureContexts;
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
import io.quorate.upgrade.plan.internal.UpgradeSurveyBuilder;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import javax.net.SocketFactory;

/**
 * Reads everything that is needed to plan a migration from ZooKeeper to KRaft, in any phase. It changes nothing, and is thread-safe. The
 * caller must close the {@code Admin} client for the brokers. The observer opens and closes its own clients for the controllers.
 */
public final class MigrationObserver {
    private final FeatureContext context;
    private final Quorate quorate;
    private final MigrationRequest request;
    private final MigrationSources sources;

    public MigrationObserver(Quorate quorate, MigrationRequest request, MigrationSources sources) {
        this.context = FeatureContexts.of(quorate);
        this.quorate = quorate;
        this.request = Objects.requireNonNull(request, "request");
        this.sources = sources;
    }

    /**
     * Reads the brokers, the controllers and ZooKeeper. This method normally blocks for at most a few times the
     * call timeout. It can take longer if nodes do not respond.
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
        WayToKafka4 way = WayToKafka4.of(observe(), request, target);
        // The hosts can be asked about a release only once it is known which one is next, so observe a second time.
        return way.next().isEmpty() ? way : WayToKafka4.of(observe(way.next()), request, target);
    }

    private MigrationSurvey observe(Optional<KafkaVersion> next) {
        UpgradeObserver.Builder observer = UpgradeObserver.builder(quorate).sockets(sources.sockets());
        sources.lifecycle().ifPresent(observer::lifecycle);
        next.ifPresent(observer::target);
        UpgradeSurvey observed =
                observer.build().observe(UpgradeRequest.restart().build());
        Map<Integer, NodeSettings> files = new TreeMap<>();
        Map<Integer, Map<String, List<ConfigValue>>> bySource = new TreeMap<>(observed.brokerSettings());
        new SettingsReader(context.admin(), context.callTimeout())
                .read(observed.state().onlineBrokers(), config -> config)
                .orElse(Map.of())
                .forEach((node, config) -> {
                    files.put(node, withAuthorizerSettings(observed, node, SettingsReader.settings(config)));
                    bySource.put(node, ConfigCalls.valuesByPrecedence(config));
                });
        UpgradeSurvey cluster = UpgradeSurveyBuilder.copyOf(observed)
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
    private Observed<Map<String, OldestRecord>> oldestRecords(UpgradeSurvey observed) {
        boolean changesTopicDefault = request.brokerSettings().keySet().stream()
                .anyMatch(key -> InheritedConfigs.topicKeyOf(key).isPresent());
        if (!changesTopicDefault || observed.oldestRecords().isComplete()) {
            return observed.oldestRecords();
        }
        Collection<Topic> topics = observed.state().topics().orElse(Map.of()).values();
        AdminCalls calls = context.calls();
        return Observed.present(OldestRecords.ofTopics(calls.leaders(topics), topics));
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
        sources.lifecycle()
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
        sources.lifecycle()
                .ifPresent(lifecycle -> request.controllers()
                        .keySet()
                        .forEach(controller ->
                                limits.computeIfAbsent(controller, node -> readHostLimits(lifecycle, node))));
        return limits;
    }

    private static Observed<HostLimits> readHostLimits(BrokerLifecycle lifecycle, int node) {
        try {
            return lifecycle.hostLimits(node);
        } catch (IllegalArgumentException e) {
            // The lifecycle has no host for this node, which the run refuses before it changes anything.
            return Observed.unavailable(
                    new Gap("host limits of node " + node, Gap.Category.FAILED, String.valueOf(e.getMessage())));
        }
    }

    private Optional<String> findZooKeeperMismatch(MigrationSurvey survey) {
        if (!survey.note().isComplete()) {
            return Optional.empty(); // reported as a gap
        }
        Set<Integer> candidates = ZooKeeperIdentity.controllerCandidates(
                survey, request.controllers().keySet());
        try {
            return ZooKeeperIdentity.findMismatch(
                    sources.zooKeeper().orElseThrow(),
                    survey.cluster().state().clusterId(),
                    () -> candidates.size() == 1 ? reportedController().orElse(candidates) : candidates);
        } catch (ZooKeeperException e) {
            return Optional.of("could not read which cluster ZooKeeper belongs to: " + e.getMessage());
        }
    }

    private Optional<Set<Integer>> reportedController() {
        return context.calls()
                .cluster()
                .readControllerId()
                .observed("the controller")
                .orElse(Optional.empty())
                .map(Set::of);
    }

    private Optional<String> findQuorumMismatch(MigrationSurvey survey) {
        try (QuorumClient quorum = new QuorumClient(sources.controllers(), context.callTimeout())) {
            return quorum.findClusterMismatch(survey.cluster().state().clusterId());
        }
    }

    /** {@return the request that this observer was built for} */
    public MigrationRequest request() {
        return request;
    }

    /** Finds a problem of the observer's or the lifecycle's set-up that would otherwise show only when the first controllers run. */
    private Optional<String> findSetupObstacle() {
        if (sources.lifecycle().isEmpty()) {
            return Optional.of("no lifecycle is configured, so nodes cannot be restarted");
        }
        if (request.protocol().endsWith("SSL") && sources.sockets().equals(SocketFactory.getDefault())) {
            return Optional.of("controllers will listen with " + request.protocol()
                    + ", but no TLS socket factory is configured: call"
                    + " sockets(ClientSockets.of(clientConfig)) on Upgrades");
        }
        return sources.lifecycle().flatMap(BrokerLifecycle::migrationObstacle);
    }

    /**
     * Queries each node for the state that determines the migration phase, and reads nothing else.
     *
     * @param brokers the ids of the cluster's brokers; those that do not respond are reported in {@link MigrationSigns#unseen()}
     * @return the migration state that each node reports
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public MigrationSigns signs(Set<Integer> brokers) {
        try (QuorumClient quorum = new QuorumClient(sources.controllers(), context.callTimeout())) {
            return new SignReader(context, request, sources, quorum).read(brokers);
        }
    }

    private Observed<Optional<String>> readMigrationZnode() {
        if (sources.zooKeeper().isEmpty()) {
            return Observed.unavailable(
                    new Gap("/migration in ZooKeeper", Gap.Category.NOT_ASKED, "no ZooKeeper access is configured"));
        }
        try {
            return Observed.present(sources.zooKeeper().get().read(ZooKeeperNodes.Place.MIGRATION));
        } catch (ZooKeeperException e) {
            return Observed.unavailable(
                    new Gap("/migration in ZooKeeper", Gap.Category.FAILED, String.valueOf(e.getMessage())));
        }
    }
}
