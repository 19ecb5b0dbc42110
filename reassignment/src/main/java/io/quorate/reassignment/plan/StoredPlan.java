// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.OldestRecord;
import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.document.JsonTree;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.planning.StoredPlanJson;
import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import io.quorate.reassignment.plan.internal.placement.GoalRules;
import io.quorate.reassignment.plan.internal.stored.StoredMoves;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds a plan from stored moves and the current cluster state. The rebuilt plan therefore has current partition
 * sizes, and the cluster's {@linkplain ReplicaMap replica placement} does not need to be stored. Other packages call it through
 * {@code PlanAccess}.
 */
final class StoredPlan {
    private StoredPlan() {}

    /** Adds everything that a run needs to {@code json}, except the moves between brokers. */
    static JsonObject addHeader(ReassignmentPlan plan, JsonObject json) {
        MovementBound bound = plan.bound();
        return json.put("format", StoredPlanJson.FORMAT)
                .put("clusterId", plan.clusterId())
                .put("request", StoredRequest.write(plan.request(), plan.before()))
                .put("placements", StoredRequest.writePlacements(plan.request().goal()))
                .put(
                        "logDirMoves",
                        JsonParts.array(
                                plan.logDirMoves(),
                                move -> JsonObject.of("topic", move.topic())
                                        .put("partition", move.partition())
                                        .put("broker", move.broker())
                                        .put("logDir", move.logDir())))
                .put("bytes", bound.bytes())
                .put(
                        "bound",
                        JsonObject.of("moves", bound.moves())
                                .put("leastMoves", bound.movesLowerBound())
                                .put("leastBytes", bound.bytesLowerBound())
                                .put("proof", bound.proof())
                                .put("cut", bound.cut()));
    }

    /**
     * {@return the JSON that a reassignment journal stores in addition to the plan's moves}
     * @param plan the plan
     * @param more additional string fields to store in the JSON
     */
    static String forJournal(ReassignmentPlan plan, Map<String, String> more) {
        JsonObject json = new JsonObject();
        more.forEach(json::put);
        return JsonWriter.line(addHeader(plan, json)
                .put(
                        "offline",
                        plan.before().brokers().stream()
                                .filter(broker -> broker.status() == PlacementBroker.Status.OFFLINE)
                                .map(PlacementBroker::id)
                                .toList()));
    }

    /**
     * {@return the plan rebuilt from the JSON} Brokers can have different defaults for retention and cleanup policy. The plan reports a problem if a
     * broker that receives a replica would, with its current defaults, delete records that the leader keeps. See
     * {@link ReassignmentPlanner#plan(ClusterState, ReassignmentRequest, Function)}.
     * @param json the JSON returned by {@link ReassignmentPlan#toJson()}
     * @param state the cluster as it is now
     * @param oldestRecords a function that returns the oldest record of each partition. The records of a partition that it
     *     omits may be of any age
     */
    static ReassignmentPlan restore(
            String json,
            ClusterState state,
            Function<Set<TopicPartition>, Map<TopicPartition, OldestRecord>> oldestRecords) {
        return StoredPlanJson.readApplicablePlan(json, MoveFacts.KIND, stored -> {
            ReassignmentRequest request = StoredRequest.read(stored);
            if (!ClusterReading.findMissingObservations(state, request).isEmpty()) {
                return ReassignmentPlanner.plan(state, request);
            }
            List<PartitionMove> moves = StoredMoves.read(stored, "moves");
            ReplicaMap cluster = ReplicaMap.of(state);
            ReassignmentPlan plan = plan(stored, request, state.clusterId(), cluster, moves);
            boolean mayMissTopics = request.hasTopicFilter() && GoalRules.requiresAllTopicsVisible(request.goal());
            (mayMissTopics
                            ? plan(stored, StoredRequest.readWithWidestScope(stored), state.clusterId(), cluster, moves)
                            : plan)
                    .requireSameAs(json);
            return ClusterReading.withClusterFindings(plan.approvedAs(stored.facts()), state, oldestRecords);
        });
    }

    /**
     * {@return the rebuilt plan of a reassignment that has already started} The plan is rebuilt even if its partitions have since changed.
     *
     * @param json the JSON returned by {@link #forJournal}
     * @param moves the plan's moves
     * @param topicIds the id of each topic that has a move, by topic name
     * @param state the cluster as it is now, with all topics
     */
    static ReassignmentPlan resume(
            String json, List<PartitionMove> moves, Map<String, Uuid> topicIds, ClusterState state) {
        // The run reserves space for all of its moves, including those in flight.
        Set<TopicPartition> moved = moves.stream().map(PartitionMove::partition).collect(Collectors.toSet());
        return StoredPlanJson.read(
                json,
                stored -> plan(
                        stored.requireFormat(),
                        StoredRequest.read(stored),
                        stored.get("clusterId").text(),
                        rewind(
                                ClusterReading.toReplicaMap(state, moved),
                                moves,
                                topicIds,
                                stored.get("offline").list(JsonTree::integer)),
                        moves));
    }

    /** A move whose partition or target does not exist is left out, which the facts then show. */
    private static ReassignmentPlan plan(
            StoredPlanJson json,
            ReassignmentRequest request,
            String clusterId,
            ReplicaMap before,
            List<PartitionMove> moves) {
        Map<TopicPartition, List<Integer>> targets = new HashMap<>();
        moves.stream()
                .filter(move -> move.to().stream().allMatch(node -> before.brokerIndex(node) >= 0))
                .forEach(move -> targets.put(move.partition(), move.to()));
        int[] firstSlot = new int[before.partitionCount() + 1];
        IntStream.Builder slots = IntStream.builder();
        for (int partition = 0; partition < before.partitionCount(); partition++) {
            List<Integer> replicas = targets.getOrDefault(before.name(partition), before.replicas(partition));
            replicas.forEach(node -> slots.add(before.brokerIndex(node)));
            firstSlot[partition + 1] = firstSlot[partition] + replicas.size();
        }
        ReplicaMap after = before.with(firstSlot, slots.build().toArray());
        int[] changed = before.changed(after);

        List<LogDirMove> logDirMoves = logDirMoves(json);
        boolean empty = changed.length == 0 && logDirMoves.isEmpty();
        return new ReassignmentPlan(
                clusterId,
                request,
                before,
                after,
                new ReassignmentPlan.Explanation(
                        bound(json),
                        MoveReasons.forChangedPartitions(before, after, changed, request),
                        List.copyOf(logDirMoves),
                        List.copyOf(PlanNotes.collectWarnings(before, after, request, changed)),
                        List.of(),
                        Optional.of("The stored plan has no moves.").filter(why -> empty)));
    }

    /**
     * {@return the moves between log dirs}
     * @param json the JSON returned by {@link #forJournal}
     */
    static List<LogDirMove> logDirMoves(String json) {
        return StoredPlanJson.read(json, StoredPlan::logDirMoves);
    }

    private static List<LogDirMove> logDirMoves(StoredPlanJson json) {
        return json.list(
                "logDirMoves",
                LogDirMove.class,
                move -> new LogDirMove(
                        move.get("topic").text(),
                        move.get("partition").integer(),
                        move.get("broker").integer(),
                        move.get("logDir").text()));
    }

    private static MovementBound bound(StoredPlanJson json) {
        JsonTree bound = json.get("bound");
        return new MovementBound(
                bound.get("moves").number(),
                bound.get("leastMoves").number(),
                json.get("bytes").number(),
                bound.get("leastBytes").number(),
                bound.get("proof").enumConstant(MovementBound.Proof.class),
                bound.get("cut").list(JsonTree::integer));
    }

    /** The cluster before the moves. A topic that is gone or was recreated is put back, so that the run notices that itself. */
    private static ReplicaMap rewind(
            ReplicaMap now, List<PartitionMove> moves, Map<String, Uuid> topicIds, List<Integer> offline) {
        Map<Integer, PlacementBroker> brokers = new HashMap<>();
        for (PlacementBroker broker : now.brokers()) {
            // A run treats a broker that is offline in its plan as lost. A broker that went down after planning is
            // therefore marked as available, so that it gets the grace period.
            boolean wentDown = broker.status() == PlacementBroker.Status.OFFLINE && !offline.contains(broker.id());
            brokers.put(broker.id(), wentDown ? PlacementBroker.available(broker.id(), broker.rack()) : broker);
        }
        Map<String, NavigableMap<Integer, List<Integer>>> originals = new HashMap<>();
        for (PartitionMove move : moves) {
            move.to().forEach(node -> brokers.putIfAbsent(node, PlacementBroker.offline(node, null)));
            originals
                    .computeIfAbsent(move.partition().topic(), _ -> new TreeMap<>())
                    .put(move.partition().partition(), move.from());
        }
        Map<String, ReplicaMap.Topic> topics = new TreeMap<>();
        now.topics().forEach(topic -> topics.put(topic.name(), topic));
        topicIds.forEach((name, id) -> topics.merge(
                name,
                new ReplicaMap.Topic(name, id, 0, 0, 0),
                (found, gone) -> found.id().equals(id) ? found : gone));
        ReplicaMapBuilder map = new ReplicaMapBuilder(List.copyOf(brokers.values()));
        for (ReplicaMap.Topic topic : topics.values()) {
            NavigableMap<Integer, List<Integer>> moved =
                    originals.getOrDefault(topic.name(), Collections.emptyNavigableMap());
            map.topic(topic.name(), topic.id(), topic.minInSyncReplicas());
            for (int index = 0; index < topic.partitionCount(); index++) {
                addRewoundPartition(map, now, topic.firstPartition() + index, moved.get(index));
            }
            for (int index = topic.partitionCount(); moved.ceilingEntry(index) != null; index++) {
                map.partition(
                        ReplicaMap.UNKNOWN_SIZE, array(moved.ceilingEntry(index).getValue()));
            }
        }
        return map.build();
    }

    private static void addRewoundPartition(
            ReplicaMapBuilder map, ReplicaMap now, int partition, @Nullable List<Integer> original) {
        List<Integer> current = now.replicas(partition);
        List<Integer> replicas = original == null ? current : original;
        map.partition(now.size(partition), array(replicas));
        for (int position = 0; position < replicas.size(); position++) {
            int found = current.indexOf(replicas.get(position));
            if (found < 0 || !now.isInSync(now.firstSlot(partition) + found)) {
                map.outOfSync(position);
            }
        }
    }

    private static int[] array(List<Integer> nodes) {
        return nodes.stream().mapToInt(Integer::intValue).toArray();
    }

    /**
     * {@return the name of the plan's goal in tickets, journals and claims}
     * @param plan the plan
     */
    static String goalName(ReassignmentPlan plan) {
        return StoredRequest.storedName(plan.request().goal());
    }

    /**
     * {@return the ids of all brokers that appear in the plan's moves or in its goal, such as the brokers to decommission}
     * @param plan the plan
     */
    static Set<Integer> brokers(ReassignmentPlan plan) {
        Set<Integer> brokers =
                new TreeSet<>(StoredRequest.namedBrokers(plan.request().goal()));
        for (PartitionMove move : plan.moves()) {
            brokers.addAll(move.from());
            brokers.addAll(move.to());
        }
        plan.logDirMoves().forEach(move -> brokers.add(move.broker()));
        return brokers;
    }
}
