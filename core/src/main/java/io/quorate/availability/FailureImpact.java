// SPDX-License-Identifier: Apache-2.0
package io.quorate.availability;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.internal.text.Repeats;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;

/**
 * The impact of stopping a set of nodes now: which partitions go offline, which reject writes with {@code acks=all}, and whether the
 * controllers keep a majority.
 *
 * <p>The result applies to the state that it was computed from. If {@link #gaps()} is not empty, that state was incomplete and the actual
 * impact may be worse.
 *
 * @param nodes the nodes that stop
 * @param offline the partitions that would have no leader
 * @param underMinIsr the partitions that would have a leader, but fewer in-sync replicas than {@code min.insync.replicas}. Partitions that
 *     are already under min ISR are included if they have a replica on one of the nodes
 * @param quorum the impact on the metadata quorum
 * @param gaps the state that could not be read
 */
public record FailureImpact(
        Set<Integer> nodes,
        List<TopicPartition> offline,
        List<TopicPartition> underMinIsr,
        QuorumImpact quorum,
        List<Gap> gaps) {

    /** Copies the collections. */
    public FailureImpact {
        nodes = Set.copyOf(nodes);
        offline = List.copyOf(offline);
        underMinIsr = List.copyOf(underMinIsr);
        gaps = List.copyOf(gaps);
    }

    /**
     * Computes the impact.
     *
     * @param state the observed cluster state
     * @param nodes the ids of the brokers and controllers that stop
     * @return the impact
     */
    public static FailureImpact of(ClusterState state, Set<Integer> nodes) {
        List<UnsafeReason> losses = new ArrayList<>();
        new PartitionLosses(state, nodes, Set.of(), nodes, AvailabilityPolicy.DEFAULT).addTo(losses);
        List<TopicPartition> offline = new ArrayList<>();
        List<TopicPartition> underMinIsr = new ArrayList<>();
        List<Gap> gaps = new ArrayList<>();
        for (UnsafeReason loss : losses) {
            if (loss instanceof UnsafeReason.PartitionOffline found) {
                offline.add(found.partition());
            } else if (loss instanceof UnsafeReason.UnderMinIsr found) {
                underMinIsr.add(found.partition());
            } else if (loss instanceof UnsafeReason.NotObserved found) {
                gaps.add(found.gap());
            }
        }
        gaps.addAll(state.quorum().gaps());
        new TreeSet<>(nodes)
                .stream()
                        .filter(node -> state.brokers().isComplete()
                                && state.broker(node).isEmpty()
                                && state.quorum()
                                        .value()
                                        .filter(quorum -> quorum.replica(node).isEmpty())
                                        .isPresent())
                        .forEach(node -> gaps.add(new Gap(
                                "node " + node, Gap.Category.VANISHED, "the cluster has no such node; check the id")));
        return new FailureImpact(nodes, offline, underMinIsr, QuorumImpact.of(state, nodes), gaps);
    }

    /**
     * {@return whether every partition would stay available to consumers and {@code acks=all} producers, and the quorum would survive} The
     * result is {@code false} if {@link #gaps()} is not empty.
     */
    public boolean isHarmless() {
        return offline.isEmpty() && underMinIsr.isEmpty() && quorum.isKept() && gaps.isEmpty();
    }

    /** {@return the impact as human-readable text} */
    public String describe() {
        String unseen =
                String.join("; ", Repeats.similar(gaps, gap -> gap.subject().text(), Gap::describe));
        return "Without " + Text.named("node", new TreeSet<>(nodes)) + ": " + count(offline, "offline") + ", "
                + count(underMinIsr, "under min.insync.replicas") + ", " + quorum.describe() + "."
                + (gaps.isEmpty() ? "" : " The impact may be worse, because this could not be read: " + unseen + ".");
    }

    private static String count(List<TopicPartition> partitions, String what) {
        return Text.count(partitions.size(), "partition") + " " + what
                + (partitions.isEmpty() ? "" : " (" + Text.list(partitions) + ")");
    }
}
