// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.bugs;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.LogDir;
import io.quorate.internal.config.BrokerRelease;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.PlanWarning;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;

/**
 * Warns if a plan leaves stray replicas on disk. With ZooKeeper, a broker never deletes a replica that was moved away while the broker or
 * the replica's log dir was offline. {@code ClusterReading} adds the warning after placement.
 */
public final class StrayReplicas {
    private StrayReplicas() {}

    /** Returns the warning if the cluster uses ZooKeeper and any move removes an offline replica. */
    public static Optional<PlanWarning> warningForMoves(List<PartitionMove> moves, ClusterState state) {
        if (BrokerSettings.byBroker(state).values().stream().noneMatch(StrayReplicas::usesZooKeeper)) {
            return Optional.empty();
        }
        Set<Integer> online = state.onlineBrokers();
        Set<Integer> brokers = new TreeSet<>();
        moves.forEach(move -> move.removing().stream()
                .filter(broker -> !online.contains(broker) || isInFailedLogDir(move.partition(), broker, state))
                .forEach(brokers::add));
        return brokers.isEmpty()
                ? Optional.empty()
                : Optional.of(new PlanWarning(
                        PlanWarning.Kind.KAFKA_BUG,
                        "With ZooKeeper, the offline replicas that leave " + Text.named("broker", brokers)
                                + " stay on disk, and break a later topic of the same name. If their disk returns, stop its broker,"
                                + " and delete the directories of the partitions that are no longer assigned to it."));
    }

    private static boolean usesZooKeeper(BrokerSettings broker) {
        return BrokerRelease.mayRunLineBetween(broker, "2.1", "3.9") && !broker.hasProcessRoles();
    }

    /** A failed log dir does not list its replicas, so a replica counts as being in one if no log dir of its broker lists it. */
    private static boolean isInFailedLogDir(TopicPartition partition, int broker, ClusterState state) {
        List<LogDir> dirs = state.logDirs().orElse(Map.of()).getOrDefault(broker, List.of());
        return dirs.stream().anyMatch(dir -> dir.problem().isPresent())
                && dirs.stream().allMatch(dir -> dir.size(partition).isEmpty());
    }
}
