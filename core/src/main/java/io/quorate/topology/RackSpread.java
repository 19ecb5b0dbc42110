// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Computes how many replicas of one partition a failure can take in the worst case, for {@link FailureTolerance} and
 * {@link TopologyChecks}.
 *
 * <p>Kafka places replicas in rounds: one in each rack that still has a broker without a replica. The full rounds give each rack a
 * guaranteed number. The replicas that are left over may go to any rack with room, at most one to each, so the worst case puts them on the
 * lost brokers. For example, with 4 replicas and 3 racks of 2 brokers, each rack is guaranteed 1 replica and 1 is left over, so losing a
 * rack can take 2.
 *
 * <p>A broker without a rack may really be in any rack (KRaft treats all such brokers as one more rack). If there is such a broker, no
 * spread is assumed, and all brokers count as one rack.
 */
final class RackSpread {
    private static final String ANYWHERE = "";

    private final boolean allBrokersHaveRacks;
    private final int replicas;
    private final SortedMap<String, Integer> guaranteedReplicas = new TreeMap<>();
    private final SortedMap<String, Integer> brokerCounts = new TreeMap<>();
    private int leftoverReplicas;

    private RackSpread(ClusterTopology topology, int replicas) {
        this.replicas = replicas;
        this.allBrokersHaveRacks =
                topology.brokers().stream().allMatch(node -> node.rack().isPresent());
        topology.brokers().forEach(node -> brokerCounts.merge(rackOf(node), 1, Integer::sum));
        brokerCounts.keySet().forEach(rack -> guaranteedReplicas.put(rack, 0));
        int unplacedReplicas = replicas;
        while (unplacedReplicas > 0) {
            List<String> racksWithRoom = brokerCounts.keySet().stream()
                    .filter(rack -> brokerCounts.getOrDefault(rack, 0) > guaranteedReplicas.getOrDefault(rack, 0))
                    .toList();
            if (racksWithRoom.isEmpty() || racksWithRoom.size() > unplacedReplicas) {
                break;
            }
            racksWithRoom.forEach(rack -> guaranteedReplicas.merge(rack, 1, Integer::sum));
            unplacedReplicas -= racksWithRoom.size();
        }
        this.leftoverReplicas = unplacedReplicas;
    }

    static RackSpread of(ClusterTopology topology, int replicas) {
        return new RackSpread(topology, replicas);
    }

    String rackOf(TopologyNode node) {
        return allBrokersHaveRacks ? node.rack().orElse(ANYWHERE) : ANYWHERE;
    }

    /** Returns the most replicas that one partition can have on the lost brokers, whose number is given for each {@link #rackOf rack}. */
    int maxReplicasOnLostBrokers(Map<String, Integer> lostBrokersPerRack) {
        int lostGuaranteedReplicas = 0;
        int racksThatMayLoseLeftover = 0;
        for (Map.Entry<String, Integer> entry : lostBrokersPerRack.entrySet()) {
            int guaranteed = guaranteedReplicas.getOrDefault(entry.getKey(), 0);
            lostGuaranteedReplicas += Math.min(entry.getValue(), guaranteed);
            // This rack loses more brokers than it has guaranteed replicas, so one of them may hold a leftover replica.
            if (entry.getValue() > guaranteed) {
                racksThatMayLoseLeftover++;
            }
        }
        return Math.min(replicas, lostGuaranteedReplicas + Math.min(leftoverReplicas, racksThatMayLoseLeftover));
    }

    /** Returns the most replicas that one partition can have on the brokers that are known to be in any {@code lostRackCount} racks. */
    int maxReplicasInLostRacks(int lostRackCount, Map<String, Integer> brokersPerRack) {
        if (!allBrokersHaveRacks) {
            // No spread is assumed, so every broker of the largest racks may hold a replica.
            return Math.min(
                    replicas,
                    brokersPerRack.values().stream()
                            .sorted(Comparator.reverseOrder())
                            .limit(lostRackCount)
                            .mapToInt(Integer::intValue)
                            .sum());
        }
        List<String> worstRacks = brokersPerRack.keySet().stream()
                .sorted(Comparator.comparingInt((String rack) ->
                                maxReplicasOnLostBrokers(Map.of(rack, brokersPerRack.getOrDefault(rack, 0))))
                        .reversed())
                .limit(lostRackCount)
                .toList();
        Map<String, Integer> lostBrokersPerRack = new TreeMap<>();
        worstRacks.forEach(rack -> lostBrokersPerRack.put(rack, brokersPerRack.getOrDefault(rack, 0)));
        return maxReplicasOnLostBrokers(lostBrokersPerRack);
    }
}
