// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.moves;

import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Partition;
import io.quorate.reassignment.plan.PartitionMove;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * The order that the replicas of each partition had before its latest step. Kafka forgets it: a reassignment lists its target first, and a
 * cancellation only removes the new replicas from that list. So cancelling {@code [1, 2] -> [3, 2]} leaves {@code [2, 1]}, whose preferred
 * leader no check has approved. {@code OrderRestoration} sends the requests that put this right.
 *
 * <p>Not thread-safe.
 */
public final class ReplicaOrders {
    private final Map<TopicPartition, PartitionMove> latestSteps = new HashMap<>();

    /** Notes a step. If it starts from what a cancellation has left, the order before the cancelled step still counts. */
    public void recordStep(PartitionMove step) {
        List<Integer> before = toRestore(step.partition(), step.from()).orElse(step.from());
        latestSteps.put(
                step.partition(),
                before.equals(step.from()) ? step : new PartitionMove(step.partition(), before, step.to()));
    }

    void addAll(ReplicaOrders later) {
        List.copyOf(later.latestSteps.values()).forEach(this::recordStep);
    }

    public boolean isEmpty() {
        return latestSteps.isEmpty();
    }

    void clear() {
        latestSteps.clear();
    }

    /** Returns the replicas that the cancellation of a reassignment leaves, in their earlier order if that is known. */
    public List<Integer> before(OngoingReassignment found) {
        List<Integer> listed = Route.without(found.replicas(), found.adding());
        PartitionMove step = latestSteps.get(found.partition());
        return step != null && Route.same(step.from(), listed) ? step.from() : listed;
    }

    /**
     * Returns the earlier order, if a partition with nothing in flight shows what only the cancellation of its latest step leaves. A step
     * that adds no replica never counts: a lagging broker shows the same list after such a step has completed.
     */
    public Optional<List<Integer>> toRestore(TopicPartition name, List<Integer> seen) {
        PartitionMove step = latestSteps.get(name);
        if (step == null || step.adding().isEmpty() || seen.equals(step.from()) || !Route.same(seen, step.from())) {
            return Optional.empty();
        }
        List<Integer> staying = Route.without(step.to(), step.adding());
        return seen.subList(0, staying.size()).equals(staying) ? Optional.of(step.from()) : Optional.empty();
    }

    /**
     * Returns the order to leave after cancelling a reassignment whose earlier order nobody has recorded. The leader goes first, so that
     * the cancellation hands the lead to no other broker. Kafka's order stays if its first replica was probably preferred before, too.
     */
    public static List<Integer> keepingLeader(OngoingReassignment found, Partition partition) {
        List<Integer> listed = Route.without(found.replicas(), found.adding());
        int leader = partition.leader();
        int preferred = found.replicas().getFirst();
        boolean replacesLeader =
                found.removing().contains(leader) && partition.isr().contains(preferred);
        return listed.contains(leader) && (replacesLeader || found.adding().contains(preferred))
                ? Stream.concat(Stream.of(leader), listed.stream().filter(node -> node != leader))
                        .toList()
                : listed;
    }
}
