// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.error.KafkaOperationException;
import io.quorate.group.ConsumerGroup;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.OffsetQuery;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.context.FeatureContext;
import io.quorate.internal.topic.RecordTime;
import io.quorate.observe.Section;
import io.quorate.result.Consent;
import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.TopicReport;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/**
 * Lists, reads and creates individual topics, and plans the addition of partitions. To change topics, use {@link TopicReconciler} or
 * {@code Quorate.configs()}; to delete a topic, use {@link TopicDeletion}.
 *
 * <p>Returned topics include the target replicas of their ongoing reassignments if the principal has DESCRIBE on the cluster.
 *
 * <p>Kafka's internal topics, such as {@code __consumer_offsets}, are never created or given more partitions.
 *
 * <p>Thread-safe. The caller owns {@code Admin} and closes it.
 */
public final class TopicOperations {
    private final AdminCalls calls;
    private final boolean assumesAllTopicsVisible;
    private final TopicLookup lookup;
    private final TopicEdits edits;
    private final TopicReconciler reconciler;

    /**
     * For Quorate's own use. Call {@code quorate.topicOperations()} instead.
     *
     * @param context the settings of the {@code Quorate}
     * @param reconciler its reconciler, which plans more partitions
     */
    public TopicOperations(FeatureContext context, TopicReconciler reconciler) {
        this.calls = context.calls();
        this.assumesAllTopicsVisible = context.assumesAllTopicsVisible();
        this.lookup = new TopicLookup(calls);
        this.edits = new TopicEdits(calls);
        this.reconciler = reconciler;
    }

    /**
     * Lists the topics that this principal may describe, including internal topics. Changes nothing.
     *
     * @return the topics by name, in alphabetical order
     * @throws KafkaOperationException if a topic could not be read
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     */
    public SortedMap<String, Topic> list() {
        ClusterState state = lookup.visible();
        TopicLookup.requireNoGaps(state.topics().gaps(), "list topics");
        return new TreeMap<>(lookup.withReassignments(state).topics().orElse(Map.of()));
    }

    /**
     * Reads one topic. Changes nothing.
     *
     * @param topic the topic name
     * @return the topic; empty if it does not exist
     * @throws KafkaOperationException if the topic could not be described, for example because the principal is not authorized
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     */
    public Optional<Topic> observe(String topic) {
        return lookup.withReassignments(lookup.read(topic)).topic(topic);
    }

    /**
     * Reads one topic, and returns it as a human-readable table. Changes nothing.
     *
     * @param topic the topic name
     * @return its id and the configs that are set on it, and a row for each partition with leader, replicas and ISR
     * @throws KafkaOperationException if the topic does not exist or could not be read
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     */
    public String describeTable(String topic) {
        ClusterState state = lookup.withReassignments(lookup.read(topic));
        return TopicSurvey.table(
                state, state.topic(topic).orElseThrow(() -> lookup.missingTopicError("describe", topic)));
    }

    /**
     * Creates a topic with the brokers' {@code num.partitions} and {@code default.replication.factor}. In all other respects, this method
     * works like {@link #create(NewTopic)}.
     *
     * @param topic the topic name
     * @return the topic, read back from the cluster
     * @throws KafkaOperationException if the topic already exists, or the brokers reject it
     */
    @CanIgnoreReturnValue
    public Topic create(String topic) {
        return create(new NewTopic(topic, Optional.empty(), Optional.empty()));
    }

    /**
     * Creates a topic exactly as given, and waits up to the call timeout until each partition has a leader. Needs CREATE and DESCRIBE on
     * the topic.
     *
     * <p>If the request times out, this method succeeds only if the topic exists and matches the request. The topic must have the requested
     * configs. It must also have the requested partition count and replication factor, or the requested replica assignment. Comparing
     * configs needs DESCRIBE_CONFIGS on the topic.
     *
     * <p>With ZooKeeper, a name stays taken until the deletion of its topic has ended. This method waits up to the call timeout for that.
     *
     * @param topic the name, the partition count and replication factor (or the replica assignment), and the configs
     * @return the topic, read back from the cluster
     * @throws KafkaOperationException if the topic already exists, the brokers reject it, or it could not be read back
     */
    @CanIgnoreReturnValue
    public Topic create(NewTopic topic) {
        return edits.create(topic);
    }

    /**
     * Like {@link #create(NewTopic)}, but leaves an existing topic as it is, whatever its settings.
     *
     * @param topic the name, the partition count and replication factor (or the replica assignment), and the configs
     * @return {@code true} if this call created the topic; {@code false} if it already existed. If the request times out and the topic then
     *     exists, the result is {@code true} only if the topic can be confirmed to match the request
     * @throws KafkaOperationException if the brokers reject the topic, or it could not be read back
     */
    @CanIgnoreReturnValue
    public boolean createIfMissing(NewTopic topic) {
        return edits.createIfMissing(topic);
    }

    /**
     * Reads a topic's configs. The result includes every config that is set on the topic or on its brokers. It also includes the configs
     * that affect durability and retention, even if they have their default values. Changes nothing.
     *
     * @param topic the topic name
     * @return the configs with their sources
     * @throws KafkaOperationException if they could not be read
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     */
    public ConfigSet configs(String topic) {
        ClusterState state = lookup.readByName(Set.of(topic), InheritedConfigs.topicKeys());
        TopicLookup.requireNoGaps(state.topicConfigs().gaps(), "read the configs of topic " + topic);
        return Optional.ofNullable(state.topicConfigs().orElse(Map.of()).get(topic))
                .map(ShownConfigs::of)
                .orElseThrow(() -> lookup.missingTopicError("read the configs of", topic));
    }

    /**
     * Finds the groups of any type that have a committed offset in a topic, or that have a member assigned to one of its partitions. A
     * consumer that neither joins a group nor commits cannot be seen. Needs DESCRIBE on the topic and the groups. Changes nothing.
     *
     * @param topic the topic name
     * @return the groups by id, each with all of its topics. The result is partial if ACLs may hide some groups or some of a group's
     *     topics, or if a group or its topics could not be read
     * @throws KafkaOperationException if the topic does not exist or could not be read
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     */
    public Observed<Map<String, ConsumerGroup>> readers(String topic) {
        if (lookup.find(topic).isEmpty()) {
            throw lookup.missingTopicError("find the readers of", topic);
        }
        return TopicReaders.groups(calls, Set.of(topic)).observe().map(all -> {
            Map<String, ConsumerGroup> readers = new TreeMap<>(all);
            readers.values().removeIf(group -> !TopicReaders.reads(group, topic));
            return Collections.unmodifiableMap(readers);
        });
    }

    /**
     * Plans to raise the partition count of an existing topic. This method delegates to {@link TopicReconciler}, so it runs the same checks
     * and needs the same ACLs. Changes nothing. To apply the plan, pass it to {@link TopicReconciler#applyPlan}. Applying the plan fails if
     * the change has a risk that is not in {@code accepted}, or if the topic already has more than {@code total} partitions.
     *
     * @param topic the topic name
     * @param total the partition count afterwards; the plan is empty if the topic has that many
     * @param accepted the risks that you accept. Pass {@link Risk#ORDERING}, because keys will map to other partitions. For a compacted
     *     topic, also pass {@link Risk#DATA_LOSS}. If a group that reads the topic is running, also pass {@link Risk#SKIPPED_RECORDS};
     *     stopped groups are given offset 0 in the new partitions
     * @return a plan that adds the partitions, or that explains why they cannot be added. The plan never creates a topic
     * @throws KafkaOperationException if the topic does not exist or could not be read
     * @throws IllegalArgumentException if the name or the count is invalid
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     */
    public TopicChanges planPartitions(String topic, int total, Risk... accepted) {
        return planPartitions(
                topic,
                total,
                Stream.of(accepted).map(risk -> new TopicConsent(topic, risk)).toList());
    }

    /**
     * Like {@link #planPartitions(String, int, Risk...)}, with consents such as the {@link TopicChanges#requiredConsents()} of an earlier plan.
     *
     * @param topic the topic name
     * @param total the partition count afterwards
     * @param consents the risks that you accept
     * @return a plan that adds the partitions, or that explains why they cannot be added
     */
    public TopicChanges planPartitions(String topic, int total, Collection<? extends Consent> consents) {
        TopicReport report = reconciler.observe(TopicPolicies.builder()
                .topic(TopicPolicy.named(topic).partitions(total).build())
                .build());
        if (report.state().topic(topic).isEmpty()) {
            // Throws if the topic is denied or unreadable, and not missing.
            var _ = lookup.read(topic, "add partitions to topic " + topic);
            throw lookup.missingTopicError("add partitions to", topic);
        }
        return reconciler.plan(report, Mode.RECONCILE, consents.toArray(Consent[]::new));
    }

    /**
     * Finds the first record at or after a time in each partition. Changes nothing.
     *
     * <p>Kafka's lookup by time skips records without a timestamp, although they may be recent. If a partition shows signs of such records,
     * this method returns an earlier offset, so that a consumer that starts there reads them too. That offset follows the last record that
     * is known to be older than {@code time}, or is the log start offset if there is no such record. The method does not fetch records, so
     * it can fail to notice that some have no timestamp.
     *
     * @param topic the topic name
     * @param time the time
     * @return the offset for each partition, which is the log end offset if all of the partition's records are older
     * @throws KafkaOperationException if a partition's offset could not be read
     */
    public SortedMap<Integer, Long> offsetsAt(String topic, Instant time) {
        LeaderCalls leaders = lookup.leadersOf(topic);
        List<TopicPartition> partitions = leaders.partitionsOf(topic);
        // The ends come first, or a record that arrives between the two reads would count as older.
        SortedMap<Integer, Long> ends = TopicLookup.offsets(leaders, partitions, OffsetQuery.END);
        SortedMap<Integer, Long> found = TopicLookup.firstNotOlder(leaders, partitions, RecordTime.clampedMillis(time));
        // Kafka answers -1 where no record is as young as that.
        found.replaceAll((partition, offset) -> offset < 0 ? ends.getOrDefault(partition, 0L) : offset);
        return found;
    }

    /**
     * Reads the log start offsets. Changes nothing.
     *
     * @param topic the topic name
     * @return the offset of the first retained record in each partition
     * @throws KafkaOperationException if a partition's offset could not be read
     */
    public SortedMap<Integer, Long> earliestOffsets(String topic) {
        return lookup.offsets(topic, OffsetQuery.START);
    }

    /**
     * Reads the log end offsets. Changes nothing.
     *
     * @param topic the topic name
     * @return the offset that the next record in each partition will get
     * @throws KafkaOperationException if a partition's offset could not be read
     */
    public SortedMap<Integer, Long> latestOffsets(String topic) {
        return lookup.offsets(topic, OffsetQuery.END);
    }

    /**
     * Looks up an offset in each partition, as {@code kafka-get-offsets.sh --time} does. Changes nothing.
     *
     * @param topic the topic name
     * @param spec the offset to look up; {@code OffsetSpec.maxTimestamp()} needs Kafka 3.0 or later
     * @return the offsets by partition; partitions without such an offset are omitted
     * @throws KafkaOperationException if a partition's offset could not be read
     */
    public SortedMap<Integer, Long> offsets(String topic, OffsetSpec spec) {
        return withoutAbsent(lookup.offsets(topic, query(spec)));
    }

    /**
     * Looks up an offset in the given partitions; the others need not be online. Changes nothing.
     *
     * @param topic the topic name
     * @param partitions the partitions; an empty set selects none
     * @param spec the offset to look up
     * @return the offsets by partition; partitions without such an offset are omitted
     * @throws KafkaOperationException if one of the partitions does not exist or could not be read
     */
    public SortedMap<Integer, Long> offsets(String topic, Set<Integer> partitions, OffsetSpec spec) {
        return withoutAbsent(TopicLookup.offsets(
                lookup.leadersOf(topic),
                partitions.stream()
                        .map(index -> new TopicPartition(topic, index))
                        .toList(),
                query(spec)));
    }

    private static OffsetQuery query(OffsetSpec spec) {
        return OffsetQuery.of("offset", partition -> spec);
    }

    private static SortedMap<Integer, Long> withoutAbsent(SortedMap<Integer, Long> offsets) {
        offsets.values().removeIf(offset -> offset < 0);
        return offsets;
    }

    /**
     * Returns the disk usage of each topic, all replicas included. Needs DESCRIBE on the cluster. Changes nothing.
     *
     * @return bytes by topic, in alphabetical order; partial if a broker or a log dir is offline, and then sums may be too low
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     */
    public Observed<Map<String, Long>> sizes() {
        return TopicSurvey.sizes(lookup.all(Section.LOG_DIRS));
    }

    /**
     * Finds the partitions that match a condition. The conditions correspond to the filter options of {@code kafka-topics.sh --describe}.
     * Only the topics that this principal may describe are searched. Changes nothing.
     *
     * @param condition the filter
     * @return the partitions, in order; partial if ACLs hide topics, or if topic configs or reassignments could not be read
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     */
    public Observed<List<TopicPartition>> partitions(PartitionCondition condition) {
        ClusterState state = switch (condition) {
            case UNAVAILABLE -> lookup.all();
            case UNDER_REPLICATED -> lookup.withReassignments(lookup.all());
            case UNDER_MIN_ISR, AT_MIN_ISR -> lookup.all(Section.TOPIC_CONFIGS);
        };
        return TopicSurvey.partitions(
                assumesAllTopicsVisible
                        ? state.toBuilder()
                                .topicVisibility(state.topicVisibility().acknowledged())
                                .build()
                        : state,
                condition);
    }
}
