// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.internal.planning.Approval;
import io.quorate.internal.planning.PlanFacts;
import io.quorate.reassignment.plan.ReassignmentGoal.AddBrokers;
import io.quorate.reassignment.plan.ReassignmentGoal.BalanceLeaders;
import io.quorate.reassignment.plan.ReassignmentGoal.ChangeReplicationFactor;
import io.quorate.reassignment.plan.ReassignmentGoal.Decommission;
import io.quorate.reassignment.plan.ReassignmentGoal.EmptyLogDir;
import io.quorate.reassignment.plan.ReassignmentGoal.EvacuateLeadership;
import io.quorate.reassignment.plan.ReassignmentGoal.EvenLogDirs;
import io.quorate.reassignment.plan.ReassignmentGoal.ExplicitTarget;
import io.quorate.reassignment.plan.ReassignmentGoal.MoveTopics;
import io.quorate.reassignment.plan.ReassignmentGoal.Rebalance;
import io.quorate.reassignment.plan.ReassignmentGoal.RelieveBrokers;
import io.quorate.reassignment.plan.ReassignmentGoal.RelieveDisks;
import io.quorate.reassignment.plan.ReassignmentGoal.RepairLogDirs;
import io.quorate.reassignment.plan.ReassignmentGoal.RepairRacks;
import io.quorate.reassignment.plan.ReassignmentGoal.ReplaceBroker;
import io.quorate.reassignment.plan.internal.placement.BrokerRoles;
import io.quorate.reassignment.plan.internal.placement.GoalBrokers;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Lists the facts that the fingerprint of a reassignment covers, and the rules by which an approved plan still covers a later one.
 * {@link ReassignmentPlan} uses both when it is written as JSON or compared with stored JSON. The words of the facts are a stored format.
 *
 * <p>A fact is a subject with a value, such as {@code broker 3} and {@code offline}. The facts are the goal, the moves, the ids of the moved
 * topics, the {@code min.insync.replicas} of topics that lose replicas, and the state of the brokers that gain or lose replicas. For an
 * executable plan they also include the partitions for which the goal does not hold afterwards ({@link #addUnmetGoalFacts}), so that a
 * stored plan is refused if the cluster has gained such a partition and the run would not move it.
 */
final class MoveFacts {
    static final String KIND = "reassignment";

    private final ReassignmentPlan plan;
    private final ReplicaMap before;
    private final PlanFacts facts;

    private MoveFacts(ReassignmentPlan plan) {
        this.plan = plan;
        this.before = plan.before();
        this.facts = new PlanFacts(KIND, plan.clusterId())
                .put("goal", StoredRequest.writeGoal(plan.request().goal()));
    }

    static SortedMap<String, String> collect(ReassignmentPlan plan) {
        MoveFacts collector = new MoveFacts(plan);
        collector.addMoveFacts();
        if (plan.isExecutable()) {
            collector.addUnmetGoalFacts();
        }
        return collector.facts.toMap();
    }

    /**
     * Returns the rules by which an approved plan covers this one. Each <em>term</em>, which is a risk or an option of this plan, must also
     * be in the approved plan. The facts of both plans must be equal, except for:
     *
     * <ul>
     *   <li>a fact about a topic that no longer exists, unless the goal names the topic;
     *   <li>an unmet goal in one of the {@link #topicsSweptByRun};
     *   <li>a fact about a broker that no move of this plan adds or removes.
     * </ul>
     */
    static Approval approvalOf(ReassignmentPlan plan) {
        ReassignmentRequest request = plan.request();
        Set<String> existingOrNamedTopics = new HashSet<>(namedTopics(request.goal()));
        plan.before().topics().forEach(topic -> existingOrNamedTopics.add(topic.name()));
        Set<String> swept = topicsSweptByRun(plan);
        return new Approval()
                .addTerms(request.dataLossAllowedOn().stream()
                        .map(node -> "data loss on broker " + node)
                        .toList())
                .addTerms(request.unsafeLogDirMovesAllowedOn().stream()
                        .map(node -> "unsafe log dir moves on broker " + node)
                        .toList())
                .addTerms(request.keepsDisk() ? List.of("the disk stays") : List.of())
                .addTerms(List.of(
                        "racks " + request.racks().name(), "excluded brokers " + new TreeSet<>(request.excluded())))
                .addTerms(plan.warnings().stream()
                        .filter(warning -> warning.kind() == PlanWarning.Kind.MIN_ISR)
                        .map(warning -> "risk MIN_ISR")
                        .toList())
                .tolerating((subject, approved) -> PlanFacts.topicOf(subject)
                        .filter(topic -> !existingOrNamedTopics.contains(topic)
                                || (subject.startsWith("goal for ") && swept.contains(topic)))
                        .isPresent())
                .tolerating((subject, approved) -> subject.startsWith("broker ")
                        && plan.moves().stream()
                                .flatMap(move -> Stream.concat(move.adding().stream(), move.removing().stream()))
                                .noneMatch(node -> subject.equals("broker " + node)));
    }

    private static Collection<String> namedTopics(ReassignmentGoal goal) {
        return switch (goal) {
            case ExplicitTarget target ->
                target.placements().stream().map(TargetReplicas::topic).toList();
            case ChangeReplicationFactor change -> change.byTopic().keySet();
            case MoveTopics move -> move.topics();
            case Rebalance _,
                    AddBrokers _,
                    Decommission _,
                    ReplaceBroker _,
                    RelieveBrokers _,
                    RelieveDisks _,
                    EvenLogDirs _,
                    EmptyLogDir _,
                    RepairLogDirs _,
                    RepairRacks _,
                    BalanceLeaders _,
                    EvacuateLeadership _ -> Set.of();
        };
    }

    /**
     * The topics whose misplaced replicas the run finds and moves by itself. That applies to goals that empty brokers or a log dir and
     * to {@code MoveTopics}. For moves between brokers, a topic counts only if the live brokers that stay are at least as many as the
     * replicas of its first partition. There are none with a topic filter, because a stored filter matches no topic that is created later.
     */
    private static Set<String> topicsSweptByRun(ReassignmentPlan plan) {
        ReassignmentRequest request = plan.request();
        ReplicaMap cluster = plan.before();
        Set<Integer> leaving = BrokerRoles.leavingNodeIds(cluster, request.goal());
        boolean withinBroker = request.goal() instanceof EmptyLogDir;
        if (request.hasTopicFilter() || (leaving.isEmpty() && !withinBroker)) {
            return Set.of();
        }
        long stayingBrokerCount = cluster.brokers().stream()
                .filter(broker -> broker.status() != PlacementBroker.Status.OFFLINE && !leaving.contains(broker.id()))
                .count();
        return cluster.topics().stream()
                .filter(topic -> withinBroker
                        || (topic.partitionCount() > 0
                                && cluster.replicationFactor(topic.firstPartition()) <= stayingBrokerCount))
                .map(ReplicaMap.Topic::name)
                .collect(Collectors.toSet());
    }

    private void addMoveFacts() {
        Map<String, ReplicaMap.Topic> topics = new HashMap<>();
        before.topics().forEach(topic -> topics.put(topic.name(), topic));
        Set<Integer> receivers = new HashSet<>();
        Set<Integer> brokersLosingReplicas = new HashSet<>();
        for (PartitionMove move : plan.moves()) {
            ReplicaMap.Topic topic =
                    Objects.requireNonNull(topics.get(move.partition().topic()));
            facts.putTopicId(topic.name(), topic.id())
                    .putChange("replicas of " + move.partition(), move.from(), move.to());
            if (move.to().size() < move.from().size()) {
                facts.put("min.insync.replicas of topic " + topic.name(), topic.minInSyncReplicas());
            }
            receivers.addAll(move.adding());
            brokersLosingReplicas.addAll(move.removing());
        }
        for (LogDirMove move : plan.logDirMoves()) {
            ReplicaMap.Topic topic = topics.get(move.topic());
            if (topic != null && move.partition() < topic.partitionCount()) {
                facts.putTopicId(topic.name(), topic.id())
                        .putChange(
                                "log dir of " + move.topic() + "-" + move.partition() + " on broker " + move.broker(),
                                currentLogDir(topic.firstPartition() + move.partition(), move.broker()),
                                move.logDir());
            }
        }
        for (PlacementBroker broker : before.brokers()) {
            if (receivers.contains(broker.id())) {
                facts.put(
                        "broker " + broker.id(),
                        broker.status() + " in rack " + Objects.toString(broker.rack(), "none"));
            } else if (brokersLosingReplicas.contains(broker.id())) {
                // The fact changes if a broker that was offline when the plan was approved has come back.
                facts.put(
                        "broker " + broker.id(),
                        broker.status() == PlacementBroker.Status.OFFLINE ? "offline" : "online");
            }
        }
    }

    private String currentLogDir(int partition, int broker) {
        int position = before.replicas(partition).indexOf(broker);
        if (position < 0) {
            return "none";
        }
        int slot = before.firstSlot(partition) + position;
        int dir = before.logDirAt(slot);
        return dir < 0
                ? "unknown"
                : before.brokers().get(before.brokerAt(slot)).logDirs().get(dir).path();
    }

    /** Adds a fact for each partition that is in scope and not pinned, and for which the goal does not hold after the plan. */
    private void addUnmetGoalFacts() {
        ReassignmentRequest request = plan.request();
        IntStream.range(0, before.partitionCount()).filter(violatesGoal()).forEach(partition -> {
            TopicPartition name = before.name(partition);
            if (request.inScope(name.topic()) && !request.isPinned(name.topic(), name.partition())) {
                facts.put(
                        "goal for " + name,
                        "not met with replicas " + plan.after().replicas(partition));
            }
        });
    }

    /** Selects, by index, the partitions for which the goal does not hold after the plan. Balance, racks and disks are not judged. */
    private IntPredicate violatesGoal() {
        ReassignmentGoal goal = plan.request().goal();
        ReplicaMap after = plan.after();
        return switch (goal) {
            case Decommission _, ReplaceBroker _ -> {
                Set<Integer> removed = GoalBrokers.of(goal).removed();
                yield partition -> !Collections.disjoint(after.replicas(partition), removed);
            }
            case MoveTopics move -> partition -> !move.brokers().containsAll(after.replicas(partition));
            case EvacuateLeadership evacuate ->
                partition ->
                        evacuate.brokers().contains(after.replicas(partition).getFirst());
            case ChangeReplicationFactor change ->
                partition -> {
                    int factor = change.factorOf(before.name(partition).topic());
                    return factor > 0 && factor != after.replicationFactor(partition);
                };
            case ExplicitTarget target -> {
                Map<TopicPartition, List<Integer>> targets = new HashMap<>();
                target.placements()
                        .forEach(one -> targets.put(new TopicPartition(one.topic(), one.partition()), one.replicas()));
                yield partition -> {
                    List<Integer> wanted = targets.get(before.name(partition));
                    return wanted != null && !wanted.equals(after.replicas(partition));
                };
            }
            case EmptyLogDir empty -> {
                Set<TopicPartition> changingLogDir = plan.logDirMoves().stream()
                        .map(move -> new TopicPartition(move.topic(), move.partition()))
                        .collect(Collectors.toSet());
                yield partition -> currentLogDir(partition, empty.broker()).equals(empty.logDir())
                        && !changingLogDir.contains(before.name(partition));
            }
            case Rebalance _,
                    AddBrokers _,
                    RelieveBrokers _,
                    RelieveDisks _,
                    EvenLogDirs _,
                    RepairLogDirs _,
                    RepairRacks _,
                    BalanceLeaders _ -> _ -> false;
        };
    }
}
