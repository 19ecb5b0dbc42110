// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.moves;

import io.quorate.cluster.OngoingReassignment;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.ReplicaMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/** A plan counts reassignments in flight as finished. Those that a killed run left must therefore be finished, not cancelled. Pure. */
public final class Adoption {
    private Adoption() {}

    /** Selects the reassignments that the plan's goal relies on. {@code inFlight} has each with its ordered original replicas. */
    public static List<PartitionMove> of(
            ReassignmentPlan plan, Map<OngoingReassignment, List<Integer>> inFlight, Set<Integer> online) {
        if (inFlight.isEmpty()) {
            return List.of();
        }
        Set<TopicPartition> planned =
                plan.moves().stream().map(PartitionMove::partition).collect(Collectors.toSet());
        ReplicaMap assumed = plan.before();
        Map<String, ReplicaMap.Topic> topics = new HashMap<>();
        assumed.topics().forEach(topic -> topics.put(topic.name(), topic));
        Predicate<TopicPartition> covered = coveredBy(plan.request());
        List<PartitionMove> adopted = new ArrayList<>();
        for (OngoingReassignment found : inFlight.keySet()) {
            TopicPartition name = found.partition();
            ReplicaMap.Topic topic = topics.get(name.topic());
            if (topic == null || name.partition() >= topic.partitionCount() || !covered.test(name)) {
                continue;
            }
            int first = assumed.firstSlot(topic.firstPartition() + name.partition());
            int end = assumed.firstSlot(topic.firstPartition() + name.partition() + 1);
            List<Integer> replicas = IntStream.range(first, end)
                    .mapToObj(slot ->
                            assumed.brokers().get(assumed.brokerAt(slot)).id())
                    .toList();
            // A copy to a dead broker that the plan moves elsewhere would only block that move.
            boolean superseded = !online.containsAll(found.adding()) && planned.contains(name);
            if (Route.same(replicas, found.target()) && !superseded) {
                adopted.add(new PartitionMove(name, Objects.requireNonNull(inFlight.get(found)), replicas));
            }
        }
        return adopted;
    }

    /** Selects the partitions that a request is about. */
    public static Predicate<TopicPartition> coveredBy(ReassignmentRequest request) {
        if (request.goal() instanceof ReassignmentGoal.MoveTopics move) {
            return name -> request.inScope(name.topic()) && move.topics().contains(name.topic());
        }
        if (request.goal() instanceof ReassignmentGoal.ExplicitTarget target) {
            return target.placements().stream()
                    .map(placement -> new TopicPartition(placement.topic(), placement.partition()))
                    .collect(Collectors.toSet())::contains;
        }
        if (request.goal() instanceof ReassignmentGoal.ChangeReplicationFactor change) {
            return name -> request.inScope(name.topic()) && change.factorOf(name.topic()) > 0;
        }
        return name -> request.inScope(name.topic());
    }
}
