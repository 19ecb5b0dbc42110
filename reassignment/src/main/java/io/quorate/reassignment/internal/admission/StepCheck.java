// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.admission;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Partition;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.internal.moves.ObservedMove;
import io.quorate.reassignment.internal.moves.Route;
import io.quorate.reassignment.plan.internal.retention.Handover;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * The two questions before each step of a move or of its rollback: to whom would it hand the lead, and would it leave too few replicas in
 * sync? Both are answered from the last poll, because no plan has judged an intermediate step or a rollback, and ISRs change.
 */
public final class StepCheck {
    /** Knows which brokers would delete records. No method sends a request if there is no handover. */
    public interface Receivers {
        /** Whether none of the receivers would delete records, by configs that may be a minute old. */
        boolean acceptsAll(ClusterState state, List<Handover> handovers);

        /** Returns why receivers would delete records. It reads the configs again before it refuses. */
        List<String> confirmedRefusals(ClusterState state, List<Handover> handovers);

        /** Returns why a partition must not move forward for now: its last check could not rule out a loss. Sends no request. */
        Optional<String> reasonToDelay(TopicPartition partition);
    }

    private StepCheck() {}

    /**
     * Returns a handover to each broker that may lead because the partition gets the {@code target} replicas. A new preferred leader
     * counts, because Kafka elects it by itself unless {@code auto.leader.rebalance.enable} is off. If the leader is removed, Kafka elects
     * the first replica that is in sync by then, which may be one that still lags now.
     */
    public static Stream<Handover> leadHandovers(ObservedMove move, List<Integer> target, long bytes) {
        Partition partition = move.partition();
        List<Integer> before = move.ongoing()
                .map(found -> Route.without(found.replicas(), found.adding()))
                .orElse(partition.replicas());
        Set<Integer> leaders = new LinkedHashSet<>();
        if (before.indexOf(target.getFirst()) != 0) {
            leaders.add(target.getFirst());
        }
        if (!target.contains(partition.leader())) {
            for (int node : target) {
                leaders.add(node);
                if (partition.isr().contains(node) || !before.contains(node)) {
                    break;
                }
            }
        }
        leaders.remove(partition.leader());
        return leaders.stream().map(node -> new Handover(move.name(), partition.leader(), node, bytes));
    }

    /**
     * Returns why a step must wait: it would leave fewer replicas in sync than min ISR, and fewer than now. Kafka 3.6 and 3.7 complete
     * such a step, and then reject {@code acks=all}. New replicas count as in sync, because a step ends only when they are. If min ISR is
     * not known, the whole target must be in sync.
     */
    static Optional<String> reasonToAwaitIsr(ObservedMove move, List<Integer> target, PolledCluster cluster) {
        Partition partition = move.partition();
        Set<Integer> online = cluster.state().onlineBrokers();
        // The ISR may still list a broker that has just stopped. That of an offline partition names who has its
        // records.
        List<Integer> inSync = partition.isr().stream()
                .filter(node -> partition.isOffline() || online.contains(node))
                .toList();
        List<Integer> lagging = target.stream()
                .filter(node -> partition.replicas().contains(node) && !inSync.contains(node))
                .toList();
        int inSyncAfter = target.size() - lagging.size();
        int minIsr = cluster.minIsr().applyAsInt(move.name().topic());
        boolean isKnown = minIsr > 0 && minIsr < Integer.MAX_VALUE;
        if (inSyncAfter >= inSync.size() || inSyncAfter >= Math.min(isKnown ? minIsr : target.size(), target.size())) {
            return Optional.empty();
        }
        return Optional.of(move.name() + " is waiting for " + Text.named("broker", lagging)
                + " to join its ISR: the replicas " + target + " would have " + inSyncAfter
                + " in sync, and min.insync.replicas " + (isKnown ? "is " + minIsr : "cannot be read")
                + ". Let the lagging replicas catch up, or plan a target that keeps those in sync");
    }
}
