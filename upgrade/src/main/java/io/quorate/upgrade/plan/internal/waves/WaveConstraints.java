// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.waves;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Topic;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.SafetyLevel;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.OptionalInt;

/**
 * Decides which brokers may be down together, assuming that every ISR is full. {@link RestartWaves} builds it when a plan allows more than
 * one broker per wave, and fills the waves with it. Without it, a planned wave could contain more replicas of a partition than the
 * partition can spare. The run does not rely on it: the gate checks each stop again on fresh metadata.
 *
 * <p>A partition can <em>spare</em> the replicas that exceed its min ISR plus the policy's margin. There are three cases:
 *
 * <ul>
 * <li>If it can spare all its replicas on the brokers to restart, it constrains nothing and is not stored.
 * <li>If it can spare one, as most can, any two of its brokers <em>conflict</em>, which is one bit in a matrix. With replicas on brokers 1,
 *     2 and 3 and a min ISR of 2, no two of these may share a wave, so there are at least three waves.
 * <li>If it can spare more, it is a <em>counted</em> partition: a wave counts how many of its replicas it takes down. With four replicas
 *     and a min ISR of 2, a wave may contain any two of its brokers, but not a third.
 * </ul>
 *
 * <p>A broker is identified by its <em>position</em> in the sorted array of broker ids. The data is kept in arrays and bit sets, because a
 * cluster can have a million partitions, and the waves are filled more than once.
 */
final class WaveConstraints {
    private final int[] nodeIds;
    /** For each position, the positions of the brokers that must not be down at the same time. */
    private final BitSet[] conflicts;

    /**
     * For each counted partition, how many of its replicas may be down together. Counted partitions are numbered from 0 as they are added.
     */
    private int[] spareReplicasByPartition = new int[16];

    private int countedPartitionCount;
    /**
     * For each position, the numbers of the counted partitions with a replica on that broker. Each array has unused room at its end;
     * {@link #countedPartitionCountByBroker} has the number of its entries.
     */
    private final int[][] countedPartitionsByBroker;

    private final int[] countedPartitionCountByBroker;

    /** The largest number of waves that any single partition requires. {@link #minWavesReason} names that partition for the plan. */
    private int minWaves = 1;

    private String minWavesReason = "no partition limits the parallelism";

    private WaveConstraints(int[] nodeIds) {
        this.nodeIds = nodeIds;
        this.conflicts = new BitSet[nodeIds.length];
        Arrays.setAll(conflicts, _ -> new BitSet(nodeIds.length));
        this.countedPartitionsByBroker = new int[nodeIds.length][];
        Arrays.setAll(countedPartitionsByBroker, _ -> new int[4]);
        this.countedPartitionCountByBroker = new int[nodeIds.length];
    }

    /**
     * Collects the constraints among the given brokers, whose ids must be in ascending order. Topics that the policy allows to be
     * interrupted add none, and there are none at all if its safety level does not protect partitions.
     */
    static WaveConstraints of(ClusterState state, int[] nodeIds, RestartPolicy policy) {
        WaveConstraints constraints = new WaveConstraints(nodeIds);
        if (!policy.level().demands(SafetyLevel.HEALTHY_PARTITIONS_STAY_HEALTHY)) {
            return constraints;
        }
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            if (policy.interruptibleTopics().contains(topic.name())) {
                continue;
            }
            OptionalInt minIsr = state.minInSyncReplicas(topic.name());
            for (int index = 0; index < topic.partitionCount(); index++) {
                constraints.addPartition(topic, index, minIsr, policy.isrMargin());
            }
        }
        return constraints;
    }

    private void addPartition(Topic topic, int index, OptionalInt minIsr, int margin) {
        int replicationFactor = topic.replicationFactor(index);
        // A partition with nothing to spare, or with an unknown min ISR, is treated as sparing one replica. The gate
        // decides whether one of its brokers may stop at all; two must never stop together.
        int spareReplicas = minIsr.isEmpty()
                ? 1
                : Math.max(1, replicationFactor - Math.max(Math.min(minIsr.getAsInt(), replicationFactor) + margin, 1));
        int replicasToRestart = 0;
        for (int replica = 0; replica < replicationFactor; replica++) {
            replicasToRestart += positionOf(topic.replica(index, replica)) >= 0 ? 1 : 0;
        }
        // Each wave restarts at most the spare replicas, so divide and round up.
        int wavesNeeded = (replicasToRestart + spareReplicas - 1) / spareReplicas;
        if (wavesNeeded > minWaves) {
            minWaves = wavesNeeded;
            minWavesReason = topic.name() + "-" + index + " has " + replicasToRestart
                    + " replicas to restart and can spare " + spareReplicas + " at a time";
        }
        if (spareReplicas >= replicasToRestart) {
            // All its brokers that are restarted may be down together.
            return;
        }
        if (spareReplicas > 1) {
            addCountedPartition(topic, index, replicationFactor, spareReplicas);
            return;
        }
        // The partition can spare only one replica, so every pair of its brokers conflicts.
        for (int replica = 0; replica < replicationFactor; replica++) {
            int first = positionOf(topic.replica(index, replica));
            for (int otherReplica = replica + 1; first >= 0 && otherReplica < replicationFactor; otherReplica++) {
                int second = positionOf(topic.replica(index, otherReplica));
                if (second >= 0) {
                    conflicts[first].set(second);
                    conflicts[second].set(first);
                }
            }
        }
    }

    private void addCountedPartition(Topic topic, int index, int replicationFactor, int spareReplicas) {
        if (countedPartitionCount == spareReplicasByPartition.length) {
            spareReplicasByPartition = Arrays.copyOf(spareReplicasByPartition, countedPartitionCount * 2);
        }
        spareReplicasByPartition[countedPartitionCount] = spareReplicas;
        for (int replica = 0; replica < replicationFactor; replica++) {
            int position = positionOf(topic.replica(index, replica));
            if (position >= 0) {
                if (countedPartitionCountByBroker[position] == countedPartitionsByBroker[position].length) {
                    countedPartitionsByBroker[position] = Arrays.copyOf(
                            countedPartitionsByBroker[position], countedPartitionCountByBroker[position] * 2);
                }
                countedPartitionsByBroker[position][countedPartitionCountByBroker[position]++] = countedPartitionCount;
            }
        }
        countedPartitionCount++;
    }

    /** The index of the broker in {@link #nodeIds}; negative if it is not one of the brokers to restart. */
    private int positionOf(int nodeId) {
        return Arrays.binarySearch(nodeIds, nodeId);
    }

    int minWaves() {
        return minWaves;
    }

    String minWavesReason() {
        return minWavesReason;
    }

    /** How many brokers conflict with this one. One of the passes that fill the waves begins with the brokers that have the most. */
    int conflictCount(int position) {
        return conflicts[position].cardinality();
    }

    WaveCandidate newWaveCandidate() {
        return new WaveCandidate();
    }

    /**
     * A wave that is being filled: it accepts brokers as long as they may be down together. {@link #clear} empties it for the next wave.
     */
    final class WaveCandidate {
        /** The positions of the brokers that conflict with a member of the wave. */
        private final BitSet excluded = new BitSet(nodeIds.length);
        /** For each counted partition, how many of its replicas the wave takes down. */
        private final int[] downReplicasByPartition = new int[countedPartitionCount];

        /** Adds the broker if it may be down together with those added before. Otherwise changes nothing and returns {@code false}. */
        boolean tryAdd(int position) {
            if (excluded.get(position)) {
                return false;
            }
            int[] partitions = countedPartitionsByBroker[position];
            int partitionCount = countedPartitionCountByBroker[position];
            for (int i = 0; i < partitionCount; i++) {
                if (downReplicasByPartition[partitions[i]] >= spareReplicasByPartition[partitions[i]]) {
                    return false;
                }
            }
            for (int i = 0; i < partitionCount; i++) {
                downReplicasByPartition[partitions[i]]++;
            }
            excluded.or(conflicts[position]);
            return true;
        }

        void clear() {
            excluded.clear();
            Arrays.fill(downReplicasByPartition, 0);
        }
    }
}
