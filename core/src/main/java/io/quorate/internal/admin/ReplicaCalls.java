// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.cluster.Observed;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Topic;
import io.quorate.internal.topic.ByPartition;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterPartitionReassignmentsOptions;
import org.apache.kafka.clients.admin.AlterReplicaLogDirsOptions;
import org.apache.kafka.clients.admin.DescribeLogDirsOptions;
import org.apache.kafka.clients.admin.DescribeProducersOptions;
import org.apache.kafka.clients.admin.DescribeProducersResult.PartitionProducerState;
import org.apache.kafka.clients.admin.ElectLeadersOptions;
import org.apache.kafka.clients.admin.ListPartitionReassignmentsOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.NotControllerException;

/**
 * The {@code Admin} calls about replicas: reassignments, leader elections, log dirs and producer state. Callers get an instance from
 * {@link AdminCalls}, which describes how reads and writes report errors.
 */
public final class ReplicaCalls {
    /** Kafka applies a request for 10,000 partitions only in part, and answers it with an unknown error (observed on 4.3.1). */
    private static final int MAX_PARTITIONS = 500;

    private static final String REASSIGNMENTS_SUBJECT = "reassignments";

    private final AdminCalls calls;
    private final Admin admin;

    ReplicaCalls(AdminCalls calls) {
        this.calls = calls;
        this.admin = calls.admin();
    }

    public Reply<Map<TopicPartition, PartitionReassignment>> listReassignments() {
        return calls.read(Call.withoutKeys(
                                "ListPartitionReassignments",
                                timeoutMs -> admin.listPartitionReassignments(
                                                new ListPartitionReassignmentsOptions().timeoutMs(timeoutMs))
                                        .reassignments())
                        .sharedAs()
                        .needsClusterAcl(AclOperation.DESCRIBE))
                .map(LinkedHashMap::new);
    }

    /** Lists the reassignments of only these partitions, so that the response does not grow with the reassignments of other topics. */
    public Reply<Map<TopicPartition, PartitionReassignment>> listReassignments(Set<TopicPartition> partitions) {
        if (partitions.isEmpty()) {
            return Map::of;
        }
        return calls.read(Call.withoutKeys(
                        "ListPartitionReassignments",
                        timeoutMs -> admin.listPartitionReassignments(
                                        partitions, new ListPartitionReassignmentsOptions().timeoutMs(timeoutMs))
                                .reassignments())
                .needsClusterAcl(AclOperation.DESCRIBE));
    }

    /** Sends the request for all reassignments, and returns a supplier that waits for them. */
    public Supplier<Observed<List<OngoingReassignment>>> requestAllReassignments() {
        return listReassignments().map(ReplicaCalls::toSortedReassignments).observedLater(REASSIGNMENTS_SUBJECT);
    }

    /** Reads the reassignments of these topics and waits for them. That takes one request, or none if there are no topics. */
    public Observed<List<OngoingReassignment>> observeReassignments(Collection<Topic> topics) {
        return listReassignments(new HashSet<>(LeaderCalls.allPartitionsOf(topics)))
                .map(ReplicaCalls::toSortedReassignments)
                .observed(REASSIGNMENTS_SUBJECT);
    }

    private static List<OngoingReassignment> toSortedReassignments(Map<TopicPartition, PartitionReassignment> listed) {
        return listed.entrySet().stream()
                .sorted(Map.Entry.comparingByKey(ByPartition.ORDER))
                .map(entry -> new OngoingReassignment(
                        entry.getKey(),
                        entry.getValue().replicas(),
                        entry.getValue().addingReplicas(),
                        entry.getValue().removingReplicas()))
                .toList();
    }

    /** Starts reassignments, and returns the error of each partition that failed. An empty target cancels the partition's reassignment. */
    public Map<TopicPartition, KafkaException> reassign(
            Map<TopicPartition, Optional<NewPartitionReassignment>> targets,
            Supplier<AlterPartitionReassignmentsOptions> options) {
        return calls.write(
                targets.keySet(),
                new Call<TopicPartition, Void>(
                                "AlterPartitionReassignments",
                                (batch, timeoutMs) -> admin.alterPartitionReassignments(
                                                AdminCalls.subset(targets, batch),
                                                options.get().timeoutMs(timeoutMs))
                                        .values()::get)
                        .maxKeysPerBatch(MAX_PARTITIONS)
                        .needsClusterAcl(AclOperation.ALTER));
    }

    public Map<TopicPartition, KafkaException> electPreferredLeaders(Collection<TopicPartition> partitions) {
        return electLeaders(ElectionType.PREFERRED, partitions);
    }

    /** Also adds each partition to {@code notNeeded} for which the controller answers that its preferred replica already leads. */
    public Map<TopicPartition, KafkaException> electPreferredLeaders(
            Collection<TopicPartition> partitions, Set<TopicPartition> notNeeded) {
        // The client's thread records the answers, possibly after the call has timed out.
        Set<TopicPartition> answered = ConcurrentHashMap.newKeySet();
        Map<TopicPartition, KafkaException> failures = electLeaders(ElectionType.PREFERRED, partitions, answered);
        answered.stream().filter(partition -> !failures.containsKey(partition)).forEach(notNeeded::add);
        return failures;
    }

    /**
     * Requests an election, and returns the error of each partition that failed. An election that is not needed is not a failure. An
     * unclean election takes the first live replica in the partition's replica list.
     */
    public Map<TopicPartition, KafkaException> electLeaders(ElectionType type, Collection<TopicPartition> partitions) {
        return electLeaders(type, partitions, ConcurrentHashMap.newKeySet());
    }

    private Map<TopicPartition, KafkaException> electLeaders(
            ElectionType type, Collection<TopicPartition> partitions, Set<TopicPartition> notNeeded) {
        Map<TopicPartition, KafkaException> failures = sendElection(type, partitions, notNeeded);
        if (failures.values().stream().anyMatch(NotControllerException.class::isInstance)) {
            // Admin would send the caller's next attempts to the former controller too, until its metadata expires.
            // Listing a reassignment makes Admin find the new controller. The listing needs DESCRIBE on the cluster,
            // which the election's ALTER implies.
            var _ = listReassignments(Set.of(partitions.iterator().next())).error();
        }
        return failures;
    }

    /** Kafka reports the errors of partitions inside a successful result. This turns them into failures, except ELECTION_NOT_NEEDED. */
    private Map<TopicPartition, KafkaException> sendElection(
            ElectionType type, Collection<TopicPartition> partitions, Set<TopicPartition> notNeeded) {
        return calls.write(
                partitions,
                new Call<TopicPartition, TopicPartition>("ElectLeaders", (batch, timeoutMs) -> {
                            var result = admin.electLeaders(
                                            type, new HashSet<>(batch), new ElectLeadersOptions().timeoutMs(timeoutMs))
                                    .partitions();
                            return partition -> result.thenApply(errors -> {
                                Throwable error = errors.getOrDefault(partition, Optional.empty())
                                        .orElse(null);
                                if (error != null && AdminErrors.classify(error) != AdminErrors.Kind.ALREADY_DONE) {
                                    throw error instanceof KafkaException kafkaError
                                            ? kafkaError
                                            : new KafkaException(error);
                                }
                                if (error != null) {
                                    notNeeded.add(partition);
                                }
                                return partition;
                            });
                        })
                        .maxKeysPerBatch(MAX_PARTITIONS)
                        .needsClusterAcl(AclOperation.ALTER));
    }

    public <T> Replies<Integer, T> describeLogDirs(
            Collection<Integer> brokers, Function<Map<String, LogDirDescription>, T> convert) {
        return calls.read(
                brokers,
                new Call<Integer, T>(
                                "DescribeLogDirs",
                                (batch, timeoutMs) -> Call.converted(
                                        admin.describeLogDirs(batch, new DescribeLogDirsOptions().timeoutMs(timeoutMs))
                                                .descriptions()::get,
                                        convert))
                        .maxKeysPerBatch(1)
                        .needsClusterAcl(AclOperation.DESCRIBE));
    }

    /** Reads the producer state of one broker's replicas. The request needs no leader, so it also works while a partition is offline. */
    public Replies<TopicPartition, PartitionProducerState> describeProducers(
            int broker, Collection<TopicPartition> partitions) {
        return calls.read(
                partitions,
                new Call<TopicPartition, PartitionProducerState>("DescribeProducers", (batch, timeoutMs) -> {
                            var options = new DescribeProducersOptions().brokerId(broker);
                            return admin.describeProducers(batch, options.timeoutMs(timeoutMs))::partitionResult;
                        })
                        .needsAcl(partition -> RequiredAcl.topic(AclOperation.READ, partition.topic())));
    }

    public Map<TopicPartitionReplica, KafkaException> moveToLogDirs(Map<TopicPartitionReplica, String> targets) {
        return calls.write(
                targets.keySet(),
                new Call<TopicPartitionReplica, Void>(
                                "AlterReplicaLogDirs",
                                (batch, timeoutMs) -> admin.alterReplicaLogDirs(
                                                AdminCalls.subset(targets, batch),
                                                new AlterReplicaLogDirsOptions().timeoutMs(timeoutMs))
                                        .values()::get)
                        .maxKeysPerBatch(MAX_PARTITIONS)
                        .needsClusterAcl(AclOperation.ALTER));
    }
}
