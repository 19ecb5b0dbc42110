// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import io.quorate.testkit.load.WorkloadException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** Finds the partitions, groups and transactions that an application uses, from what changes in the cluster. */
final class Footprint {
    static final String OFFSETS = "__consumer_offsets";
    static final String TRANSACTIONS = "__transaction_state";

    /** A partition, with its end offset or with the number of offsets that it has gained. */
    record Partition(TopicPartition name, int leader, List<Integer> replicas, long offsets) {
        boolean isInternal() {
            return name.topic().startsWith("__");
        }
    }

    private final Admin admin;

    Footprint(Admin admin) {
        this.admin = admin;
    }

    /** The end offsets of all partitions that have a leader. */
    List<Partition> sample() throws InterruptedException {
        Set<String> topics =
                get(admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
        Map<TopicPartition, TopicPartitionInfo> partitions = new HashMap<>();
        for (KafkaFuture<TopicDescription> future :
                admin.describeTopics(topics).topicNameValues().values()) {
            try {
                TopicDescription topic = future.get();
                topic.partitions().stream()
                        .filter(info -> info.leader() != null && !info.leader().isEmpty())
                        .forEach(info -> partitions.put(new TopicPartition(topic.name(), info.partition()), info));
            } catch (ExecutionException e) {
                // A topic that has just been created is not yet known to every broker.
                if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
                    throw failure(e);
                }
            }
        }
        var ends = admin.listOffsets(
                partitions.keySet().stream().collect(Collectors.toMap(name -> name, name -> OffsetSpec.latest())));
        List<Partition> sample = new ArrayList<>();
        for (Map.Entry<TopicPartition, TopicPartitionInfo> entry : partitions.entrySet()) {
            TopicPartitionInfo info = entry.getValue();
            try {
                sample.add(new Partition(
                        entry.getKey(),
                        info.leader().id(),
                        info.replicas().stream().map(Node::id).toList(),
                        ends.partitionResult(entry.getKey()).get().offset()));
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
                    throw failure(e);
                }
            }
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
                .collect(Collectors.toMap(ConsumerGroupDescription::groupId, group -> group.coordinator()
                        .id()));
    }

    /** The ids of the members of all consumer groups. */
    Set<String> members() throws InterruptedException {
        return describeGroups().stream()
                .flatMap(group -> group.members().stream())
                .map(MemberDescription::consumerId)
                .collect(Collectors.toSet());
    }

    @SuppressWarnings({"deprecation", "removal"}) // listGroups needs kafka-clients 4.0
    private Collection<ConsumerGroupDescription> describeGroups() throws InterruptedException {
        List<String> groups = get(admin.listConsumerGroups().valid()).stream()
                .map(listing -> listing.groupId())
                .toList();
        return get(admin.describeConsumerGroups(groups).all()).values();
    }

    /** Whether a producer other than the check's own has written to the transaction log. */
    boolean usesTransactions(List<Partition> written) throws InterruptedException {
        if (leaders(written, TRANSACTIONS).isEmpty()) {
            return false;
        }
        try {
            return admin.listTransactions().all().get().stream()
                    .anyMatch(listing -> !listing.transactionalId().startsWith(TopicSource.TRANSACTIONAL_ID_PREFIX));
        } catch (ExecutionException e) {
            if (e.getCause() instanceof UnsupportedVersionException) {
                return true;
            }
            throw failure(e);
        }
    }

    static Set<Integer> leaders(Collection<Partition> partitions, String topic) {
        return partitions.stream()
                .filter(partition -> partition.name().topic().equals(topic))
                .map(Partition::leader)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The Admin client has retried and timed out by the time that its future fails. */
    static <T> T get(KafkaFuture<T> future) throws InterruptedException {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw failure(e);
        }
    }

    private static WorkloadException failure(ExecutionException e) {
        return new WorkloadException("An Admin request of the delivery check failed: " + e.getCause(), e.getCause());
    }
}
