// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.probe;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.error.KafkaOperationException;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.Recheck;
import io.quorate.internal.admin.TopicCalls;
import io.quorate.internal.admin.WriteMode;
import io.quorate.internal.text.Text;
import io.quorate.internal.topic.ReplicationFactorEvidence;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.Section;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.TopicConfig;

/** Creates or grows the topic of a {@link BrokerProbe}, so that each online broker is the preferred leader of one partition. */
final class ProbeTopic {
    private static final int REPLICAS = 3;

    private final String name;
    private final Duration timeout;
    private int requestedPartitions;

    ProbeTopic(String name, Duration timeout) {
        this.name = name;
        this.timeout = timeout;
    }

    /** Returns the partition count that {@link #prepare} requested; 0 if it did not try to create or grow the topic. */
    int requestedPartitions() {
        return requestedPartitions;
    }

    String prepare(Admin admin) {
        ClusterState state = observe(admin);
        List<Integer> brokers = List.copyOf(state.onlineBrokers());
        Optional<Topic> seen = state.topic(name);
        if (seen.flatMap(Topic::replicaGap).isPresent()) {
            return "Topic " + name
                    + " exists. The cluster does not report replicas, so only its current leaders are probed.";
        }
        int replicas = seen.map(topic -> topic.replicationFactor(0)).orElse(Math.min(REPLICAS, brokers.size()));
        List<List<Integer>> missing = missingAssignments(brokers, seen, replicas);
        if (missing.isEmpty()) {
            return "Topic " + name + " has a partition for each of the brokers " + brokers + ".";
        }
        Optional<Reason> objection = seen.flatMap(topic -> ReplicationFactorEvidence.findObjectionToAddingPartitions(
                topic, new AdminCalls(admin, timeout).replicas().observeReassignments(List.of(topic))));
        if (objection.isPresent()) {
            return "Did not add partitions to topic " + name + ": " + objection.get() + ".";
        }
        try {
            if (seen.isEmpty()) {
                requestedPartitions = missing.size();
                create(admin, missing, replicas);
                return "Created topic " + name + " with a partition for each of the brokers " + brokers + ".";
            }
            requestedPartitions = seen.get().partitionCount() + missing.size();
            grow(admin, requestedPartitions, missing);
            return "Added " + Text.count(missing.size(), "partition") + " to topic " + name + ".";
        } catch (KafkaException e) {
            if (AdminErrors.classify(e) == AdminErrors.Kind.ALREADY_DONE) {
                return "Topic " + name + " was just created by another client, or is still being deleted.";
            }
            Reason problem = AdminErrors.writeProblem(new Subject.Topic(name), e);
            String message = "Could not create the probe topic " + name + ": "
                    + e.getClass().getSimpleName() + ": " + e.getMessage()
                    + ". The principal needs CREATE and DESCRIBE on the topic.";
            throw new KafkaOperationException(message, List.of(problem.withMessage(message)), e);
        }
    }

    /** Returns a replica list for each broker that is not yet the preferred leader of a partition, with that broker first. */
    static List<List<Integer>> missingAssignments(List<Integer> brokers, Optional<Topic> seen, int replicas) {
        Set<Integer> served = new HashSet<>();
        seen.ifPresent(topic ->
                topic.partitions().stream().map(Partition::preferredLeader).forEach(served::add));
        List<List<Integer>> missing = new ArrayList<>();
        for (int i = 0; i < brokers.size(); i++) {
            if (!served.contains(brokers.get(i))) {
                List<Integer> ring = new ArrayList<>();
                for (int next = 0; next < Math.min(replicas, brokers.size()); next++) {
                    ring.add(brokers.get((i + next) % brokers.size()));
                }
                missing.add(ring);
            }
        }
        return missing;
    }

    private void create(Admin admin, List<List<Integer>> assignments, int replicas) {
        Map<Integer, List<Integer>> byPartition = new HashMap<>();
        assignments.forEach(ring -> byPartition.put(byPartition.size(), ring));
        NewTopic topic = new NewTopic(name, byPartition)
                .configs(Map.of(
                        TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_DELETE,
                        TopicConfig.RETENTION_MS_CONFIG,
                                String.valueOf(Duration.ofMinutes(10).toMillis()),
                        TopicConfig.RETENTION_BYTES_CONFIG, String.valueOf(1 << 20),
                        TopicConfig.SEGMENT_BYTES_CONFIG, String.valueOf(1 << 20),
                        TopicConfig.SEGMENT_MS_CONFIG,
                                String.valueOf(Duration.ofMinutes(10).toMillis()),
                        TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG, String.valueOf(Math.max(1, replicas - 1))));
        write(admin, topics -> topics.create(List.of(topic), WriteMode.APPLY));
    }

    private void grow(Admin admin, int partitions, List<List<Integer>> assignments) {
        write(
                admin,
                topics -> topics.addPartitions(
                        Map.of(name, NewPartitions.increaseTo(partitions, assignments)), WriteMode.APPLY));
    }

    private void write(Admin admin, Function<TopicCalls, Map<String, KafkaException>> change) {
        AdminCalls.writeAndRecheck(
                () -> AdminErrors.throwFirst(change.apply(new AdminCalls(admin, timeout).topics())),
                () -> Recheck.appliedIf(
                        observe(admin).topic(name).map(Topic::partitionCount).orElse(0) >= requestedPartitions));
    }

    private ClusterState observe(Admin admin) {
        return ClusterObserver.builder(admin)
                .callTimeout(timeout)
                .withoutVisibilityCheck()
                .sections(Set.of(Section.TOPICS))
                .topics(name::equals)
                .build()
                .observe();
    }
}
