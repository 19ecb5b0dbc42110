// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Partition;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.PreferredLeaders;
import io.quorate.internal.topic.Partitions;
import io.quorate.observe.Section;
import io.quorate.reassignment.internal.moves.Ongoing;
import io.quorate.reassignment.plan.LogDirMove;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PreferredLeaderNotAvailableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Works around KAFKA-15608. A copy between log dirs keeps only the leader epochs of its records, so the leader of an empty partition loses
 * all of them. Until the next record or election it rejects its followers' fetches: they retry without a pause, and one that leaves the ISR
 * cannot rejoin. Handing the leadership to another replica and back starts a new epoch. {@code LogDirPlacement} calls it. Not thread-safe.
 */
final class LeaderEpochRenewal {
    private static final Logger LOGGER = LoggerFactory.getLogger(LeaderEpochRenewal.class);

    private final RunContext context;
    /** For each empty partition, the brokers that have moved it. */
    private final Map<TopicPartition, Set<Integer>> due = new LinkedHashMap<>();
    /** The order of replicas to return to, from the first attempt on. It is not journaled, because only the preferred leader is at stake. */
    private final Map<TopicPartition, List<Integer>> orders = new HashMap<>();

    LeaderEpochRenewal(RunContext context) {
        this.context = context;
    }

    /** Notes those of the copies that have ended with an empty log. */
    void noteEmptyCopies(Collection<LogDirMove> copies, ClusterState withLogDirs) {
        for (LogDirMove copy : copies) {
            TopicPartition name = new TopicPartition(copy.topic(), copy.partition());
            if (withLogDirs.logDirs().orElse(Map.of()).getOrDefault(copy.broker(), List.of()).stream()
                    .anyMatch(dir ->
                            dir.path().equals(copy.logDir()) && dir.size(name).orElse(-1) == 0)) {
                due.computeIfAbsent(name, _ -> new HashSet<>()).add(copy.broker());
            }
        }
    }

    boolean isDone() {
        return due.isEmpty();
    }

    /** Makes one attempt, and returns a sentence for each partition that needs another. */
    List<String> attempt() {
        if (!isDone()) {
            Set<String> topics =
                    due.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet());
            ClusterState state =
                    context.gateway().observe(Set.of(Section.TOPICS, Section.REASSIGNMENTS), topics::contains);
            if (RunControl.describeGapsOrHalt(state.topics(), state.reassignments())
                    .isEmpty()) {
                handOverAndBack(chooseTemporaryOrders(state));
            }
        }
        return due.keySet().stream()
                .map(name -> name + " needs a new leader epoch")
                .toList();
    }

    /** Warns of what is left when the run ends early. */
    void giveUp() {
        List.copyOf(due.keySet()).forEach(name -> giveUp(name, "the run was stopped"));
    }

    /** The replicas of each partition with an in-sync follower first. */
    private Map<TopicPartition, ReplicaTarget> chooseTemporaryOrders(ClusterState state) {
        Ongoing ongoing = Ongoing.in(state);
        Map<TopicPartition, ReplicaTarget> detours = new HashMap<>();
        for (TopicPartition name : due.keySet().stream()
                .limit(PreferredLeaders.MAX_PARTITIONS_PER_ROUND)
                .toList()) {
            Partition partition = Partitions.find(state, name)
                    .filter(found -> isAffected(name, found))
                    .orElse(null);
            if (partition == null) {
                forget(name);
                continue;
            }
            Optional<Integer> follower = partition.replicas().stream()
                    .filter(id -> id != partition.leader() && partition.isr().contains(id))
                    .findFirst();
            if (ongoing.of(name).isPresent() || follower.isEmpty()) {
                giveUp(name, follower.isEmpty() ? "no follower is in sync" : "it is being reassigned");
            } else {
                orders.putIfAbsent(name, partition.replicas());
                detours.put(
                        name,
                        new ReplicaTarget.Replicas(Stream.concat(follower.stream(), partition.replicas().stream())
                                .distinct()
                                .toList()));
            }
        }
        return detours;
    }

    /** A failed attempt is repeated whoever leads now, unless another client has changed the replicas. */
    private boolean isAffected(TopicPartition name, Partition partition) {
        List<Integer> order = orders.get(name);
        return order == null
                ? partition.replicas().size() > 1
                        && due.getOrDefault(name, Set.of()).contains(partition.leader())
                : Set.copyOf(order).equals(Set.copyOf(partition.replicas()));
    }

    /**
     * Reorders the replicas, elects the follower, and does both again with the original order. The controller applies these requests in
     * order, so none waits for the brokers.
     */
    private void handOverAndBack(Map<TopicPartition, ReplicaTarget> detours) {
        if (detours.isEmpty()) {
            return;
        }
        ClusterGateway gateway = context.gateway();
        Map<TopicPartition, KafkaException> errors =
                new HashMap<>(gateway.reassign(detours, ClusterGateway.FactorChange.FORBIDDEN));
        Map<TopicPartition, ReplicaTarget> back = new HashMap<>();
        orders.forEach((name, order) -> back.put(name, new ReplicaTarget.Replicas(order)));
        back.keySet().removeIf(name -> !detours.containsKey(name) || errors.containsKey(name));
        if (!back.isEmpty()) {
            errors.putAll(gateway.electPreferredLeaders(back.keySet()));
            errors.putAll(gateway.reassign(back, ClusterGateway.FactorChange.FORBIDDEN));
            gateway.electPreferredLeaders(back.keySet()).forEach((name, error) -> {
                // A preferred leader that is offline may stay so, and the epoch is already new.
                if (!(error instanceof PreferredLeaderNotAvailableException)) {
                    errors.putIfAbsent(name, error);
                }
            });
        }
        for (TopicPartition name : detours.keySet()) {
            KafkaException error = errors.get(name);
            if (error == null) {
                forget(name);
            } else if (!CallErrors.isRetriable(error) && !AdminErrors.isFailedLogin(error)) {
                giveUp(name, AdminErrors.reason(error));
            }
        }
    }

    private void giveUp(TopicPartition name, String reason) {
        String warning = name + " is empty and has changed its log dir, but got no new leader epoch (" + reason
                + "). Its followers may be unable to fetch (KAFKA-15608) until you write a record to it, or change or restart its leader."
                + (orders.containsKey(name) ? " The order of its replicas should be " + orders.get(name) + "." : "");
        LOGGER.warn("{}", warning);
        context.reporter().warn(warning);
        forget(name);
    }

    private void forget(TopicPartition name) {
        due.remove(name);
        orders.remove(name);
    }
}
