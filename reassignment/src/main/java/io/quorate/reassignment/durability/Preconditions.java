// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.gap.ZooKeeperMode;
import io.quorate.internal.topic.Partitions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds for {@link DurabilityPlanner} the problems that refuse any plan: unread state, too few or dead brokers, offline partitions and
 * failed log dirs.
 */
final class Preconditions {
    private Preconditions() {}

    static List<DurabilityProblem> check(DurabilityPolicy policy, ClusterState state) {
        List<DurabilityProblem> problems = new ArrayList<>();
        // A section whose gaps do not matter is replaced with an empty one that has none.
        List<Observed<?>> needed = List.of(
                areOnlineBrokersKnown(state) ? Observed.present(List.of()) : state.brokers(),
                state.topics(),
                state.topicConfigs(),
                state.brokerConfigs(),
                state.clusterDefaults(),
                state.reassignments(),
                ZooKeeperMode.hasOnlyZooKeeperBrokers(state) ? Observed.present(List.of()) : state.quorum(),
                ZooKeeperMode.hasOnlyZooKeeperBrokers(state) ? Observed.present(List.of()) : state.features(),
                state.logDirs());
        needed.forEach(section -> section.gaps().forEach(gap -> problems.add(new DurabilityProblem.NotObserved(gap))));
        Set<Integer> online = state.onlineBrokers();
        if (online.size() < policy.replicationFactor()) {
            problems.add(new DurabilityProblem.NotEnoughBrokers(policy.replicationFactor(), online));
        }
        deadBrokers(policy, state)
                .forEach((node, replicas) -> problems.add(new DurabilityProblem.DeadBroker(node, replicas)));
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            topic.partitions().stream()
                    .filter(Partition::isOffline)
                    .forEach(partition -> problems.add(new DurabilityProblem.OfflinePartition(
                            topic.topicPartition(partition.index()), candidates(partition))));
        }
        state.logDirs()
                .orElse(Map.of())
                .forEach((node, dirs) -> dirs.forEach(dir -> dir.problem()
                        .ifPresent(
                                cause -> problems.add(new DurabilityProblem.FailedLogDir(node, dir.path(), cause)))));
        return problems;
    }

    /**
     * Whether the online brokers are known, even if the fenced ones are not. Before Kafka 4.0, fenced brokers cannot be listed. That is
     * acceptable: only online brokers receive replicas, and a dead broker that holds replicas shows in the replica lists.
     */
    static boolean areOnlineBrokersKnown(ClusterState state) {
        return state.brokers().value().isPresent()
                && state.brokers().gaps().stream().allMatch(gap -> gap.category() == Gap.Category.UNSUPPORTED);
    }

    /**
     * Returns the offline brokers that hold replicas, each with their number. A fenced broker without replicas is harmless: Kafka places
     * nothing on it while enough others run ({@code StripedReplicaPlacer}). Copies in flight that the policy adopts do not count, because
     * the run can send them elsewhere.
     */
    static Map<Integer, Integer> deadBrokers(DurabilityPolicy policy, ClusterState state) {
        Map<Integer, Integer> dead = new TreeMap<>();
        Map<TopicPartition, List<Integer>> adding = new HashMap<>();
        state.reassignments().orElse(List.of()).stream()
                .filter(copy -> ReplicaGrowth.isWanted(policy, copy))
                .forEach(copy -> adding.put(copy.partition(), copy.adding()));
        Set<Integer> online = state.onlineBrokers();
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            topic.partitions()
                    .forEach(partition -> partition.replicas().stream()
                            .filter(node -> !online.contains(node))
                            .filter(node -> !adding.getOrDefault(topic.topicPartition(partition.index()), List.of())
                                    .contains(node))
                            .forEach(node -> dead.merge(node, 1, Integer::sum)));
        }
        return dead;
    }

    private static List<Integer> candidates(Partition partition) {
        List<Integer> eligible = Partitions.electableReplicas(partition);
        return eligible.isEmpty() ? partition.replicas() : eligible;
    }

    /** Why the state may lack topics that the policy covers. */
    static Optional<Gap> omittedTopics(DurabilityPolicy policy, ClusterState state) {
        Set<String> hidden = state.topicVisibility().hiddenTopics();
        return state.topicVisibility()
                .gap()
                .filter(gap -> hidden.isEmpty() || hidden.stream().anyMatch(policy::covers));
    }
}
