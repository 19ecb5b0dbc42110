// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.cluster.Observed;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.text.Text;
import io.quorate.internal.topic.ByPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;

/**
 * A consumer group: its state, members, committed offsets and lag.
 *
 * @param groupId the group id
 * @param type classic or consumer (KIP-848); unknown if the brokers do not report it (before Kafka 3.8)
 * @param phase the group state
 * @param members the number of members; empty if the group could not be described
 * @param partitions the partitions for which the group has committed an offset, or that are assigned to its members. The map is sorted by
 *     topic and partition
 * @param assignedTopics the topics currently assigned to its members; empty if the group could not be described
 */
public record ConsumerGroup(
        String groupId,
        GroupType type,
        GroupPhase phase,
        OptionalInt members,
        Observed<Map<TopicPartition, GroupPartition>> partitions,
        Optional<Set<String>> assignedTopics) {
    /** Copies and sorts the partitions. */
    public ConsumerGroup {
        partitions = partitions.map(ByPartition::sorted);
        assignedTopics = assignedTopics.map(Set::copyOf);
    }

    /** {@return a human-readable line with the group's state, member count and lag} */
    public String describe() {
        return "group " + Text.printable(groupId) + ": " + phase + ", "
                + (members.isPresent() ? Text.count(members.getAsInt(), "member") : "members unknown") + ", lag "
                + lag().map(sum -> sum.describe(lossText())).orElse("unknown");
    }

    /**
     * Returns the words for offsets below the log start. If no partition has lost more than one offset, no record need be lost: a group
     * that has read every record of a transaction may commit the offset of its marker, which expires later.
     */
    private String lossText() {
        boolean moreThanAMarker = partitions.orElse(Map.of()).values().stream()
                .anyMatch(one -> one.lag() instanceof PartitionLag.BelowLogStart below && below.lost() > 1);
        return moreThanAMarker ? LagSum.LOST : "expired (possibly only transaction markers)";
    }

    /**
     * {@return the group as a JSON object with {@code groupId}, {@code type}, {@code state}, {@code members}, {@code lag} and
     * {@code partitions}} See {@code docs/json.md}.
     */
    public String toJson() {
        return JsonWriter.lines(GroupJson.group(this));
    }

    /**
     * Returns groups with their lag as a JSON object with the keys {@code complete}, {@code gaps} and {@code value}. The {@code value}
     * contains the groups by id, and {@code gaps} lists the reads that failed.
     *
     * @param groups the result of {@link ConsumerGroups#observe()}
     * @return the JSON
     */
    public static String toJson(Observed<Map<String, ConsumerGroup>> groups) {
        return GroupJson.all(groups, GroupJson::group);
    }

    /** {@return the total lag of the group over all partitions; empty if its committed offsets could not be read} */
    public Optional<LagSum> lag() {
        return partitions.value().map(all -> LagSum.of(all.values()));
    }

    /** {@return the lag of the group by topic, in alphabetical order; empty if its committed offsets could not be read} */
    public Map<String, LagSum> lagByTopic() {
        Map<String, List<GroupPartition>> byTopic = new TreeMap<>();
        partitions
                .orElse(Map.of())
                .forEach((partition, one) -> byTopic.computeIfAbsent(partition.topic(), _ -> new ArrayList<>())
                        .add(one));
        Map<String, LagSum> sums = new TreeMap<>();
        byTopic.forEach((topic, all) -> sums.put(topic, LagSum.of(all)));
        return Collections.unmodifiableMap(sums);
    }
}
