// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.probe;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.error.KafkaOperationException;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.LogDirReader;
import io.quorate.internal.admin.Recheck;
import io.quorate.internal.admin.TopicCalls;
import io.quorate.internal.admin.WriteMode;
import io.quorate.internal.text.Text;
import io.quorate.internal.topic.ReplicaIntake;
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
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;

/** Creates or grows the topic of a {@link BrokerProbe}, so that each broker that may take a replica is the preferred leader of one partition. */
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
        Optional<Topic> seen = state.topic(name);
        if (seen.flatMap(Topic::replicaGap).isPresent()) {
            return "Topic " + name
                    + " exists. The cluster does not report replicas, so only its current leaders are probed.";
        }
        List<Integer> online = List.copyOf(state.onlineBrokers());
        if (missingAssignments(online, seen, 1).isEmpty()) {
            return "Topic " + name + " has a partition for each of the brokers " + online + ".";
        }
        // The principal of a probe need not be allowed to read log dirs. It then learns of a cordon from the
        // controller's rejection.
        var logDirs =
                new LogDirReader(new AdminCalls(admin, timeout)).request(online).get();
        Set<Integer> brokers =
                ReplicaIntake.brokers(state.toBuilder().logDirs(logDirs).build(), ReplicaIntake::isPossible);
        while (true) {
            try {
                List<Integer> closed = online.stream()
                        .filter(nodeId -> !brokers.contains(nodeId))
                        .toList();
                return createOrGrow(admin, seen, List.copyOf(brokers))
                        + (closed.isEmpty()
                                ? ""
                                : " It gets no new replica on " + Text.named("broker", closed)
                                        + ", whose log dirs are cordoned or have failed.");
            } catch (KafkaOperationException e) {
                OptionalInt cordoned =
                        e.getCause() == null ? OptionalInt.empty() : ReplicaIntake.cordonedBrokerIn(e.getCause());
                if (cordoned.isEmpty() || !brokers.remove(cordoned.getAsInt())) {
                    throw e;
                }
            }
        }
    }

    private String createOrGrow(Admin admin, Optional<Topic> seen, List<Integer> brokers) {
        requestedPartitions = 0;
        int replicas = seen.map(topic -> topic.replicationFactor(0)).orElse(Math.min(REPLICAS, brokers.size()));
        List<List<Integer>> missing = missingAssignments(brokers, seen, replicas);
        if (seen.isPresent() && missing.isEmpty()) {
            return "Topic " + name + " has a partition for each of the brokers " + brokers + ".";
        }
        Optional<Reason> objection = seen.flatMap(topic -> ReplicationFactorEvidence.findObjectionToAddingPartitions(
                topic, new AdminCalls(admin, timeout).replicas().observeReassignments(List.of(topic))));
        if (objection.isPresent()) {
            return "Did not add partitions to topic " + name + ": " + objection.get() + ".";
        }
        // This comes second, because a partition that is being reassigned lists more replicas than it will keep.
        if (brokers.isEmpty() || brokers.size() < replicas) {
            String message = "Could not prepare the probe topic " + name + ": its partitions need "
                    + Text.count(Math.max(1, replicas), "broker") + ", but "
                    + Text.count(brokers.size(), "broker takes", "brokers take")
                    + " new replicas. Start a broker, or remove its cordoned.log.dirs.";
            throw new KafkaOperationException(
                    message,
                    List.of(Reason.of(InvalidReplicationFactorException.class, new Subject.Topic(name), message)),
                    null);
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
                    + (AdminErrors.classify(e) != AdminErrors.Kind.DENIED
                            ? ""
                            : ". The principal needs " + (seen.isEmpty() ? "CREATE" : "ALTER")
                                    + " and DESCRIBE on the topic.");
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
