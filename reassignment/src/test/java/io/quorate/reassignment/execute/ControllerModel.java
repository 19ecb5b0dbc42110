// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OldestRecord;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.observe.Section;
import io.quorate.reassignment.durability.DurabilityStep;
import io.quorate.reassignment.internal.run.ReplicaTarget;
import io.quorate.reassignment.plan.LogDirMove;
import io.quorate.reassignment.plan.States;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ReplicaInfo;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.BrokerIdNotRegisteredException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.NoReassignmentInProgressException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * A controller and its brokers in memory. With every look each new replica gets a piece of its data. What brokers answer
 * about topics may be one look old. At any call it can fail in any way, and after every call it checks what must hold at
 * every moment.
 */
@CanIgnoreReturnValue
final class ControllerModel implements ModelGateway {
    final Set<TopicPartition> unknownAges = new HashSet<>();
    final Map<String, String> brokerFile = new HashMap<>(Map.of("log.dirs", "/other,/data"));
    static final String CLUSTER = "cluster";

    /** Partitions are larger than what takes no slot. */
    static final long MB = 1 << 20;

    final TreeMap<TopicPartition, PartitionModel> partitions =
            new TreeMap<>(Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition));
    final Map<String, Uuid> topicIds = new TreeMap<>();
    final Map<String, Integer> minIsr = new HashMap<>();
    final TreeSet<Integer> brokers = new TreeSet<>();
    final TreeSet<Integer> online = new TreeSet<>();
    final Map<Integer, Optional<String>> cordoned = new HashMap<>();
    final Map<Integer, String> racks = new HashMap<>();
    final Map<Integer, String> retentionHours = new HashMap<>();
    final LogDirModel logDirs = new LogDirModel();
    final ThrottleModel throttles;
    final Restrictions restrictions = new Restrictions();
    final HarmModel harms = new HarmModel(this);
    private final Set<TopicPartition> meddled = new HashSet<>();
    private final CordonModel cordons = new CordonModel(cordoned);
    private final PartitionModel.Rules rules;
    private final Map<Integer, CallFault> faults = new HashMap<>();
    private Supplier<CallFault> weather = CallFault::none;
    private Map<String, Topic> known = Map.of();
    private long piece = 40 * MB;

    /** How often all topics were listed. */
    int listings;

    /** The next request to reassign or cancel is carried out, and times out. */
    boolean losesNextReply;

    private int calls;
    private int mostAdding = 1;
    private int slots = Integer.MAX_VALUE;
    private int submitted;
    private int mostAway;

    ControllerModel(PartitionModel.Rules rules, int... nodes) {
        this.rules = rules;
        for (int node : nodes) {
            brokers.add(node);
            online.add(node);
        }
        this.throttles = new ThrottleModel(this);
    }

    ControllerModel topic(String name, int minInSyncReplicas, List<List<Integer>> replicas) {
        topicIds.put(name, Uuid.randomUuid());
        minIsr.put(name, minInSyncReplicas);
        for (int i = 0; i < replicas.size(); i++) {
            partitions.put(new TopicPartition(name, i), new PartitionModel(replicas.get(i), 100 * MB));
        }
        known = topics();
        return this;
    }

    /** Gives the brokers these racks, in the order of their ids. */
    ControllerModel inRacks(String... names) {
        brokers.forEach(node -> racks.put(node, names[racks.size()]));
        return this;
    }

    ControllerModel allowingAtOnce(int adding) {
        mostAdding = adding;
        return this;
    }

    ControllerModel allowingSlots(int perBroker) {
        slots = perBroker;
        return this;
    }

    ControllerModel usable(long megabytes) {
        logDirs.usable(megabytes * MB);
        return this;
    }

    void copying(long megabytesWithEachLook) {
        piece = megabytesWithEachLook * MB;
    }

    /** Binaries that know the key, and a metadata.version that does not. */
    ControllerModel withoutCordons() {
        restrictions.cordons =
                Optional.of(new InvalidConfigurationException("it requires metadata.version >= 4.3-IV0"));
        return this;
    }

    /** Lets a call go wrong, counted from 1 and from now. */
    ControllerModel failing(int call, CallFault fault) {
        calls = 0;
        faults.clear();
        faults.put(call, fault);
        return this;
    }

    void alsoFailing(int call, CallFault fault) {
        faults.put(call, fault);
    }

    /** Lets something happen at every call that the run makes. */
    void under(Supplier<CallFault> weather) {
        this.weather = weather;
    }

    void unharmed() {
        calls = 0;
        faults.clear();
        weather = CallFault::none;
    }

    int calls() {
        return calls;
    }

    /** How many partitions were asked for, in all requests. */
    int submitted() {
        return submitted;
    }

    /** Somebody else does it. */
    void meddle(String topic, int index, List<Integer> target) {
        meddled.add(new TopicPartition(topic, index));
        partition(topic, index).reassign(target, rules, online);
    }

    void meddleByCancelling(String topic, int index) {
        partition(topic, index).cancel(online);
    }

    void grow(String topic, List<Integer> replicas) {
        int next = (int) partitions.keySet().stream()
                .filter(partition -> partition.topic().equals(topic))
                .count();
        partitions.put(new TopicPartition(topic, next), new PartitionModel(replicas, 100 * MB));
    }

    void kill(int node) {
        online.remove(node);
        mostAway = Math.max(mostAway, brokers.size() - online.size());
        partitions.values().forEach(partition -> partition.lost(node, online));
    }

    void start(int node) {
        online.add(node);
        partitions.values().forEach(partition -> partition.elect(online));
    }

    /** What others have made of it is not what this run must keep to. */
    void handOver(TopicPartition partition) {
        meddled.add(partition);
    }

    void delete(String topic) {
        topicIds.remove(topic);
        partitions.keySet().removeIf(partition -> partition.topic().equals(topic));
        throttles.forget(topic);
    }

    PartitionModel partition(String topic, int index) {
        return Objects.requireNonNull(partitions.get(new TopicPartition(topic, index)), topic + "-" + index);
    }

    Map<TopicPartition, List<Integer>> replicas() {
        Map<TopicPartition, List<Integer>> all = new HashMap<>();
        partitions.forEach((name, partition) -> all.put(name, List.copyOf(partition.replicas)));
        return all;
    }

    List<OngoingReassignment> ongoing() {
        List<OngoingReassignment> all = new ArrayList<>();
        partitions.forEach((name, partition) -> partition.ongoing(name).ifPresent(all::add));
        return all;
    }

    /** What the next reads of topics return, as from a broker that lags behind. */
    final List<Map<String, Topic>> outdated = new ArrayList<>();

    @Override
    public ClusterState observe(Set<Section> sections, Predicate<String> wanted) {
        return call(Map.of(), () -> {
            ClusterState.Builder seen = ClusterState.builder(CLUSTER, States.NOW)
                    .brokers(Observed.present(brokers.stream()
                            .map(node ->
                                    new Broker(node, new Endpoint("h", 1), racks.get(node), !online.contains(node)))
                            .toList()));
            if (sections.contains(Section.REASSIGNMENTS)) {
                seen.reassignments(Observed.present(ongoing()));
            }
            Map<String, Topic> some = new HashMap<>();
            if (sections.contains(Section.TOPICS)) {
                listings++;
                some.putAll(outdated.isEmpty() ? known : outdated.remove(0));
                some.keySet().removeIf(wanted.negate());
                seen.topics(Observed.present(some));
            }
            if (sections.contains(Section.TOPIC_CONFIGS)) {
                Map<String, ConfigSet> configs = new HashMap<>();
                topicIds.keySet().stream()
                        .filter(wanted)
                        .forEach(topic -> configs.put(
                                topic,
                                new ConfigSet(Map.of(
                                        States.MIN_ISR,
                                        new ConfigValue(
                                                String.valueOf(minIsr.get(topic)), ConfigValue.Source.DEFAULT)))));
                seen.topicConfigs(Observed.present(configs));
            }
            if (sections.contains(Section.LOG_DIRS)) {
                var dirs = logDirs.seen(partitions, online, cordoned);
                dirs.forEach((node, all) -> {
                    if (partitions.values().stream().anyMatch(partition -> partition.failed.contains(node))) {
                        all.add(new LogDir("/failed", Optional.of("I/O error"), Optional.empty(), Map.of()));
                    }
                });
                seen.logDirs(Observed.present(dirs));
            }
            harms.recordLook(some);
            known = topics();
            copy();
            return restrictions.apply(seen.build(), sections);
        });
    }

    @Override
    public ClusterState observeOnly(Set<Section> sections, Set<String> topics, Set<Integer> nodes) {
        int before = listings;
        ClusterState state = ModelGateway.super.observeOnly(sections, topics, nodes);
        listings = before;
        return state;
    }

    @Override
    public Map<Integer, BrokerSettings> brokerSettings(Set<Integer> asked) {
        return asked.stream().collect(Collectors.toMap(node -> node, node -> {
            var hours = new ConfigValue(retentionHours.getOrDefault(node, "720"), ConfigValue.Source.STATIC_BROKER);
            Map<String, List<ConfigValue>> all = new HashMap<>(Map.of("log.retention.hours", List.of(hours)));
            brokerFile.forEach(
                    (key, value) -> all.put(key, List.of(new ConfigValue(value, ConfigValue.Source.STATIC_BROKER))));
            return new BrokerSettings(all);
        }));
    }

    @Override
    public Map<TopicPartition, OldestRecord> oldestRecords(Set<TopicPartition> asked) {
        return asked.stream()
                .filter(partitions::containsKey)
                .filter(name -> !unknownAges.contains(name))
                .collect(Collectors.toMap(name -> name, name -> {
                    boolean isOld = partition(name.topic(), name.partition()).hasOldRecords;
                    return new OldestRecord.At(States.NOW.minus(Duration.ofDays(isOld ? 10 : 0)));
                }));
    }

    private Map<String, Topic> topics() {
        Map<String, Topic> all = new HashMap<>();
        topicIds.forEach((name, id) -> {
            Topic.Builder topic = Topic.builder(name).id(id);
            partitions.forEach((partition, model) -> {
                if (partition.topic().equals(name)) {
                    topic.partition(model.seen(partition.partition()));
                }
            });
            all.put(name, topic.build());
        });
        return all;
    }

    private void copy() {
        for (PartitionModel partition : partitions.values()) {
            for (int node : List.copyOf(partition.replicas)) {
                partition.copy(node, piece, rules, online);
            }
        }
    }

    @Override
    public Map<TopicPartition, KafkaException> reassign(
            Map<TopicPartition, ReplicaTarget> request, FactorChange factorChange) {
        var targets = HarmModel.asKafkaGetsThem(request);
        assertThat(targets).as("a request for nothing").isNotEmpty();
        submitted += targets.size();
        harms.recordAttempt(targets);
        Map<TopicPartition, KafkaException> refusals = new HashMap<>();
        targets.keySet().forEach(partition -> refusals.put(partition, new KafkaException("refused")));
        return call(refusals, () -> {
            Map<TopicPartition, KafkaException> refused = new HashMap<>();
            targets.forEach((name, target) ->
                    reassign(name, target, factorChange).ifPresent(error -> refused.put(name, error)));
            if (losesNextReply) {
                losesNextReply = false;
                CallFault.timeout().run();
            }
            return refused;
        });
    }

    private Optional<KafkaException> reassign(
            TopicPartition name, Optional<List<Integer>> target, FactorChange factorChange) {
        PartitionModel partition = partitions.get(name);
        if (partition == null) {
            return Optional.of(new UnknownTopicOrPartitionException("no " + name));
        }
        if (target.isEmpty()) {
            List<Integer> left = new ArrayList<>(partition.isr);
            left.removeAll(partition.adding);
            left.retainAll(online);
            if (!partition.adding.isEmpty() && left.isEmpty()) {
                return Optional.of(new InvalidReplicaAssignmentException(name + " would need an unclean election"));
            }
            harms.beforeCancellation(name, partition);
            return partition.cancel(online)
                    ? Optional.empty()
                    : Optional.of(new NoReassignmentInProgressException("nothing goes on"));
        }
        if (!brokers.containsAll(target.get())) {
            return Optional.of(new InvalidReplicaAssignmentException("unknown broker in " + target.get()));
        }
        int factor = partition.replicas.size() - partition.adding.size();
        if (factorChange == FactorChange.FORBIDDEN && target.get().size() != factor) {
            return Optional.of(new InvalidReplicationFactorException("factor " + factor + " to " + target.get()));
        }
        Optional<KafkaException> rejection = cordons.rejection(target.get());
        if (rejection.isEmpty()) {
            target.get().stream()
                    .filter(node -> !partition.replicas.contains(node))
                    .forEach(node -> logDirs.create(name, node));
            harms.beforeReassignment(name, partition, target.get());
            partition.reassign(target.get(), rules, online);
        }
        return rejection;
    }

    @Override
    public Map<TopicPartition, KafkaException> electPreferredLeaders(Set<TopicPartition> elections) {
        assertThat(elections).as("a request for nothing").isNotEmpty();
        return call(Map.of(), () -> {
            if (restrictions.elections.isPresent()) {
                return elections.stream()
                        .collect(Collectors.toMap(name -> name, name -> restrictions.elections.orElseThrow()));
            }
            for (TopicPartition name : elections) {
                PartitionModel partition = partitions.get(name);
                if (partition != null && partition.isr.contains(partition.replicas.getFirst())) {
                    harms.beforeElection(name, partition);
                    partition.leader = partition.replicas.getFirst();
                }
            }
            return Map.of();
        });
    }

    @Override
    public Map<LogDirMove, KafkaException> moveLogDirs(Collection<LogDirMove> moves) {
        logDirs.asked();
        return call(Map.of(), () -> logDirs.move(moves));
    }

    @Override
    public Map<LogDirMove, ReplicaInfo> futureReplicas(Set<Integer> asked) {
        return logDirs.futureReplicas();
    }

    @Override
    public Map<Integer, Optional<String>> cordons(Set<Integer> asked) {
        return call(Map.of(), () -> {
            Map<Integer, Optional<String>> found = new HashMap<>();
            asked.forEach(node -> found.put(node, cordoned.getOrDefault(node, Optional.empty())));
            return found;
        });
    }

    @Override
    public void cordon(int broker, Optional<String> logDirs, Consumer<String> warnings) {
        call(Map.of(), () -> {
            if (restrictions.cordons.isPresent()) {
                throw restrictions.cordons.get();
            }
            if (!online.contains(broker)) {
                CallFault.timeout().run();
            }
            if (logDirs.isPresent()) {
                cordoned.put(broker, logDirs);
            } else {
                cordoned.remove(broker);
            }
            if (restrictions.lagging.contains(broker)) {
                warnings.accept("unconfirmed: " + (logDirs.isPresent() ? "cordon" : "uncordon") + " of " + broker);
            }
            return Map.of();
        });
    }

    @Override
    public void setMinIsr(Map<ConfigResource, Integer> values) {
        throw new AssertionError("a reassignment sets no min.insync.replicas");
    }

    @Override
    public void addVoter(String clusterId, DurabilityStep.AddVoter voter) {
        throw new AssertionError("a reassignment adds no voters");
    }

    @Override
    public void removeVoter(String clusterId, int node, Uuid directory) {
        throw new AssertionError("a reassignment takes no votes away");
    }

    @Override
    public void unregister(int broker) {
        if (!call(Map.of(), () -> brokers.remove(broker))) {
            throw new BrokerIdNotRegisteredException("broker " + broker);
        }
    }

    <T> T call(Map<TopicPartition, KafkaException> refusals, CallFault.Effect<T> effect) {
        calls++;
        cordons.tick();
        logDirs.forgetRemoved(partitions);
        try {
            CallFault fault = faults.get(calls);
            return (fault == null ? weather.get() : fault).apply(effect, refusals);
        } finally {
            harms.afterCall();
            checkWhatMustAlwaysHold();
        }
    }

    private void checkWhatMustAlwaysHold() {
        Map<Integer, Integer> into = new HashMap<>();
        partitions.forEach((name, partition) -> {
            if (partition.adding.isEmpty() && !partition.isr.isEmpty()) {
                // Nothing below can fail, and assertions would take most of a long simulation's time.
                return;
            }
            assertThat(partition.isr)
                    .as("ISR of %s, which has lost its data", name)
                    .isNotEmpty();
            assertThat(partition.isWedged() && !meddled.contains(name))
                    .as("%s is wedged", name)
                    .isFalse();
            if (!meddled.contains(name)) {
                assertThat(partition.adding)
                        .as("new replicas of %s at once", name)
                        .hasSizeLessThanOrEqualTo(Math.max(mostAdding, mostAway));
            }
            partition.adding.forEach(node -> into.merge(node, 1, Integer::sum));
        });
        into.forEach((node, count) ->
                assertThat(count).as("copies into broker %s", node).isLessThanOrEqualTo(slots));
    }
}
