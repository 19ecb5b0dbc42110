// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Topic;
import io.quorate.internal.topic.ReplicaIntake;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The registered brokers and their racks, for one health check. They are kept in arrays, so that a pass over all replicas allocates no
 * objects. The roster also knows the silent brokers, which are listed as online but have stopped fetching the metadata log.
 */
final class Roster {
    private static final int NO_RACK = -1;

    private final int[] nodeIds;
    private final int[] rackOf;
    private final int racks;

    /** By broker index: whether it could take a new replica, because it is online and has a rack and a usable log dir. */
    private final boolean[] canReceive;

    private final int[] receiversByRack;
    // By rack, for the partition that isUnevenAcrossRacks is checking.
    private final int[] replicasByRack;
    private final int[] freeReceiversByRack;
    private final Set<Integer> online;
    private final Map<Integer, Duration> silent;

    private Roster(ClusterState state, Map<Integer, Duration> silent) {
        List<Broker> brokers = state.brokers().orElse(List.of());
        this.nodeIds = brokers.stream().mapToInt(Broker::nodeId).toArray();
        this.rackOf = new int[nodeIds.length];
        this.online = state.onlineBrokers();
        this.silent = silent;
        Map<String, Integer> numbers = new HashMap<>();
        for (int i = 0; i < nodeIds.length; i++) {
            String rack = brokers.get(i).rack();
            rackOf[i] = rack == null ? NO_RACK : numbers.computeIfAbsent(rack, name -> numbers.size());
        }
        this.racks = numbers.size();
        this.canReceive = new boolean[nodeIds.length];
        this.receiversByRack = new int[racks];
        this.replicasByRack = new int[racks];
        this.freeReceiversByRack = new int[racks];

        for (int i = 0; i < nodeIds.length; i++) {
            if (rackOf[i] != NO_RACK && ReplicaIntake.of(state, nodeIds[i]).mayBeChosen()) {
                canReceive[i] = true;
                receiversByRack[rackOf[i]]++;
            }
        }
    }

    static Roster of(ClusterState state, Duration quorumTolerance) {
        Map<Integer, Duration> silent = new TreeMap<>();
        state.quorum()
                .value()
                .filter(quorum -> quorum.leadership().leaderId() >= 0)
                .ifPresent(quorum -> state.onlineBrokers()
                        .forEach(nodeId -> quorum.replica(nodeId)
                                .flatMap(quorum::behindLeader)
                                .filter(behind -> behind.compareTo(quorumTolerance) > 0)
                                .ifPresent(behind -> silent.put(nodeId, behind))));
        return new Roster(state, silent);
    }

    /** Returns the index of a broker in this roster; negative if it is not registered. */
    int indexOf(int nodeId) {
        return Arrays.binarySearch(nodeIds, nodeId);
    }

    int size() {
        return nodeIds.length;
    }

    int nodeId(int index) {
        return nodeIds[index];
    }

    boolean isOnline(int nodeId) {
        return online.contains(nodeId);
    }

    /** By node id: how long a broker that is listed as online has not followed the metadata log. */
    Map<Integer, Duration> silent() {
        return silent;
    }

    int racks() {
        return racks;
    }

    /**
     * Whether a rack holds at least two replicas more than one that can take another, so that {@code RepairRacks} would move one. Brokers
     * without a rack do not count: while racks are being set, that move would crowd the first brokers that have one.
     */
    boolean isUnevenAcrossRacks(Topic topic, int partition) {
        Arrays.fill(replicasByRack, 0);
        System.arraycopy(receiversByRack, 0, freeReceiversByRack, 0, racks);
        int most = 0;
        for (int position = 0; position < topic.replicationFactor(partition); position++) {
            int at = indexOf(topic.replica(partition, position));
            if (at >= 0 && rackOf[at] != NO_RACK) {
                most = Math.max(most, ++replicasByRack[rackOf[at]]);
                freeReceiversByRack[rackOf[at]] -= canReceive[at] ? 1 : 0;
            }
        }
        for (int rack = 0; rack < racks; rack++) {
            if (freeReceiversByRack[rack] > 0 && replicasByRack[rack] + 1 < most) {
                return true;
            }
        }
        return false;
    }
}
