// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.delivery.Footprint.Group;
import io.quorate.testkit.delivery.Footprint.Member;
import io.quorate.testkit.delivery.Footprint.Partition;
import io.quorate.testkit.time.Time;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the members and commits of consumer groups for a delivery check, and removes members. Remembers which topics each group reads,
 * which shows the application that the group belongs to.
 */
final class Groups {
    private static final Logger LOGGER = LoggerFactory.getLogger(Groups.class);

    private final TestCluster cluster;
    private final Footprint footprint;

    /** The topics that each group has been observed to read. Remembered, because a group shows no assignment during a rebalance. */
    private final Map<String, Set<String>> topicsByGroup = new HashMap<>();

    Groups(TestCluster cluster, Footprint footprint) {
        this.cluster = cluster;
        this.footprint = footprint;
    }

    /** The groups that have members. Also remembers the topics that they read. */
    Set<String> active() throws InterruptedException {
        return sizes().keySet();
    }

    /** The number of members of each group that has any. Also remembers the topics that the members are assigned. */
    Map<String, Integer> sizes() throws InterruptedException {
        Map<String, Integer> sizes = new TreeMap<>();
        for (Group group : footprint.describeGroups()) {
            group.members().forEach(member -> {
                sizes.merge(group.groupId(), 1, Integer::sum);
                Set<String> read = topicsByGroup.computeIfAbsent(group.groupId(), id -> new HashSet<>());
                member.partitions().forEach(partition -> read.add(partition.topic()));
            });
        }
        return sizes;
    }

    Map<String, Collection<Member>> members() throws InterruptedException {
        Map<String, Collection<Member>> members = new TreeMap<>();
        footprint.describeGroups().forEach(group -> members.put(group.groupId(), group.members()));
        return members;
    }

    /** The topics that a group has been seen to read. */
    Set<String> topicsReadBy(String group) {
        return topicsByGroup.getOrDefault(group, Set.of());
    }

    /** Returns the given groups without those that read the input topic of one of the other applications. */
    Set<String> withoutGroupsOf(Set<String> groups, List<Subject> others) {
        List<String> inputs = others.stream()
                .flatMap(other -> other.check().inputTopicName().stream())
                .toList();
        Set<String> rest = new TreeSet<>(groups);
        rest.removeIf(group -> !Collections.disjoint(topicsReadBy(group), inputs));
        return rest;
    }

    /** Removes all members of a group. A failure is only logged, because dead members also leave when their sessions expire. */
    void removeMembers(String group) throws InterruptedException {
        try {
            var all = new RemoveMembersFromConsumerGroupOptions();
            Footprint.get(
                    "removal of the members of group " + group,
                    cluster.admin().removeMembersFromConsumerGroup(group, all).all());
        } catch (RuntimeException e) {
            LOGGER.debug("The members of group {} were not removed", group, e);
        }
    }

    Map<String, Map<TopicPartition, OffsetAndMetadata>> commits(Collection<String> groups) throws InterruptedException {
        Map<String, Map<TopicPartition, OffsetAndMetadata>> commits = new TreeMap<>();
        for (String group : groups) {
            Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>(Footprint.get(
                    "offsets of group " + group,
                    cluster.admin().listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata()));
            offsets.values().removeIf(offset -> offset == null);
            commits.put(group, offsets);
        }
        return commits;
    }

    /** The lowest commit of some groups in each partition: no restart reads a record below it again. */
    Map<TopicPartition, Long> lowestCommits(Collection<String> groups) throws InterruptedException {
        Map<TopicPartition, Long> lowest = new HashMap<>();
        commits(groups)
                .values()
                .forEach(offsets ->
                        offsets.forEach((partition, commit) -> lowest.merge(partition, commit.offset(), Math::min)));
        return lowest;
    }

    /** Tells the ledgers which items are committed. */
    void noteCommits(Collection<String> groups, List<Subject> subjects) throws InterruptedException {
        Map<TopicPartition, Long> lowest = lowestCommits(groups);
        long now = Time.system().nanos();
        subjects.forEach(subject -> subject.ledger().recordCommits(lowest, now));
    }

    /** The groups whose transactions commit offsets together with records of the output, of a state store, or for another group. */
    Set<String> committingWithOutput(List<Partition> written, Set<String> outputs) throws InterruptedException {
        Set<String> groups = new TreeSet<>();
        for (var group : footprint.activeGroups().entrySet()) {
            // Besides the outputs, a topic that another group reads passes this group's results on.
            Set<String> onward = new HashSet<>(outputs);
            topicsByGroup.forEach((other, read) -> onward.addAll(other.equals(group.getKey()) ? Set.of() : read));
            List<Partition> output = written.stream()
                    .filter(one -> onward.contains(one.name().topic())
                            || one.name().topic().endsWith("-changelog"))
                    .toList();
            // The commit and the records count as one transaction if the producer that made the last commit also writes
            // those partitions.
            OptionalLong producer = OffsetLog.lastCommitProducerId(cluster.node(group.getValue()), group.getKey());
            if (producer.isPresent()
                    && !output.isEmpty()
                    && footprint.hasProducer(output, state -> state.producerId() == producer.getAsLong())) {
                groups.add(group.getKey());
            }
        }
        return groups;
    }
}
