// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.plan.NodeStep;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Tells a fault of other brokers from a fault of the restarted nodes. No replica can join the ISR of a partition that has no leader, so
 * without this {@link NodeReadiness} would blame, and perhaps stop again, a healthy node when the last in-sync replica dies.
 *
 * @param steps the nodes that the run waits for
 */
record OtherBrokers(RunContext context, List<NodeStep> steps, ReadinessCriteria criteria) {

    /**
     * Ends the run after a timeout, if the restarted nodes lack only ISRs that wait for an offline broker. {@link OtherControllers} may be
     * behind too, because that broker may be a voter. The nodes stay interrupted, so the next call completes their checks without a stop.
     */
    void endRunIfCauseOfTimeout(ClusterState state) {
        Set<Integer> restarted = NodeSteps.ids(steps);
        Set<Integer> offlineBrokers = new TreeSet<>();
        Set<String> leaderlessPartitions = new TreeSet<>();
        Set<String> excusedReplicas = new HashSet<>(criteria.outOfSyncBefore());
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            for (int index = 0; index < topic.partitionCount(); index++) {
                List<Integer> awaited = awaitedBrokers(state, topic.partition(index), restarted);
                for (int node : restarted) {
                    if (!awaited.isEmpty()
                            && topic.partition(index).replicas().contains(node)
                            && excusedReplicas.add(ReadinessCriteria.replicaKey(topic.topicPartition(index), node))) {
                        offlineBrokers.addAll(awaited);
                        leaderlessPartitions.add(topic.topicPartition(index).toString());
                    }
                }
            }
        }
        if (offlineBrokers.isEmpty() || !lackNothingElse(state, excusedReplicas)) {
            return;
        }
        throw RunStoppedException.blocked(
                Problem.Kind.UNREACHABLE,
                List.of(
                        "After the restart of " + Text.named("node", restarted)
                                + ", these partitions had no leader without the offline "
                                + Text.named("broker", offlineBrokers) + ", so no replica could rejoin their ISRs: "
                                + Text.list(new ArrayList<>(leaderlessPartitions)) + ".",
                        "No further nodes were restarted. Start or repair each broker that is offline, and "
                                + context.adviceOnNextCall()));
    }

    /** Returns the offline brokers that could lead a partition which has no leader; none if a restarted node could lead it. */
    private static List<Integer> awaitedBrokers(ClusterState state, Partition partition, Set<Integer> restarted) {
        if (partition.leader() != Partition.NO_LEADER) {
            return List.of();
        }
        List<Integer> eligible = Stream.concat(partition.isr().stream(), partition.elr().stream())
                .toList();
        List<Integer> candidates = eligible.isEmpty() ? partition.lastKnownElr() : eligible;
        return Collections.disjoint(candidates, restarted) && Collections.disjoint(candidates, state.onlineBrokers())
                ? candidates
                : List.of();
    }

    private boolean lackNothingElse(ClusterState state, Set<String> excusedReplicas) {
        ReadinessCriteria remaining = new ReadinessCriteria(criteria.era(), excusedReplicas);
        List<String> unmet = steps.stream()
                .flatMap(step -> remaining.unmetConditions(state, step).stream())
                .map(Problem::message)
                .toList();
        return unmet.isEmpty()
                || !new OtherControllers(context, NodeSteps.ids(steps))
                        .votersBehindForOtherCause(Optional.of(state), unmet)
                        .isEmpty();
    }
}
