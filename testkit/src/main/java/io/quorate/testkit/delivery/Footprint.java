// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import io.quorate.testkit.fault.internal.Answers;
import io.quorate.testkit.internal.ClientFeature;
import io.quorate.testkit.internal.Consumers;
import io.quorate.testkit.load.WorkloadException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * The delivery check's reads of the cluster through the admin client. Finds the partitions, groups and transactions that an application
 * uses from what changes in the cluster, so that the faults can aim at them.
 */
final class Footprint implements Outage.View {
    static final String OFFSETS = "__consumer_offsets";
    static final String TRANSACTIONS = "__transaction_state";
    static final String MIN_ISR = "min.insync.replicas";

    /** Longer than the admin client retries by default, so that a failure has Kafka's reason. */
    private static final Answers ANSWERS = new Answers(Duration.ofSeconds(90), WorkloadException::new);

    /** For requests that are repeated while a broker is down. */
    private static final int ATTEMPT_MS = 5_000;

    /**
     * A partition. {@code offsets} is its end offset in a {@link Footprint#sample}, and the growth of that in
     * {@link Footprint#writtenSince}.
     */
    record Partition(TopicPartition name, int leader, List<Integer> replicas, long offsets) {
        boolean isInternal() {
            return name.topic().startsWith("__");
        }

        boolean isReplicated() {
            return replicas.size() > 1;
        }
    }

    /** A consumer group or a streams group. A simple one has only the commits of consumers that assign their partitions themselves. */
    record Group(String groupId, int coordinator, boolean isSimple, List<Member> members) {}

    /** A member of a group, with its assignment. */
    record Member(String id, Set<TopicPartition> partitions) {}

    private final Admin admin;

    Footprint(Admin admin) {
        this.admin = admin;
    }

    /** The end offsets of all partitions that have a leader. */
    List<Partition> sample() throws InterruptedException {
        Map<TopicPartition, TopicPartitionInfo> partitions = new HashMap<>();
        for (var topic : ANSWERS.topics(admin).entrySet()) {
            getIfVisible("topic " + topic.getKey(), topic.getValue()).stream()
                    .flatMap(description -> description.partitions().stream())
                    .filter(info -> leader(info) >= 0)
                    .forEach(info -> partitions.put(new TopicPartition(topic.getKey(), info.partition()), info));
        }
        var ends = admin.listOffsets(
                partitions.keySet().stream().collect(Collectors.toMap(name -> name, name -> OffsetSpec.latest())));
        List<Partition> sample = new ArrayList<>();
        for (Map.Entry<TopicPartition, TopicPartitionInfo> entry : partitions.entrySet()) {
            TopicPartitionInfo info = entry.getValue();
            getIfVisible("end offset of " + entry.getKey(), ends.partitionResult(entry.getKey()))
                    .ifPresent(end -> sample.add(
                            new Partition(entry.getKey(), leader(info), ids(info.replicas()), end.offset())));
        }
        sample.sort(Comparator.comparing(partition -> partition.name().toString()));
        return sample;
    }

    /** The partitions that have been written since a sample, with their current leaders. */
    List<Partition> writtenSince(List<Partition> before) throws InterruptedException {
        Map<TopicPartition, Long> ends = before.stream().collect(Collectors.toMap(Partition::name, Partition::offsets));
        return sample().stream()
                .map(now -> new Partition(
                        now.name(), now.leader(), now.replicas(), now.offsets() - ends.getOrDefault(now.name(), 0L)))
                .filter(partition -> partition.offsets() > 0)
                .toList();
    }

    /** The coordinator of each consumer group that has members. */
    Map<String, Integer> activeGroups() throws InterruptedException {
        return describeGroups().stream()
                .filter(group -> !group.members().isEmpty())
                .collect(Collectors.toMap(Group::groupId, Group::coordinator));
    }

    /** The ids of the members of all consumer groups. */
    Set<String> members() throws InterruptedException {
        return describeGroups().stream()
                .flatMap(group -> group.members().stream())
                .map(Member::id)
                .collect(Collectors.toSet());
    }

    List<Group> describeGroups() throws InterruptedException {
        List<String> groups = get("consumer groups", Consumers.groupIds(admin));
        List<Group> described = new ArrayList<>();
        for (var group : admin.describeConsumerGroups(groups).describedGroups().values()) {
            getIfVisible("consumer groups", group).map(Footprint::group).ifPresent(described::add);
        }
        if (ClientFeature.STREAMS_GROUPS.isAvailable()) {
            described.addAll(StreamsGroups.describe(admin));
        }
        return described;
    }

    private static Group group(ConsumerGroupDescription group) {
        List<Member> members = group.members().stream()
                .map(member ->
                        new Member(member.consumerId(), member.assignment().topicPartitions()))
                .toList();
        return new Group(group.groupId(), group.coordinator().id(), group.isSimpleConsumerGroup(), members);
    }

    /** Whether a producer other than the check's own has written to the transaction log. */
    boolean usesTransactions(List<Partition> written) throws InterruptedException {
        return !leaders(written, TRANSACTIONS).isEmpty() && hasTransaction(state -> true);
    }

    /** Whether a transaction other than the check's own is in a matching state. True if the brokers are too old to tell. */
    boolean hasTransaction(Predicate<TransactionState> state) throws InterruptedException {
        return holdsOrTooOld(() -> get("transactions", admin.listTransactions().all()).stream()
                .anyMatch(one -> !one.transactionalId().startsWith(TopicSource.TRANSACTIONAL_ID_PREFIX)
                        && state.test(one.state())));
    }

    @Override
    public boolean isFenced(int broker) throws InterruptedException {
        try {
            var cluster = admin.describeCluster(new DescribeClusterOptions().timeoutMs(2_000));
            return !ids(get("brokers", cluster.nodes())).contains(broker);
        } catch (WorkloadException e) {
            return false;
        }
    }

    @Override
    public Map<TopicPartition, Outage.Replication> replication(List<String> topics) throws InterruptedException {
        var described = admin.describeTopics(topics, new DescribeTopicsOptions().timeoutMs(ATTEMPT_MS));
        var configs = admin.describeConfigs(
                topics.stream().map(Footprint::resource).toList(), new DescribeConfigsOptions().timeoutMs(ATTEMPT_MS));
        Map<TopicPartition, Outage.Replication> partitions = new HashMap<>();
        try {
            for (TopicDescription topic :
                    get("topics", described.allTopicNames()).values()) {
                Config config = Objects.requireNonNull(
                        get("topic configs", configs.all()).get(resource(topic.name())));
                int minIsr = Integer.parseInt(config.get(MIN_ISR).value());
                topic.partitions()
                        .forEach(info -> partitions.put(
                                new TopicPartition(topic.name(), info.partition()),
                                new Outage.Replication(leader(info), ids(info.isr()), minIsr)));
            }
            return partitions;
        } catch (WorkloadException e) {
            return Map.of();
        }
    }

    /** Whether the producers of some partitions include one of a kind. True if the brokers are too old to tell. */
    boolean hasProducer(List<Partition> partitions, Predicate<ProducerState> kind) throws InterruptedException {
        List<TopicPartition> names = partitions.stream().map(Partition::name).toList();
        return holdsOrTooOld(
                () -> get("producers", admin.describeProducers(names).all()).values().stream()
                        .flatMap(partition -> partition.activeProducers().stream())
                        .anyMatch(kind));
    }

    private static boolean holdsOrTooOld(Waiter.Condition condition) throws InterruptedException {
        try {
            return condition.holds();
        } catch (WorkloadException e) {
            if (e.getCause() instanceof UnsupportedVersionException) {
                return true;
            }
            throw e;
        }
    }

    /** Empty if it cannot be read, because the check does not require that permission. */
    Optional<String> timestampType(String topic) throws InterruptedException {
        try {
            return get(
                            "topic configs",
                            admin.describeConfigs(List.of(resource(topic))).all())
                    .values()
                    .stream()
                    .findFirst()
                    .map(config -> config.get(TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG))
                    .map(ConfigEntry::value);
        } catch (WorkloadException e) {
            return Optional.empty();
        }
    }

    Set<String> topicNames() throws InterruptedException {
        return get("topics", admin.listTopics().names());
    }

    /** The topics of some partitions, without the internal ones. */
    static Set<String> topics(Collection<Partition> partitions) {
        return partitions.stream()
                .filter(partition -> !partition.isInternal())
                .map(partition -> partition.name().topic())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    static ConfigResource resource(String topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic);
    }

    static Set<Integer> leaders(Collection<Partition> partitions, String topic) {
        return partitions.stream()
                .filter(partition -> partition.name().topic().equals(topic))
                .map(Partition::leader)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static int leader(TopicPartitionInfo info) {
        return info.leader() == null || info.leader().isEmpty()
                ? -1
                : info.leader().id();
    }

    private static List<Integer> ids(Collection<Node> nodes) {
        return nodes.stream().map(Node::id).toList();
    }

    static <T> T get(String what, KafkaFuture<T> answer) throws InterruptedException {
        return ANSWERS.get(what, answer);
    }

    /**
     * Waits for an answer, and returns empty for an unknown topic or a denied group. A topic that has just been created is not yet known to
     * every broker, and the principal may be able to list a group but not to describe it.
     */
    static <T> Optional<T> getIfVisible(String what, KafkaFuture<T> answer) throws InterruptedException {
        try {
            return Optional.of(get(what, answer));
        } catch (WorkloadException e) {
            if (e.getCause() instanceof UnknownTopicOrPartitionException
                    || e.getCause() instanceof GroupAuthorizationException) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
