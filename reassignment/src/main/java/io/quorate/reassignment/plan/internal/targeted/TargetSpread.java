// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.targeted;

import io.quorate.internal.text.Text;
import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.PlanProblem;
import io.quorate.reassignment.plan.PlanWarning;
import io.quorate.reassignment.plan.RackRule;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.ReplicaMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Checks how an explicit target spreads partitions over racks, and topics over brokers, for {@link TargetPlacement}. */
final class TargetSpread {
    /** The most partitions that a problem about racks lists by name. */
    private static final int MAX_NAMED_PARTITIONS = 5;

    private final ReplicaMap cluster;
    private final ReassignmentRequest request;
    /** By node id. Brokers without a rack count as one rack. An offline one is left out, because its rack may only be unknown. */
    private final Map<Integer, String> racks = new HashMap<>();

    private final boolean racksMatter;
    private final SortedSet<String> refusedForRacks = new TreeSet<>();
    private final SortedSet<String> warnedOfRacks = new TreeSet<>();
    /** By topic index: the node ids of the brokers that get a new replica. Empty if there is no limit per topic and broker. */
    private final Map<Integer, Set<Integer>> receiversByTopic = new TreeMap<>();

    TargetSpread(ReplicaMap cluster, ReassignmentRequest request) {
        this.cluster = cluster;
        this.request = request;
        for (PlacementBroker broker : cluster.brokers()) {
            if (broker.rack() != null || broker.status() != PlacementBroker.Status.OFFLINE) {
                racks.put(broker.id(), Objects.requireNonNullElse(broker.rack(), ""));
            }
        }
        this.racksMatter =
                request.racks() != RackRule.IGNORE && Set.copyOf(racks.values()).size() > 1;
    }

    /** Records the target replicas of the partition with this cluster-wide index. */
    void add(int partition, List<Integer> target) {
        List<Integer> current = cluster.replicas(partition);
        int pairs = racksMatter ? pairsInOneRack(target) : 0;
        if (pairs > 0 && request.racks() == RackRule.STRICT) {
            boolean keepsBrokers = current.size() == target.size() && current.containsAll(target);
            (keepsBrokers ? warnedOfRacks : refusedForRacks)
                    .add(cluster.name(partition).toString());
        } else if (pairs > 0 && pairs > pairsInOneRack(current)) {
            warnedOfRacks.add(cluster.name(partition).toString());
        }
        if (request.limits().replicasPerTopicAndBroker().isPresent()) {
            target.stream()
                    .filter(node -> !current.contains(node))
                    .forEach(node -> receiversByTopic
                            .computeIfAbsent(cluster.topicOf(partition), _ -> new TreeSet<>())
                            .add(node));
        }
    }

    private int pairsInOneRack(List<Integer> replicas) {
        int pairs = 0;
        for (int i = 1; i < replicas.size(); i++) {
            String rack = racks.get(replicas.get(i));
            for (int j = 0; rack != null && j < i; j++) {
                pairs += rack.equals(racks.get(replicas.get(j))) ? 1 : 0;
            }
        }
        return pairs;
    }

    /**
     * Reports listed partitions with two replicas in one rack. A strict rule refuses those whose brokers change, and warns of the others.
     * Otherwise there is a warning for those that are spread worse than before.
     */
    void checkRacks(List<PlanProblem> problems, List<PlanWarning> warnings) {
        if (!refusedForRacks.isEmpty()) {
            problems.add(new PlanProblem.RacksNotSpread(
                    refusedForRacks.stream().limit(MAX_NAMED_PARTITIONS).toList(),
                    refusedForRacks.size(),
                    "the target puts two replicas into one rack."));
        }
        if (!warnedOfRacks.isEmpty()) {
            warnings.add(new PlanWarning(
                    PlanWarning.Kind.RACKS,
                    "In the target, " + Text.count(warnedOfRacks.size(), "partition has", "partitions have")
                            + " two replicas in one rack: " + Text.list(warnedOfRacks)
                            + ". If possible, choose brokers in different racks."));
        }
    }

    /** Warns of brokers that receive a replica of a topic, and end above the request's limit per topic and broker. */
    void checkTopicLimit(ReplicaMap after, List<PlanWarning> warnings) {
        int limit = request.limits().replicasPerTopicAndBroker().orElse(Integer.MAX_VALUE);
        List<String> aboveLimit = new ArrayList<>();
        receiversByTopic.forEach((index, receivers) -> {
            ReplicaMap.Topic topic = after.topics().get(index);
            Map<Integer, Integer> replicasByNode = new HashMap<>();
            for (int number = 0; number < topic.partitionCount(); number++) {
                after.replicas(topic.firstPartition() + number)
                        .forEach(node -> replicasByNode.merge(node, 1, Integer::sum));
            }
            for (int node : receivers) {
                int replicas = replicasByNode.getOrDefault(node, 0);
                if (replicas > limit) {
                    aboveLimit.add(replicas + " of " + topic.name() + " on broker " + node);
                }
            }
        });
        if (!aboveLimit.isEmpty()) {
            warnings.add(new PlanWarning(
                    PlanWarning.Kind.REPLICAS_PER_BROKER,
                    "The target exceeds the request's limit of " + Text.count(limit, "replica")
                            + " per topic and broker: " + Text.list(aboveLimit)
                            + ". Choose other brokers, or raise the limit."));
        }
    }
}
