// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.claim.Claims;
import io.quorate.claim.HeldClaim;
import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.ConfigValue.Source;
import io.quorate.cluster.Gap;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OldestRecord;
import io.quorate.cluster.Partition;
import io.quorate.cluster.QuorumReplica;
import io.quorate.cluster.Topic;
import io.quorate.cluster.TopicVisibility;
import io.quorate.group.ConsumerGroup;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.time.Time;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.FileValues;
import io.quorate.upgrade.plan.internal.PinChange;
import io.quorate.upgrade.plan.internal.UpgradeSurveyBuilder;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * A cluster without processes. It changes only while time passes, and time passes only while somebody waits: what a run saw
 * last is still true when it steps, so that whatever it does wrong is its own fault.
 *
 * <p>It judges each stop by itself, knowing nothing of the gate that is being judged.
 */
@CanIgnoreReturnValue
final class SimulatedCluster implements PartialGateway, Time {
    Supplier<Map<String, List<String>>> scramUsers = Map::of;

    static final String ID = "simulated";
    private static final Instant EPOCH = Instant.parse("2026-11-21T00:00:00Z");

    final Map<Integer, SimulatedNode> nodes = new TreeMap<>();
    final List<SimulatedPartition> partitions = new ArrayList<>();
    final Map<String, Integer> features = new TreeMap<>();
    /** What went wrong, by the judge. */
    final List<String> violations = new ArrayList<>();

    final SimulatedLosses losses = new SimulatedLosses(this);

    /** Which nodes were stopped at the same time. */
    final List<Set<Integer>> rounds = new ArrayList<>();

    private final Weather weather;
    Observed<Map<String, ConsumerGroup>> groups = Observed.present(Map.of());
    /** The end of the metadata log; it grows as time passes. */
    long logEnd = 100;

    /** Behind which offset a node must have a snapshot before it can run an older release. */
    long lowered = -1;

    /** Of the quorum's leader. */
    int epoch = 1;

    /** Of every partition. */
    LongSupplier highWatermark = () -> 0;

    /** What Kafka goes on saying, although it is no longer true. */
    Optional<ClusterState> stale = Optional.empty();

    Optional<KafkaException> electionError = Optional.empty();
    Supplier<TopicVisibility> visibility = TopicVisibility::complete;
    String clusterId = ID;
    LongSupplier bytesBehind = () -> 0;

    /** Whether a partition under its min ISR reports its other replicas as eligible leader replicas. */
    boolean hasEligibleReplicas;

    /** Of every replica. */
    LongSupplier logSize = () -> 0;

    ConfigValue.Source minIsrSource = ConfigValue.Source.DYNAMIC_TOPIC;

    /** Each broker's own min.insync.replicas, and the cluster-wide one as -1. */
    final Map<Integer, Integer> minIsrDefaults = new TreeMap<>();

    /** Adds what the simulation does not model, such as configs and disks. */
    UnaryOperator<ClusterState.Builder> details = state -> state;

    UnaryOperator<UpgradeSurveyBuilder> surroundings = survey -> survey;

    /** Dynamic configs, by {@code cluster/KEY} or {@code NODE_ID/KEY}. */
    final Map<String, String> dynamic = new TreeMap<>();

    final Map<String, Instant> oldestRecords = new TreeMap<>();
    IntFunction<Observed<List<String>>> ignoredDefaults = node -> Observed.present(List.of());
    Optional<Gap> brokerSettingsGap = Optional.empty();
    Runnable beforeConfigWrite = () -> {};

    /** Is told of each node that a run stops, while it still runs. */
    IntConsumer beforeStop = nodeId -> {};

    /** Is told of each node that a run has started, even if the process exits at once. */
    IntConsumer afterStart = nodeId -> {};

    /** Is told of each partition for which a run has asked for an election. */
    Consumer<SimulatedPartition> afterElection = partition -> {};

    /** Whether reading an offline broker's static settings times out, so that a run waits for the broker before its last checks. */
    boolean staticSettingsNeedOnlineBroker;

    IntConsumer beforeStaticSettingsRead = broker -> {};

    final SimulatedBrokerList brokerList = new SimulatedBrokerList();
    final SimulatedClaims claims = new SimulatedClaims();

    boolean mayNotDescribeBrokers;
    int minIsr = 2;
    private long now;
    private int leader = -1;
    private boolean open;
    private int lastId;

    /** What happens to the cluster beside the upgrade. */
    interface Weather {
        void blow(SimulatedCluster cluster);

        Weather CALM = cluster -> {};
    }

    SimulatedCluster(Weather weather) {
        this.weather = weather;
        features.put("metadata.version", 21);
    }

    SimulatedNode add(NodeRole role, Optional<String> rack, KafkaVersion version) {
        SimulatedNode node = new SimulatedNode(++lastId, role, rack, version);
        nodes.put(node.nodeId, node);
        return node;
    }

    SimulatedNode node(int nodeId) {
        SimulatedNode node = nodes.get(nodeId);
        if (node == null) {
            throw new IllegalArgumentException("No node " + nodeId);
        }
        return node;
    }

    void addPartition(List<Integer> replicas) {
        partitions.add(new SimulatedPartition("t" + partitions.size(), replicas));
    }

    // Time

    @Override
    public Map<String, List<String>> scramMechanismsByUser() {
        return scramUsers.get();
    }

    @Override
    public Instant now() {
        return EPOCH.plusNanos(now);
    }

    @Override
    public long nanos() {
        return now;
    }

    @Override
    public void sleep(Duration duration) {
        open = false;
        long until = now + duration.toNanos();
        while (now < until) {
            now = Math.min(until, now + Duration.ofMillis(500).toNanos());
            logEnd++;
            weather.blow(this);
            settle();
        }
    }

    /** ISRs and leaders follow what runs. */
    void settle() {
        for (SimulatedNode node : nodes.values()) {
            if (node.exitsAt.filter(at -> at <= now).isPresent()) {
                node.running = false;
                node.exitsAt = Optional.empty();
            }
            if (node.lostUntil.isPresent() && node.lostUntil.get() <= now) {
                node.start(now);
            }
        }
        for (SimulatedPartition partition : partitions) {
            partition.settle(nodes, now);
        }
        if (leader < 0 || !node(leader).isOnline(now)) {
            leader = voters().stream()
                    .filter(node -> node.isOnline(now))
                    .map(node -> node.nodeId)
                    .findFirst()
                    .orElse(-1);
        }
    }

    // What the judge sees

    void stopped(int nodeId) {
        beforeStop.accept(nodeId);
        partitions.forEach(
                partition -> partition.objectionToStop(nodeId, minIsr).ifPresent(violations::add));
        if (node(nodeId).role.isController()) {
            long left = voters().stream()
                    .filter(voter -> voter.nodeId != nodeId && voter.isCaughtUp(now))
                    .count();
            if (left <= voters().size() / 2 && voters().size() > 2) {
                violations.add("node " + nodeId + " was stopped with " + left + " other voters caught up");
            }
        }
        if (!open) {
            rounds.add(new TreeSet<>());
            open = true;
        }
        rounds.getLast().add(nodeId);
    }

    /** Whether a partition waits for this very node. */
    boolean isHeldOffline(int nodeId) {
        return partitions.stream().anyMatch(partition -> partition.leader < 0 && partition.isr.equals(Set.of(nodeId)));
    }

    private List<SimulatedNode> voters() {
        return nodes.values().stream().filter(node -> node.role.isController()).toList();
    }

    // What a run sees

    @Override
    public ClusterState observe() {
        settle();
        if (stale.isPresent()) {
            return stale.get();
        }
        Map<String, Topic> topics = new TreeMap<>();
        Map<String, ConfigSet> configs = new TreeMap<>();
        for (SimulatedPartition partition : partitions) {
            Topic.Builder topic = Topic.builder(partition.topic);
            topics.put(
                    partition.topic,
                    (partition.isInternal ? topic.internal() : topic)
                            .id(new Uuid(partition.incarnation, partition.topic.hashCode()))
                            .partition(Partition.builder(0)
                                    .leader(partition.leader)
                                    .replicas(partition.replicas)
                                    .isr(List.copyOf(partition.isr))
                                    .elr(partition.replicas.stream()
                                            .filter(node -> hasEligibleReplicas
                                                    && partition.isr.size() < minIsr
                                                    && !partition.isr.contains(node))
                                            .toList())
                                    .build())
                            .build());
            configs.put(
                    partition.topic,
                    new ConfigSet(
                            Map.of("min.insync.replicas", new ConfigValue(String.valueOf(minIsr), minIsrSource))));
        }
        ClusterState.Builder state = ClusterState.builder(clusterId, now())
                .brokers(brokers())
                .topics(Observed.present(topics))
                .topicConfigs(Observed.present(configs))
                .reassignments(Observed.present(List.of()))
                .features(Observed.present(new ClusterFeatures(features)))
                .quorum(Observed.present(quorum()));
        return details.apply(state).build();
    }

    @Override
    public ClusterState observeReplicas() {
        ClusterState all = observe();
        return observeBrokers().toBuilder()
                .topics(all.topics())
                .quorum(all.quorum())
                .build();
    }

    @Override
    public ClusterState observeBrokers() {
        settle();
        return ClusterState.builder(clusterId, now())
                .brokers(stale.map(ClusterState::brokers).orElseGet(this::brokers))
                .build();
    }

    private Observed<List<Broker>> brokers() {
        return brokerList.describe(nodes.values(), now);
    }

    @Override
    public HeldClaim claim(Claims.Work work, Set<Integer> nodeIds, String purpose) {
        return claims.take(work, nodeIds);
    }

    @Override
    public ClusterState observeVisibility() {
        return observeBrokers().toBuilder().topicVisibility(visibility.get()).build();
    }

    @Override
    public UpgradeSurvey observeSurvey(UpgradeRequest request) {
        Map<Integer, DetectedVersion> versions = new TreeMap<>();
        nodes.forEach((id, node) -> versions.put(id, DetectedVersion.ofExact(id, node.runs, "simulated")));
        return surroundings
                .apply(new UpgradeSurveyBuilder(observe(), voters().isEmpty() ? Era.ZOOKEEPER : Era.KRAFT)
                        .versions(versions))
                .build();
    }

    @Override
    public FileValues staticSettings(int brokerId, Set<String> keys) {
        beforeStaticSettingsRead.accept(brokerId);
        if (staticSettingsNeedOnlineBroker) {
            settle();
            if (!node(brokerId).isOnline(now)) {
                throw new TimeoutException("Broker " + brokerId + " is offline.");
            }
        }
        Map<String, Optional<String>> found = new TreeMap<>();
        keys.forEach(
                key -> found.put(key, Optional.ofNullable(node(brokerId).loaded.get(key))));
        found.entrySet()
                .removeIf(entry -> entry.getKey().matches(".*password|plugin.mode|super.users|allow.everyone.*")
                        && entry.getValue().isPresent());
        return FileValues.of(found);
    }

    @Override
    public Observed<Map<Integer, BrokerSettings>> brokerSettings() {
        Map<Integer, BrokerSettings> brokers = new TreeMap<>();
        for (int id : observeBrokers().onlineBrokers()) {
            Map<String, List<ConfigValue>> values = new TreeMap<>();
            BiConsumer<String, ConfigValue> add = (key, value) ->
                    values.computeIfAbsent(key, _ -> new ArrayList<>()).add(value);
            dynamic.forEach((name, value) -> {
                boolean isOwn = name.startsWith(id + "/");
                if (isOwn || name.startsWith("cluster/")) {
                    add.accept(
                            name.replaceFirst(".*/", ""),
                            new ConfigValue(value, isOwn ? Source.DYNAMIC_BROKER : Source.DYNAMIC_CLUSTER_DEFAULT));
                }
            });
            Optional.ofNullable(nodes.get(id))
                    .ifPresent(node -> node.loaded.forEach(
                            (key, value) -> add.accept(key, new ConfigValue(value, Source.STATIC_BROKER))));
            Map.of(
                            "log.retention.hours",
                            "168",
                            "log.roll.hours",
                            "168",
                            "log.retention.bytes",
                            "-1",
                            "log.cleanup.policy",
                            "delete",
                            "num.replica.fetchers",
                            "1")
                    .forEach((key, value) -> add.accept(key, new ConfigValue(value, Source.DEFAULT)));
            brokers.put(id, new BrokerSettings(values));
        }
        return brokerSettingsGap.isEmpty() ? Observed.present(brokers) : Observed.unavailable(brokerSettingsGap.get());
    }

    @Override
    public Observed<List<String>> ignoredDefaults(int brokerId) {
        return ignoredDefaults.apply(brokerId);
    }

    @Override
    public Map<String, OldestRecord> oldestRecords(Collection<Topic> topics) {
        return observeOldestRecords().orElse(Map.of());
    }

    Observed<Map<String, OldestRecord>> observeOldestRecords() {
        Map<String, OldestRecord> all = new TreeMap<>();
        partitions.forEach(partition -> all.put(partition.topic, new OldestRecord.Empty()));
        oldestRecords.forEach((topic, time) -> all.put(topic, new OldestRecord.At(time)));
        return Observed.present(all);
    }

    @Override
    public void changePin(PinChange pin) {
        beforeConfigWrite.run();
        dynamic.put(pin.scope() + "/" + pin.key(), String.valueOf(pin.to()));
    }

    @Override
    public Optional<Map<TopicPartition, Long>> logSizes(int brokerId) {
        return Optional.of(partitions.stream()
                .collect(Collectors.toMap(
                        partition -> new TopicPartition(partition.topic, 0), partition -> logSize.getAsLong())));
    }

    @Override
    public OptionalLong bytesBehind(int brokerId, ClusterState state) {
        return OptionalLong.of(bytesBehind.getAsLong());
    }

    @Override
    public boolean answers(int brokerId) {
        return node(brokerId).isOnline(now) && !node(brokerId).refusesLogins();
    }

    @Override
    public Optional<Problem> loginFailure(int brokerId, Duration limit) {
        return node(brokerId).refusesLogins()
                ? Optional.of(
                        Reason.of(Problem.Kind.LOGIN_FAILED, new Subject.Broker(brokerId), "SSL handshake failed"))
                : Optional.empty();
    }

    @Override
    public boolean acceptsNewLogin(int brokerId) {
        return answers(brokerId);
    }

    @Override
    public boolean refusesNewLogin(int brokerId) {
        return node(brokerId).refusesLogins();
    }

    @Override
    public Optional<Problem> denial(int brokerId, Duration limit) {
        return answers(brokerId)
                        && (mayNotDescribeBrokers || node(brokerId).loaded.containsValue(SimulatedLifecycle.DENYING))
                ? Optional.of(
                        Reason.of(Problem.Kind.DENIED, new Subject.Broker(brokerId), "Cluster authorization failed"))
                : Optional.empty();
    }

    @Override
    public Map<TopicPartition, Long> highWatermarks(Set<TopicPartition> wanted) {
        Map<TopicPartition, Long> found = new HashMap<>();
        wanted.forEach(partition -> found.put(partition, highWatermark.getAsLong()));
        return found;
    }

    @Override
    public Map<TopicPartition, Integer> leaderEpochs(Set<TopicPartition> wanted) {
        Map<TopicPartition, Integer> found = new HashMap<>();
        epochs(wanted).forEach((partition, epochs) -> found.put(partition, epochs.leaderEpoch));
        return found;
    }

    Map<TopicPartition, SimulatedEpochs> epochs(Set<TopicPartition> wanted) {
        Map<TopicPartition, SimulatedEpochs> found = new HashMap<>();
        partitions.forEach(partition -> found.put(new TopicPartition(partition.topic, 0), partition.epochs));
        found.keySet().retainAll(wanted);
        return found;
    }

    private MetadataQuorum quorum() {
        boolean hasMajority =
                voters().stream().filter(voter -> voter.isOnline(now)).count() > voters().size() / 2;
        List<QuorumReplica> voters = voters().stream()
                .map(voter -> new QuorumReplica(
                        voter.nodeId,
                        Uuid.ZERO_UUID,
                        new QuorumReplica.Progress(
                                100,
                                Optional.of(voter.running ? now() : EPOCH),
                                Optional.of(voter.isCaughtUp(now) ? now() : now().minusSeconds(60)))))
                .toList();
        return new MetadataQuorum(
                new MetadataQuorum.Leadership(hasMajority ? leader : -1, epoch, logEnd), voters, List.of(), Map.of());
    }

    @Override
    public Map<Integer, DetectedVersion> versions(Set<Integer> nodeIds) {
        Map<Integer, DetectedVersion> found = new TreeMap<>();
        for (int node : nodeIds) {
            found.put(
                    node,
                    node(node).isOnline(now)
                            ? DetectedVersion.ofLine(node, node(node).runs.line(), "simulated")
                            : DetectedVersion.unknown(node, "it is down"));
        }
        return found;
    }

    @Override
    public Map<TopicPartition, KafkaException> electPreferredLeaders(Set<TopicPartition> wanted) {
        if (electionError.isPresent()) {
            return wanted.stream().collect(Collectors.toMap(key -> key, key -> electionError.get()));
        }
        for (SimulatedPartition partition : partitions) {
            if (wanted.contains(new TopicPartition(partition.topic, 0))) {
                partition.elect();
                afterElection.accept(partition);
            }
        }
        return Map.of();
    }

    @Override
    public Observed<Map<String, Integer>> finalizedFeatures(int brokerId) {
        return Observed.present(Map.copyOf(features));
    }

    @Override
    public void changeFeature(String feature, int level, FeatureChange how) {
        if (how == FeatureChange.TRY) {
            return;
        }
        features.put(feature, level);
        if (how == FeatureChange.LOWER_SAFELY) {
            lowered = logEnd++;
        }
        for (SimulatedNode node : nodes.values()) {
            if (level == 30 && node.role.isController() && node.runs.major() < 4) {
                violations.add(
                        "metadata.version 30 was finalized while controller " + node.nodeId + " runs " + node.runs);
            }
        }
    }

    @Override
    public Observed<Map<Integer, Integer>> minIsrDefaults() {
        return Observed.present(Map.copyOf(minIsrDefaults));
    }

    @Override
    public void setClusterMinIsr(int minInSyncReplicas) {
        minIsr = minInSyncReplicas;
        minIsrDefaults.put(-1, minInSyncReplicas);
    }

    @Override
    public Observed<Map<String, ConsumerGroup>> groups() {
        return groups;
    }
}
