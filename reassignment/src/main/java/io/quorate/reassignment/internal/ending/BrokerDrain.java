// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.ending;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.text.Text;
import io.quorate.observe.Section;
import io.quorate.reassignment.internal.admission.ReplacementBrokers;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.internal.moves.Route;
import io.quorate.reassignment.internal.run.RunContext;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Finds the replicas that are still on brokers which the goal forbids, such as those of topics that were created during the run.
 * {@code ReassignmentRun} calls it after the planned moves.
 */
public record BrokerDrain(RunContext context, Set<Integer> leaving) {

    private static final int MAX_FACTS = 3;

    /**
     * What is still misplaced, and the moves for partitions that were created or grown since the plan was made.
     *
     * @param inUse the brokers that host any replica, in scope or not
     */
    public record Remainder(boolean isEmpty, List<String> facts, MoveTable moves, Set<Integer> inUse) {}

    /** Whether the goal forbids replicas on certain brokers. */
    public boolean applies() {
        return !leaving.isEmpty() || context.plan().request().goal() instanceof ReassignmentGoal.MoveTopics;
    }

    /** Returns the replicas of a partition that the goal forbids. */
    private List<Integer> misplaced(TopicPartition name, List<Integer> replicas) {
        ReassignmentRequest request = context.plan().request();
        if (!request.inScope(name.topic())) {
            return List.of();
        }
        if (request.goal() instanceof ReassignmentGoal.MoveTopics move) {
            boolean covered = move.topics().contains(name.topic()) && !request.isPinned(name.topic(), name.partition());
            return covered ? Route.without(replicas, move.brokers()) : List.of();
        }
        return replicas.stream().filter(leaving::contains).toList();
    }

    /** Waits for other reassignments that involve these brokers: until they end, replica lists hold old and new replicas. */
    public void awaitOtherReassignments() {
        new OtherReassignments(
                        context,
                        found -> !misplaced(found.partition(), found.replicas()).isEmpty())
                .await("checking the replica placement");
    }

    /**
     * Reads all topics, and finds the replicas that are still misplaced. It chooses targets only for partitions that the plan has no move
     * for, so moves of the plan that failed are not tried again.
     */
    public Remainder remainder(MoveTable planned, ReplacementBrokers others) {
        ClusterState state = context.gateway().observe(Set.of(Section.TOPICS), name -> true);

        Map<Integer, Integer> held = new HashMap<>();
        List<PartitionMove> moves = new ArrayList<>();
        List<TopicPartition> unplaced = new ArrayList<>();
        Map<String, Uuid> topicIds = new HashMap<>();
        List<String> unseen = RunControl.describeGapsOrHalt(state.topics());
        boolean isEmpty = unseen.isEmpty();
        List<String> facts = new ArrayList<>();
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            topicIds.put(topic.name(), topic.id());

            for (Partition partition : topic.partitions()) {
                TopicPartition name = topic.topicPartition(partition.index());
                List<Integer> now = partition.replicas();
                now.forEach(node -> held.merge(node, 1, Integer::sum));
                List<Integer> misplaced = misplaced(name, now);
                if (!misplaced.isEmpty()) {
                    isEmpty = false;
                    if (leaving.isEmpty() && facts.size() < MAX_FACTS) {
                        facts.add(name + " still has replicas on " + Text.named("broker", misplaced));
                    }
                    boolean isNew = planned.find(name) < 0
                            || !planned.topic(topic.name()).id().equals(topic.id());
                    if (isNew && isCovered(topic)) {
                        others.place(name, now, misplaced, state)
                                .ifPresentOrElse(
                                        target -> moves.add(new PartitionMove(name, now, target)),
                                        () -> unplaced.add(name));
                    }
                }
            }
        }
        if (!unplaced.isEmpty()) {
            facts.add(
                    "The plan's brokers, their retention, racks and limits leave no place for "
                            + Leftovers.names(unplaced)
                            + ". A partition that is added during a reassignment can get too many replicas; if so, plan ChangeReplicationFactor first.");
        }
        leaving.stream()
                .sorted()
                .map(node -> "broker " + node + " hosts " + Text.count(held.getOrDefault(node, 0), "replica"))
                .forEach(facts::add);
        return new Remainder(
                isEmpty,
                unseen.isEmpty() ? facts : unseen,
                MoveTable.of(moves, topicIds, context.plan().before()),
                held.keySet());
    }

    /** A broker that leaves must lose every topic. Otherwise the plan names its topics, and one that was recreated is another topic. */
    private boolean isCovered(Topic topic) {
        return !leaving.isEmpty()
                || context.plan().before().topics().stream()
                        .anyMatch(known -> known.name().equals(topic.name())
                                && (known.id().equals(topic.id()) || known.id().equals(Uuid.ZERO_UUID)));
    }
}
