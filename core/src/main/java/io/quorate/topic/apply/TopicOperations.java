// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.availability.ElrImpact;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.RecordTime;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.OffsetQuery;
import io.quorate.internal.admin.Recheck;
import io.quorate.internal.admin.WriteMode;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.Section;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Operations on single topics: list, read, set configs, add partitions, delete. To keep a set of topics as declared, use
 * {@link TopicReconciler}.
 *
 * <p>Topics that are returned know the targets of their reassignments if the principal has DESCRIBE on the cluster.
 *
 * <p>Thread-safe. The caller owns {@code Admin} and closes it.
 */
public final class TopicOperations {
    private final AdminCalls calls;

    private TopicOperations(Admin admin, Duration callTimeout) {
        this.calls = new AdminCalls(admin, callTimeout);
    }

    /**
     * Returns the operations, with a deadline of 10 s for each call.
     *
     * @param admin a client of the cluster; the caller closes it
     * @return the operations
     */
    public static TopicOperations using(Admin admin) {
        return new TopicOperations(admin, Duration.ofSeconds(10));
    }

    /**
     * Returns the operations with another deadline.
     *
     * @param admin a client of the cluster; the caller closes it
     * @param callTimeout the deadline of each call, more than zero
     * @return the operations
     */
    public static TopicOperations using(Admin admin, Duration callTimeout) {
        return new TopicOperations(admin, callTimeout);
    }

    /**
     * Lists the topics that this principal may describe, Kafka's own too. Changes nothing.
     *
     * @return by name, in alphabetical order
     * @throws TopicOperationException if one of them could not be read
     * @throws io.quorate.observe.ClusterObservationException if no broker answers
     */
    public SortedMap<String, Topic> list() {
        ClusterState state = observer(Set.of(), true).observe();
        complete(state.topics().gaps(), "list topics");
        return new TreeMap<>(withTargets(state).topics().orElse(Map.of()));
    }

    /**
     * Reads one topic. Changes nothing.
     *
     * @param topic its name
     * @return the topic; empty if it does not exist
     * @throws TopicOperationException if that could not be found out, for example because it is denied
     * @throws io.quorate.observe.ClusterObservationException if no broker answers
     * @deprecated use {@link #observe}, which does the same: elsewhere {@code describe} is text for people
     */
    @Deprecated
    public Optional<Topic> describe(String topic) {
        return observe(topic);
    }

    /**
     * Reads one topic. Changes nothing.
     *
     * @param topic its name
     * @return the topic; empty if it does not exist
     * @throws TopicOperationException if that could not be found out, for example because it is denied
     * @throws io.quorate.observe.ClusterObservationException if no broker answers
     */
    public Optional<Topic> observe(String topic) {
        return withTargets(read(topic)).topic(topic);
    }

    private Optional<Topic> find(String topic) {
        return read(topic).topic(topic);
    }

    private ClusterState read(String topic) {
        ClusterState state = observer(Set.of(topic), false).observe();
        complete(state.topics().gaps(), "describe topic " + topic);
        return state;
    }

    /** Only a topic with a replica out of sync can be in a reassignment, so the controller is usually not asked. */
    private ClusterState withTargets(ClusterState state) {
        List<Topic> outOfSync = state.topics().orElse(Map.of()).values().stream()
                .filter(topic -> !topic.partitions().stream().allMatch(Partition::isFullyInSync))
                .toList();
        return state.toBuilder()
                .reassignments(calls.replicas().ongoing(outOfSync))
                .build();
    }

    /**
     * Reads the configs of a topic that are set on it or on its brokers, or decide about safety and retention. Changes nothing.
     *
     * @param topic its name
     * @return the configs with where each comes from
     * @throws TopicOperationException if they could not be read
     * @throws io.quorate.observe.ClusterObservationException if no broker answers
     */
    public ConfigSet configs(String topic) {
        ClusterState state = ShownConfigs.observe(calls, topic);
        complete(state.topicConfigs().gaps(), "read the configs of topic " + topic);
        return Optional.ofNullable(state.topicConfigs().orElse(Map.of()).get(topic))
                .map(ShownConfigs::of)
                .orElseThrow(() -> absent("read the configs of", topic));
    }

    /**
     * Adds partitions. Keys go to other partitions from then on, and partitions are never taken away again.
     *
     * <p>Refuses while a reassignment could give the new partitions a wrong replication factor: Kafka copies the length of an existing
     * replica list, which then holds old and new replicas. Without DESCRIBE on the cluster, a reassignment is ruled out by a partition
     * with as many replicas, all in sync. Kafka offers no way to exclude one that starts between the check and the write.
     *
     * @param topic its name
     * @param from how many it has, so that two who add at once do not add twice
     * @param to how many it will have
     * @throws TopicOperationException if it has another number, a reassignment interferes, or the brokers refuse
     */
    public void addPartitions(String topic, int from, int to) {
        Topic seen = find(topic).orElseThrow(() -> absent("add partitions to", topic));
        if (seen.partitionCount() != from) {
            throw new TopicOperationException(
                    "Did not add partitions to topic " + topic + ": it has " + seen.partitionCount() + ", not " + from
                            + ". Read it again before you decide.",
                    null);
        }
        PartitionGrowth.objection(seen, calls.replicas().ongoing(List.of(seen))).ifPresent(reason -> {
            throw new TopicOperationException("Did not add partitions to topic " + topic + ": " + reason + ".", null);
        });
        write(
                "add partitions to topic " + topic,
                () -> AdminErrors.throwFirst(
                        calls.topics().addPartitions(Map.of(topic, NewPartitions.increaseTo(to)), WriteMode.APPLY)),
                () -> find(topic)
                        .filter(now -> now.id().equals(seen.id()))
                        .map(now -> Recheck.of(now.partitionCount() == to, now.partitionCount() == from))
                        .orElse(Recheck.UNKNOWN));
    }

    /**
     * Sets configs of a topic, all or none. Refuses {@code min.insync.replicas} while an ISR is not full and the cluster keeps
     * eligible leader replicas ({@link ElrImpact}).
     *
     * @param topic its name
     * @param values by key
     * @throws TopicOperationException if the brokers refuse, or that cost eligible leader replicas
     */
    public void setConfigs(String topic, Map<String, String> values) {
        alter(
                topic,
                values.entrySet().stream()
                        .map(entry -> new AlterConfigOp(
                                new ConfigEntry(entry.getKey(), entry.getValue()), AlterConfigOp.OpType.SET))
                        .toList());
    }

    /**
     * Removes configs from a topic, all or none: the brokers' defaults hold then. Refuses {@code min.insync.replicas} as {@link
     * #setConfigs} does.
     *
     * @param topic its name
     * @param keys which
     * @throws TopicOperationException if the brokers refuse
     */
    public void removeConfigs(String topic, Set<String> keys) {
        alter(
                topic,
                keys.stream()
                        .map(key -> new AlterConfigOp(new ConfigEntry(key, ""), AlterConfigOp.OpType.DELETE))
                        .toList());
    }

    /**
     * Deletes a topic with all its records, for good. The id makes sure that it is the one that was meant: the brokers
     * delete by id, so a topic of the same name that was created meanwhile stays. Needs Kafka 3.1.
     *
     * @param topic its name
     * @param id its id
     * @throws TopicOperationException if the topic has another id or does not exist, or the brokers refuse; nothing is
     *     deleted then
     */
    public void delete(String topic, Uuid id) {
        Topic seen = find(topic).orElseThrow(() -> absent("delete", topic));
        if (seen.id().equals(Uuid.ZERO_UUID)) {
            throw new TopicOperationException(
                    "Did not delete topic " + topic
                            + ": the cluster reports no topic ids (Kafka 2.8 added them), so a recreated topic cannot be detected. Delete it by name with Admin.deleteTopics.",
                    null);
        }
        if (!seen.id().equals(id)) {
            throw new TopicOperationException(
                    "Did not delete topic " + topic + ": its id is " + seen.id() + ", not " + id
                            + ". It is another topic of the same name; look at it before you delete it.",
                    null);
        }
        write(
                "delete topic " + topic,
                () -> calls.topics().delete(topic, id),
                () -> Recheck.appliedIf(
                        find(topic).filter(now -> now.id().equals(id)).isEmpty()));
    }

    /**
     * Finds the first record at or after a time in each partition. Changes nothing.
     *
     * @param topic its name
     * @param time the time
     * @return by partition, the offset; where there is no such record, the end of the partition
     * @throws TopicOperationException if one of them could not be read
     */
    public SortedMap<Integer, Long> offsetsAt(String topic, Instant time) {
        SortedMap<Integer, Long> found = offsets(topic, OffsetQuery.atTime(partition -> RecordTime.millis(time)));
        SortedMap<Integer, Long> ends = offsets(topic, OffsetQuery.END);
        // Kafka answers -1 where no record is as young as that.
        found.replaceAll((partition, offset) -> offset < 0 ? ends.getOrDefault(partition, offset) : offset);
        return found;
    }

    /**
     * Finds where each partition begins. Changes nothing.
     *
     * @param topic its name
     * @return by partition, the offset of the first record that is still there
     * @throws TopicOperationException if one of them could not be read
     */
    public SortedMap<Integer, Long> earliestOffsets(String topic) {
        return offsets(topic, OffsetQuery.START);
    }

    /**
     * Finds where each partition ends. Changes nothing.
     *
     * @param topic its name
     * @return by partition, the offset that the next record gets
     * @throws TopicOperationException if one of them could not be read
     */
    public SortedMap<Integer, Long> latestOffsets(String topic) {
        return offsets(topic, OffsetQuery.END);
    }

    private SortedMap<Integer, Long> offsets(String topic, OffsetQuery query) {
        Topic seen = find(topic).orElseThrow(() -> absent("read offsets of", topic));
        SortedMap<Integer, Long> offsets = new TreeMap<>();
        calls.leaders(List.of(seen))
                .offsets(query, LeaderCalls.partitions(List.of(seen)))
                .forEach((partition, reply) -> {
                    try {
                        offsets.put(partition.partition(), reply.get());
                    } catch (KafkaException e) {
                        throw failed("read the offset of " + partition, e);
                    }
                });
        return offsets;
    }

    private void alter(String topic, List<AlterConfigOp> operations) {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        Set<String> keys = operations.stream()
                .map(operation -> operation.configEntry().name())
                .collect(Collectors.toSet());
        ClusterState before = observer(Set.of(topic), false).observe();
        ElrImpact.objection(before, resource, keys).ifPresent(reason -> {
            throw new TopicOperationException("Did not change configs of topic " + topic + ": " + reason + ".", null);
        });
        write(
                "change configs of topic " + topic,
                () -> AdminErrors.throwFirst(calls.configs().alter(Map.of(resource, operations), WriteMode.APPLY)),
                () -> {
                    ClusterState now = observer(Set.of(topic), false).observe();
                    ConfigSet configs = now.topicConfigs().orElse(Map.of()).get(topic);
                    return configs == null
                            ? Recheck.UNKNOWN
                            : Recheck.of(
                                    TopicWrites.isApplied(operations, configs),
                                    configs.equals(before.topicConfigs()
                                                    .orElse(Map.of())
                                                    .get(topic))
                                            && ElrImpact.objection(now, resource, keys)
                                                    .isEmpty());
                });
    }

    private static void write(String what, Runnable write, Supplier<Recheck> recheck) {
        try {
            AdminCalls.writeAndRecheck(write, recheck);
        } catch (KafkaException e) {
            throw failed(what, e);
        }
    }

    private static TopicOperationException failed(String what, KafkaException error) {
        return new TopicOperationException("Did not " + what + ": " + AdminErrors.reason(error), error);
    }

    private static void complete(List<Gap> gaps, String what) {
        if (!gaps.isEmpty()) {
            throw new TopicOperationException(
                    "Did not " + what + ": " + gaps.stream().map(Gap::describe).collect(Collectors.joining("; ")),
                    null);
        }
    }

    private static TopicOperationException absent(String what, String topic) {
        return new TopicOperationException(
                "Did not " + what + " topic " + topic + ": it does not exist. Check the name and the cluster.", null);
    }

    private ClusterObserver observer(Set<String> names, boolean all) {
        return ClusterObserver.builder(calls.admin())
                .callTimeout(calls.callTimeout())
                .withoutVisibilityCheck()
                .sections(
                        all
                                ? EnumSet.of(Section.TOPICS)
                                : EnumSet.of(Section.TOPICS, Section.TOPIC_CONFIGS, Section.FEATURES))
                .topics(name -> all || names.contains(name))
                .topicsByName(names)
                .build();
    }
}
