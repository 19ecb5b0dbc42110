// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.moves;

import io.quorate.cluster.OngoingReassignment;
import io.quorate.internal.topic.ByPartition;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.progress.MoveState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.Uuid;

/**
 * The moves of a run with their states, indexed by number. The states and sizes are kept in arrays, because a plan can be large.
 *
 * <p>Not thread-safe.
 */
public final class MoveTable {
    /** The size of a partition that has not been read yet. */
    public static final long UNKNOWN_SIZE = ReplicaMap.UNKNOWN_SIZE;

    /**
     * The moves of one topic.
     *
     * @param name the topic
     * @param id its id
     * @param first the number of its first move
     * @param end the number after its last move
     */
    public record TopicMoves(String name, Uuid id, int first, int end) {}

    private final List<PartitionMove> moves;
    private final Map<String, TopicMoves> topics;
    private final MoveState[] states;
    private final int[] indexes;
    private final long[] sizes;
    private final BitSet repairs;
    private final Map<TopicPartitionReplica, String> logDirs = new HashMap<>();
    private final Map<Integer, PartitionMove> adopted = new TreeMap<>();
    /** The routes that replace those derived from {@code moves}: after a reroute, an adoption, a resumption, or for a rollback. */
    private final Map<Integer, Route> routeOverrides = new HashMap<>();

    private final Map<Integer, String> details = new HashMap<>();
    private final Map<MoveState, Integer> counts = new EnumMap<>(MoveState.class);

    private final RequestLog requests = new RequestLog();
    private boolean isRollback;

    private MoveTable(List<PartitionMove> moves, Map<String, TopicMoves> topics, long[] sizes, BitSet repairs) {
        this.moves = moves;
        this.topics = topics;
        this.indexes =
                moves.stream().mapToInt(move -> move.partition().partition()).toArray();
        this.sizes = sizes;
        this.repairs = repairs;
        this.states = new MoveState[moves.size()];
        Arrays.fill(states, MoveState.PENDING);
        counts.put(MoveState.PENDING, moves.size());
    }

    /** The moves of a plan, which are ordered by topic and partition. */
    public static MoveTable of(ReassignmentPlan plan) {
        MoveTable table = of(plan.moves(), Map.of(), plan.before());
        plan.logDirMoves()
                .forEach(move -> table.logDirs.put(
                        new TopicPartitionReplica(move.topic(), move.partition(), move.broker()), move.logDir()));
        return table;
    }

    /** Returns a table in which these routes are added, or replace others. The other moves keep their state, unless their topic was recreated. */
    public MoveTable with(Map<TopicPartition, Route> routes, Map<String, Uuid> topicIds, ReplicaMap cluster) {
        if (routes.isEmpty()) {
            return this;
        }
        Map<String, Uuid> ids = topicIds();
        routes.keySet().forEach(name -> ids.put(name.topic(), Objects.requireNonNull(topicIds.get(name.topic()))));
        Map<TopicPartition, PartitionMove> all = new TreeMap<>(ByPartition.ORDER);
        topics().stream()
                .filter(topic -> topic.id().equals(ids.get(topic.name())))
                .forEach(topic ->
                        moves.subList(topic.first(), topic.end()).forEach(move -> all.put(move.partition(), move)));
        routes.forEach((name, route) -> all.put(name, new PartitionMove(name, route.from(), route.to())));

        MoveTable table = of(List.copyOf(all.values()), ids, cluster);
        table.logDirs.putAll(logDirs);
        table.requests.addAll(requests);
        for (int move = 0; move < table.size(); move++) {
            int before = find(table.partition(move));
            Route route = routes.get(table.partition(move));
            // A move without a new route is taken over from this table, with its state and any changed route.
            if (route == null) {
                table.settle(move, state(before), detail(before));
                route = routeOverrides.get(before);
            }
            if (route != null) {
                table.routeOverrides.put(move, route);
            }
        }
        return table;
    }

    /** Marks a reassignment in flight, which an earlier process started, as this run's own. */
    void adopt(PartitionMove step) {
        adopted.put(find(step.partition()), step);
        requests.recordReassignment(step.partition(), step.to());
        // Without a journal, the step has the order in which Kafka lists the replicas, and only the plan knows the
        // original one.
        List<Integer> planned = route(find(step.partition())).from();
        requests.orders().recordStep(new PartitionMove(step.partition(), planned, step.to()));
        requests.orders().recordStep(step);
    }

    public List<PartitionMove> adopted() {
        return List.copyOf(adopted.values());
    }

    /** Returns what the run has requested so far, in this process and in earlier ones. */
    public RequestLog requests() {
        return requests;
    }

    /** Whether the run has requested or adopted a reassignment in flight. It must not cancel any other. */
    public boolean hasRequested(OngoingReassignment found) {
        return find(found.partition()) >= 0 && requests.hasRequested(found);
    }

    /**
     * Whether a rollback must cancel a reassignment; if so, notes which replicas that leaves. Copies that already lead back to the original
     * replicas continue: an earlier process may have begun the rollback.
     */
    public boolean selectForwardCopy(OngoingReassignment found) {
        if (!hasRequested(found) || route(find(found.partition())).includes(found)) {
            return false;
        }
        requests.recordCancellation(found.partition(), requests.orders().before(found));
        return true;
    }

    /**
     * Whether a run that is about to start has a use for a reassignment in flight, whoever requested it: the run has adopted it, or it
     * leads to the final target of the partition's move. Such a reassignment is no conflict, and a takeover does not cancel it.
     */
    public boolean wantsToKeep(OngoingReassignment found) {
        int move = find(found.partition());
        return move >= 0 && (hasAdopted(move, found) || route(move).endsAt(found.target()));
    }

    /** Whether this is the reassignment that the run took over at its start. Its target need not lie on the move's route. */
    boolean hasAdopted(int move, OngoingReassignment found) {
        PartitionMove step = adopted.get(move);
        return step != null && Route.same(step.to(), found.target());
    }

    /** Moves that are ordered by topic and partition. {@code cluster} has the sizes, and the topic ids that are not given. */
    public static MoveTable of(List<PartitionMove> moves, Map<String, Uuid> topicIds, ReplicaMap cluster) {
        Map<String, ReplicaMap.Topic> known = new HashMap<>();
        cluster.topics().forEach(topic -> known.put(topic.name(), topic));
        long[] sizes = new long[moves.size()];
        Arrays.fill(sizes, UNKNOWN_SIZE);
        Map<String, TopicMoves> topics = new LinkedHashMap<>();
        BitSet repairs = new BitSet();
        for (int i = 0; i < sizes.length; i++) {
            TopicPartition partition = moves.get(i).partition();
            ReplicaMap.Topic topic = known.get(partition.topic());
            Uuid id = topicIds.getOrDefault(partition.topic(), topic == null ? Uuid.ZERO_UUID : topic.id());
            if (topic != null && topic.id().equals(id) && partition.partition() < topic.partitionCount()) {
                int index = topic.firstPartition() + partition.partition();
                sizes[i] = cluster.size(index);
                repairs.set(i, isRepair(cluster, index, topic.minInSyncReplicas()));
            }
            addToTopicRange(topics, partition.topic(), id, i);
        }
        return new MoveTable(moves, topics, sizes, repairs);
    }

    /** The log dir that the plan has chosen for a move's replica on a broker. */
    public Optional<String> logDir(int move, int broker) {
        TopicPartition name = partition(move);
        return Optional.ofNullable(logDirs.get(new TopicPartitionReplica(name.topic(), name.partition(), broker)));
    }

    public static MoveTable empty() {
        return new MoveTable(List.of(), Map.of(), new long[0], new BitSet());
    }

    private static boolean isRepair(ReplicaMap cluster, int partition, int minInSyncReplicas) {
        int inSync = 0;
        boolean gone = false;
        int end = cluster.firstSlot(partition) + cluster.replicationFactor(partition);
        for (int slot = cluster.firstSlot(partition); slot < end; slot++) {
            inSync += cluster.isInSync(slot) ? 1 : 0;
            gone |= cluster.brokers().get(cluster.brokerAt(slot)).status() == PlacementBroker.Status.OFFLINE;
        }
        return gone && inSync <= minInSyncReplicas;
    }

    private static void addToTopicRange(Map<String, TopicMoves> topics, String name, Uuid id, int move) {
        TopicMoves before = topics.get(name);
        topics.put(name, new TopicMoves(name, id, before == null ? move : before.first(), move + 1));
    }

    /**
     * Returns the table for a rollback, in which every partition returns to its original replicas in their order. Moves that were skipped
     * or have drifted keep that state.
     */
    public MoveTable forRollback() {
        List<PartitionMove> reversed = new ArrayList<>(moves.size());
        for (int i = 0; i < moves.size(); i++) {
            PartitionMove move = moves.get(i);
            reversed.add(new PartitionMove(move.partition(), route(i).to(), move.from()));
        }
        MoveTable back = new MoveTable(reversed, topics, sizes, repairs);
        back.isRollback = true;
        back.requests.addAll(requests);
        for (int i = 0; i < states.length; i++) {
            back.routeOverrides.put(i, route(i).reversed());
            if (states[i] == MoveState.SKIPPED_DELETED
                    || states[i] == MoveState.SKIPPED_RECREATED
                    || states[i] == MoveState.DRIFTED) {
                back.settle(i, states[i], detail(i));
            }
        }
        return back;
    }

    public int size() {
        return states.length;
    }

    public Collection<TopicMoves> topics() {
        return topics.values();
    }

    public Map<String, Uuid> topicIds() {
        Map<String, Uuid> ids = new HashMap<>();
        topics().forEach(topic -> ids.put(topic.name(), topic.id()));
        return ids;
    }

    /** Returns a move from its original replicas to its current target. */
    public PartitionMove move(int move) {
        Route route = route(move);
        return new PartitionMove(partition(move), route.from(), route.to());
    }

    public TopicMoves topic(String name) {
        return Objects.requireNonNull(topics.get(name), name);
    }

    public TopicPartition partition(int move) {
        return moves.get(move).partition();
    }

    public Route route(int move) {
        Route other = routeOverrides.get(move);
        if (other != null) {
            return other;
        }
        PartitionMove planned = moves.get(move);
        return Route.of(planned.from(), planned.to());
    }

    public boolean isRollback() {
        return isRollback;
    }

    public void redirect(int move, List<Integer> target) {
        routeOverrides.put(move, route(move).redirected(target));
    }

    public MoveState state(int move) {
        return states[move];
    }

    void setState(int move, MoveState state) {
        counts.merge(states[move], -1, Integer::sum);
        counts.merge(state, 1, Integer::sum);
        states[move] = state;
    }

    /** Sets the state of a move, with a {@code detail} that says why it is not done. */
    void settle(int move, MoveState state, String detail) {
        setState(move, state);
        if (!detail.isEmpty()) {
            details.put(move, detail);
        }
    }

    /** Records that the moves in flight were cancelled, except those of the partitions that are {@code stillInFlight}. */
    public void markCancelled(Set<TopicPartition> stillInFlight) {
        for (int i = 0; i < states.length; i++) {
            if (states[i] == MoveState.IN_FLIGHT && !stillInFlight.contains(partition(i))) {
                settle(i, MoveState.PENDING, "cancelled before it completed");
            }
        }
    }

    /** Returns why a move is not done, or nothing. */
    public String detail(int move) {
        return details.getOrDefault(move, "");
    }

    public int count(MoveState state) {
        return counts.getOrDefault(state, 0);
    }

    public Map<MoveState, Integer> counts() {
        Map<MoveState, Integer> all = new EnumMap<>(counts);
        all.values().removeIf(count -> count == 0);
        return all;
    }

    public boolean isSettled() {
        return counts().keySet().stream().allMatch(MoveState::isSettled);
    }

    public long bytes(int move) {
        return sizes[move];
    }

    /** Remembers the largest size that was seen. */
    public void recordSize(int move, long size) {
        sizes[move] = Math.max(sizes[move], size);
    }

    /** Returns the number of a partition's move, or -1 if it has none. */
    public int find(TopicPartition partition) {
        TopicMoves topic = topics.get(partition.topic());
        if (topic == null) {
            return -1;
        }
        return Math.max(-1, Arrays.binarySearch(indexes, topic.first(), topic.end(), partition.partition()));
    }

    /** Whether the partition had a replica on an offline broker, and was at or under its min ISR, when the plan was made. */
    public boolean isRepair(int move) {
        return repairs.get(move);
    }

    /** Whether the move takes a partition off its only replica. */
    public boolean isSingleReplica(int move) {
        PartitionMove planned = moves.get(move);
        return planned.from().size() == 1 && !planned.to().containsAll(planned.from());
    }
}
