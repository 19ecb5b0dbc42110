// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.document.JsonTree;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.planning.PlanFacts;
import io.quorate.internal.planning.StoredPlanJson;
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
import io.quorate.reassignment.plan.internal.placement.GoalRules;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/**
 * Writes and reads the JSON of a request, as far as a run needs it. {@link StoredPlan} uses it for stored plans and for journals.
 *
 * <p>The topic filter and the pins are code and cannot be stored, so their answers for the cluster's topics are stored instead. What only
 * steers the search, such as the strategy and the traffic rates, is not stored.
 */
final class StoredRequest {
    private static final String DISK_STAYS = "stays";

    private StoredRequest() {}

    static JsonObject write(ReassignmentRequest request, ReplicaMap cluster) {
        List<String> outOfScope = new ArrayList<>();
        List<String> inScope = new ArrayList<>();
        Map<String, List<Integer>> pinned = new TreeMap<>();
        for (ReplicaMap.Topic topic : cluster.topics()) {
            String name = topic.name();
            if (request.inScope(name)) {
                inScope.add(name);
                IntStream.range(0, topic.partitionCount())
                        .filter(partition -> request.isPinned(name, partition))
                        .forEach(partition -> pinned.computeIfAbsent(name, _ -> new ArrayList<>())
                                .add(partition));
            } else if (GoalRules.requiresAllTopicsVisible(request.goal())) {
                outOfScope.add(name);
            }
        }
        Map<String, Object> capacities = new TreeMap<>();
        request.capacities()
                .forEach((broker, capacity) -> capacities.put(broker.toString(), PlanFacts.formatDecimal(capacity)));
        return JsonObject.of("goal", writeGoal(request.goal()))
                .put("movement", request.movement())
                .put("weight", request.weight())
                .put("racks", request.racks())
                .put("excluded", request.excluded())
                .put(
                        "dataLossAllowedOn",
                        Optional.of(request.dataLossAllowedOn()).filter(all -> !all.isEmpty()))
                .put(
                        "unsafeLogDirMovesAllowedOn",
                        Optional.of(request.unsafeLogDirMovesAllowedOn()).filter(all -> !all.isEmpty()))
                .put("disk", Optional.of(DISK_STAYS).filter(_ -> request.keepsDisk()))
                .put("maxReplicasPerBroker", request.limits().replicasPerBroker())
                .put("maxReplicasPerTopicAndBroker", request.limits().replicasPerTopicAndBroker())
                .put("byteTolerance", PlanFacts.formatDecimal(request.limits().byteTolerance()))
                .put("capacities", capacities)
                .put("inScope", Optional.of(inScope).filter(all -> request.hasTopicFilter()))
                .put("outOfScope", outOfScope)
                .put("pinned", pinned);
    }

    /**
     * Returns the JSON of a goal, which is also a fact of the fingerprint. It omits an explicit target's placements, which may be many. The
     * names and keys are a stored format, and stay as they are if a goal is renamed.
     */
    static Map<String, Object> writeGoal(ReassignmentGoal goal) {
        Map<String, Object> json = JsonWriter.object("type", storedName(goal));
        if (!namedBrokers(goal).isEmpty()) {
            json.put("brokers", namedBrokers(goal));
        }
        switch (goal) {
            case MoveTopics move -> json.put("topics", move.topics());
            case ChangeReplicationFactor change -> {
                json.put("factor", change.replicationFactor());
                json.put("byTopic", new TreeMap<>(change.byTopic()));
            }
            case RelieveBrokers relieve -> json.put("limit", PlanFacts.formatDecimal(relieve.maxShare()));
            case RelieveDisks relieve -> json.put("limit", PlanFacts.formatDecimal(relieve.maxDiskUsage()));
            case EmptyLogDir empty -> json.put("logDir", empty.logDir());
            case Rebalance _,
                    AddBrokers _,
                    Decommission _,
                    ReplaceBroker _,
                    EvenLogDirs _,
                    RepairLogDirs _,
                    RepairRacks _,
                    BalanceLeaders _,
                    EvacuateLeadership _,
                    ExplicitTarget _ -> {}
        }
        return json;
    }

    /** The name under which {@link #readGoal} finds a goal again. */
    static String storedName(ReassignmentGoal goal) {
        return switch (goal) {
            case Rebalance _ -> "Rebalance";
            case AddBrokers _ -> "AddBrokers";
            case Decommission _ -> "Decommission";
            case ReplaceBroker _ -> "ReplaceBroker";
            case MoveTopics _ -> "MoveTopics";
            case ChangeReplicationFactor _ -> "ChangeReplicationFactor";
            case RelieveBrokers _ -> "RelieveBrokers";
            case RelieveDisks _ -> "RelieveDisks";
            case EvenLogDirs _ -> "EvenLogDirs";
            case EmptyLogDir _ -> "EmptyLogDir";
            case RepairLogDirs _ -> "RepairLogDirs";
            case RepairRacks _ -> "RepairRacks";
            case BalanceLeaders _ -> "BalanceLeaders";
            case EvacuateLeadership _ -> "EvacuateLeadership";
            case ExplicitTarget _ -> "ExplicitTarget";
        };
    }

    /** The brokers that a goal names. For {@code ReplaceBroker} the order is stored: the old broker, then its replacement. */
    static Collection<Integer> namedBrokers(ReassignmentGoal goal) {
        return switch (goal) {
            case AddBrokers add -> add.brokers();
            case Decommission drain -> drain.brokers();
            case ReplaceBroker replace -> List.of(replace.broker(), replace.replacement());
            case MoveTopics move -> move.brokers();
            case EvenLogDirs even -> even.brokers();
            case EvacuateLeadership evacuate -> evacuate.brokers();
            case EmptyLogDir empty -> List.of(empty.broker());
            case Rebalance _,
                    ChangeReplicationFactor _,
                    RelieveBrokers _,
                    RelieveDisks _,
                    RepairLogDirs _,
                    RepairRacks _,
                    BalanceLeaders _,
                    ExplicitTarget _ -> List.of();
        };
    }

    static List<JsonObject> writePlacements(ReassignmentGoal goal) {
        List<TargetReplicas> all = goal instanceof ExplicitTarget target ? target.placements() : List.of();
        // Every run writes the placements, and there may be a million, so each object is made on demand.
        return new AbstractList<>() {
            @Override
            public JsonObject get(int index) {
                TargetReplicas one = all.get(index);
                return JsonParts.partition(new TopicPartition(one.topic(), one.partition()))
                        .put("replicas", one.replicas())
                        .put("logDirs", one.logDirs());
            }

            @Override
            public int size() {
                return all.size();
            }
        };
    }

    /** Reads the request that is run. Its topic filter matches only the topics that the original filter matched when the plan was stored. */
    static ReassignmentRequest read(StoredPlanJson stored) {
        ReassignmentRequest.Builder request = readWithoutScope(stored);
        stored.get("request")
                .optional("inScope", all -> Set.copyOf(all.list(JsonTree::text)))
                .ifPresent(all -> request.topics(all::contains));
        return request.build();
    }

    /**
     * Reads the request with every topic in scope that the original filter did not reject. A restored plan for a goal about whole brokers
     * is checked with it, because the original filter might match a topic that was created later.
     */
    static ReassignmentRequest readWithWidestScope(StoredPlanJson stored) {
        Set<String> outOfScope =
                Set.copyOf(stored.get("request").get("outOfScope").list(JsonTree::text));
        return readWithoutScope(stored)
                .topics(topic -> !outOfScope.contains(topic))
                .build();
    }

    private static ReassignmentRequest.Builder readWithoutScope(StoredPlanJson stored) {
        JsonTree json = stored.get("request");
        Map<String, Set<Integer>> pinned = json.get("pinned").fields(some -> Set.copyOf(some.list(JsonTree::integer)));
        ReassignmentRequest.Builder request = ReassignmentRequest.builder(readGoal(json.get("goal"), stored));
        json.optional("maxReplicasPerBroker", JsonTree::integer).ifPresent(request::maxReplicasPerBroker);
        json.optional("maxReplicasPerTopicAndBroker", JsonTree::integer)
                .ifPresent(request::maxReplicasPerTopicAndBroker);
        json.optional("dataLossAllowedOn", all -> Set.copyOf(all.list(JsonTree::integer)))
                .ifPresent(request::allowDataLossOn);
        json.optional("unsafeLogDirMovesAllowedOn", all -> Set.copyOf(all.list(JsonTree::integer)))
                .ifPresent(request::allowUnsafeLogDirMovesOn);
        if (json.optional("disk", JsonTree::text).equals(Optional.of(DISK_STAYS))) {
            request.keepDisk();
        }
        json.optional("byteTolerance", StoredRequest::readDecimal).ifPresent(request::byteTolerance);
        json.optional("capacities", all -> all.fields(Integer::valueOf, "a node id", StoredRequest::readDecimal))
                .ifPresent(request::capacities);
        return request.movement(json.get("movement").enumConstant(MovementPolicy.class))
                .weight(json.get("weight").enumConstant(BalanceWeight.class))
                .racks(json.get("racks").enumConstant(RackRule.class))
                .exclude(Set.copyOf(json.get("excluded").list(JsonTree::integer)))
                .pin((topic, partition) -> pinned.getOrDefault(topic, Set.of()).contains(partition));
    }

    private static double readDecimal(JsonTree json) {
        return json.parse(Double::valueOf, "a number");
    }

    private static ReassignmentGoal readGoal(JsonTree json, StoredPlanJson stored) {
        List<Integer> named =
                json.optional("brokers", ids -> ids.list(JsonTree::integer)).orElse(List.of());
        Set<Integer> brokers = Set.copyOf(named);
        String type = json.get("type").text();
        if (named.size() < Map.of("ReplaceBroker", 2, "EmptyLogDir", 1).getOrDefault(type, 0)) {
            throw json.unexpectedValue("a goal with its brokers");
        }
        return switch (type) {
            case "Rebalance" -> ReassignmentGoal.rebalance();
            case "AddBrokers" -> new AddBrokers(brokers);
            case "Decommission" -> new Decommission(brokers);
            case "ReplaceBroker" -> new ReplaceBroker(named.get(0), named.get(1));
            case "MoveTopics" -> new MoveTopics(Set.copyOf(json.get("topics").list(JsonTree::text)), brokers);
            case "ChangeReplicationFactor" ->
                new ChangeReplicationFactor(
                        json.get("factor").integer(), json.get("byTopic").fields(JsonTree::integer));
            case "RelieveBrokers" -> new RelieveBrokers(readDecimal(json.get("limit")));
            case "RelieveDisks" -> new RelieveDisks(readDecimal(json.get("limit")));
            case "EvenLogDirs" -> new EvenLogDirs(brokers);
            case "EmptyLogDir" ->
                new EmptyLogDir(named.get(0), json.get("logDir").text());
            case "RepairLogDirs" -> ReassignmentGoal.repairLogDirs();
            case "RepairRacks" -> ReassignmentGoal.repairRacks();
            case "BalanceLeaders" -> ReassignmentGoal.balanceLeaders();
            case "EvacuateLeadership" -> new EvacuateLeadership(brokers);
            case "ExplicitTarget" ->
                new ExplicitTarget(stored.list(
                        "placements",
                        TargetReplicas.class,
                        one -> new TargetReplicas(
                                one.get("topic").text(),
                                one.get("partition").integer(),
                                one.get("replicas").list(JsonTree::integer),
                                one.get("logDirs").list(JsonTree::text))));
            default -> throw json.get("type").unexpectedValue("a goal that this release knows");
        };
    }
}
