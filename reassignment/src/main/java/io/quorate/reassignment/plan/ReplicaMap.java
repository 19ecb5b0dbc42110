// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.cluster.ClusterState;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.plan.internal.access.SlotArrays;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.RandomAccess;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The placement of replicas on brokers: a model of a cluster, in compact arrays. The planner computes reassignments from this model.
 *
 * <p>Each partition has a cluster-wide index; the indexes are assigned consecutively, topic by topic. Each replica has a slot, which is a
 * position in one array. The replicas of a partition have consecutive slots, with the preferred leader first. A slot holds the index of a
 * broker. A map of one million partitions with replication factor 3 takes about 40 MB, and has no object per partition.
 *
 * <p>Immutable.
 */
public final class ReplicaMap {
    /** The value that {@link #size} returns if the size of a partition was not read. */
    public static final long UNKNOWN_SIZE = -1;

    private final List<PlacementBroker> brokers;
    private final List<Topic> topics;
    private final int[] topicOf;
    private final int[] firstSlot;
    private final int[] slots;
    private final long[] sizes;
    private final BitSet outOfSync;
    private final byte @Nullable [] logDirs;

    /** Indexed by partition. */
    private final BitSet ledByLeavingReplica;

    /**
     * A topic.
     *
     * @param name its name
     * @param id its id; {@link Uuid#ZERO_UUID} if it is not known
     * @param firstPartition the cluster-wide index of the topic's partition 0
     * @param partitionCount how many partitions it has
     * @param minInSyncReplicas its {@code min.insync.replicas}, or 0 if it is not known
     */
    public record Topic(String name, Uuid id, int firstPartition, int partitionCount, int minInSyncReplicas) {}

    ReplicaMap(
            List<PlacementBroker> brokers,
            List<Topic> topics,
            SlotArrays slots,
            long[] sizes,
            BitSet ledByLeavingReplica) {
        this.ledByLeavingReplica = ledByLeavingReplica;
        this.brokers = List.copyOf(brokers);
        this.topics = List.copyOf(topics);
        this.firstSlot = slots.first;
        this.slots = slots.brokers;
        this.sizes = sizes;
        this.outOfSync = slots.outOfSync;
        this.logDirs = slots.logDirs;
        this.topicOf = new int[firstSlot.length - 1];
        for (int topic = 0; topic < topics.size(); topic++) {
            Topic found = topics.get(topic);
            Arrays.fill(topicOf, found.firstPartition(), found.firstPartition() + found.partitionCount(), topic);
        }
    }

    /**
     * Converts an observed cluster state into a map for the planner. A fenced broker counts as offline. The planner assigns no new replicas
     * to a broker if all the broker's log dirs are cordoned or have failed, or if the request for its log dirs failed. A partition that is
     * being reassigned is recorded with its target replicas. {@link ReassignmentPlanner#plan(ClusterState, ReassignmentRequest)} checks
     * whether the state has the data that a request needs.
     *
     * @param state the observed state
     * @return the map
     * @throws IllegalArgumentException if the brokers or the topics could not be read at all
     */
    public static ReplicaMap of(ClusterState state) {
        return ClusterReading.toReplicaMap(state);
    }

    /** {@return all brokers, with or without replicas, in ascending order of node id} {@link #brokerAt} returns an index into this list. */
    public List<PlacementBroker> brokers() {
        return brokers;
    }

    /**
     * Finds a broker.
     *
     * @param nodeId its node id
     * @return the broker's index in {@link #brokers()}, or a negative number if there is no such broker
     */
    public int brokerIndex(int nodeId) {
        int low = 0;
        int high = brokers.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int id = brokers.get(middle).id();
            if (id == nodeId) {
                return middle;
            }
            if (id < nodeId) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -1;
    }

    /** {@return the topics, in alphabetical order} */
    public List<Topic> topics() {
        return topics;
    }

    /** {@return the total number of partitions, which may be 0} */
    public int partitionCount() {
        return topicOf.length;
    }

    /** {@return the total number of replicas, which may be 0} */
    public int slotCount() {
        return slots.length;
    }

    /**
     * Returns the topic of a partition.
     *
     * @param partition the cluster-wide index of the partition
     * @return the topic's index in {@link #topics()}
     */
    public int topicOf(int partition) {
        return topicOf[partition];
    }

    /**
     * Returns the name of a partition.
     *
     * @param partition the cluster-wide index of the partition
     * @return the topic name and the partition number within that topic
     */
    public TopicPartition name(int partition) {
        Topic topic = topics.get(topicOf[partition]);
        return new TopicPartition(topic.name(), partition - topic.firstPartition());
    }

    /**
     * Returns the slot of a partition's first replica.
     *
     * @param partition the cluster-wide index of the partition, or {@link #partitionCount()} to get the position after the last slot
     * @return its first slot
     */
    public int firstSlot(int partition) {
        return firstSlot[partition];
    }

    /**
     * Returns how many replicas a partition has.
     *
     * @param partition the cluster-wide index of the partition
     * @return the number of replicas, which is at least 1
     */
    public int replicationFactor(int partition) {
        return firstSlot[partition + 1] - firstSlot[partition];
    }

    /**
     * Returns which broker holds a replica.
     *
     * @param slot the slot
     * @return the broker's index in {@link #brokers()}
     */
    public int brokerAt(int slot) {
        return slots[slot];
    }

    /**
     * Returns whether a replica was in the ISR.
     *
     * @param slot the slot
     * @return {@code true} if it was in sync, or the ISR is unknown
     */
    public boolean isInSync(int slot) {
        return !outOfSync.get(slot);
    }

    /**
     * Returns whether a partition is led by a replica that a reassignment in flight is removing. The map does not list that replica, so the
     * partition is online even if none of its listed replicas is in sync.
     *
     * @param partition the cluster-wide index of the partition
     * @return {@code true} if its leader is online, and is not among its replicas in this map
     */
    public boolean isLedByLeavingReplica(int partition) {
        return ledByLeavingReplica.get(partition);
    }

    /**
     * Returns the log dir of a replica.
     *
     * @param slot the slot
     * @return the index of the log dir in the broker's {@link PlacementBroker#logDirs()}, or -1 if the log dir is not known
     */
    public int logDirAt(int slot) {
        return logDirs == null ? -1 : Math.max(-1, logDirs[slot] - 1);
    }

    /**
     * Returns whether a replica is offline because its log dir has failed, although its broker is running.
     *
     * @param slot the slot
     * @return {@code true} if the replica is in a failed log dir
     */
    public boolean isInFailedLogDir(int slot) {
        return logDirs != null && logDirs[slot] == SlotArrays.FAILED_LOG_DIR;
    }

    /**
     * Returns the size of a partition.
     *
     * @param partition the cluster-wide index of the partition
     * @return the size in bytes of its largest replica, or {@link #UNKNOWN_SIZE}
     */
    public long size(int partition) {
        return sizes[partition];
    }

    /**
     * Returns the replicas of a partition.
     *
     * @param partition the cluster-wide index of the partition
     * @return a new list of node ids, with the preferred leader first
     */
    public List<Integer> replicas(int partition) {
        List<Integer> nodes = new ArrayList<>(replicationFactor(partition));
        for (int slot = firstSlot[partition]; slot < firstSlot[partition + 1]; slot++) {
            nodes.add(brokers.get(slots[slot]).id());
        }
        return nodes;
    }

    /** {@return the load of every broker, in the order of {@link #brokers()}} */
    public List<BrokerLoad> loads() {
        int[] replicas = new int[brokers.size()];
        int[] leaders = new int[brokers.size()];
        long[] bytes = new long[brokers.size()];
        for (int partition = 0; partition < partitionCount(); partition++) {
            leaders[slots[firstSlot[partition]]]++;
            for (int slot = firstSlot[partition]; slot < firstSlot[partition + 1]; slot++) {
                replicas[slots[slot]]++;
                bytes[slots[slot]] += Math.max(0, sizes[partition]);
            }
        }
        return new AbstractList<>() {
            @Override
            public BrokerLoad get(int index) {
                PlacementBroker broker = brokers.get(index);
                return new BrokerLoad(broker.id(), broker.rack(), replicas[index], leaders[index], bytes[index]);
            }

            @Override
            public int size() {
                return brokers.size();
            }
        };
    }

    /** Returns the same cluster with other replicas; what was out of sync is forgotten. The arrays become the map's own. */
    ReplicaMap with(int[] newFirstSlot, int[] newSlots) {
        return new ReplicaMap(
                brokers, topics, new SlotArrays(newFirstSlot, newSlots, new BitSet(), null), sizes, new BitSet());
    }

    /** Returns the partitions whose replicas or their order differ, in ascending order. */
    int[] changed(ReplicaMap after) {
        int[] found = new int[16];
        int count = 0;
        for (int partition = 0; partition < partitionCount(); partition++) {
            if (!Arrays.equals(
                    slots,
                    firstSlot[partition],
                    firstSlot[partition + 1],
                    after.slots,
                    after.firstSlot[partition],
                    after.firstSlot[partition + 1])) {
                if (count == found.length) {
                    found = Arrays.copyOf(found, count * 2);
                }
                found[count++] = partition;
            }
        }
        return Arrays.copyOf(found, count);
    }

    /** The moves from this map to another one of the same partitions, made when they are asked for. */
    List<PartitionMove> movesTo(ReplicaMap after, int[] changed) {
        final class Moves extends AbstractList<PartitionMove> implements RandomAccess {
            @Override
            public PartitionMove get(int index) {
                int partition = changed[index];
                return new PartitionMove(name(partition), replicas(partition), after.replicas(partition));
            }

            @Override
            public int size() {
                return changed.length;
            }
        }
        return new Moves();
    }

    @Override
    public String toString() {
        return "ReplicaMap of " + Text.count(brokers.size(), "broker") + ", " + Text.count(topics.size(), "topic")
                + ", " + Text.count(partitionCount(), "partition") + ", " + Text.count(slotCount(), "replica");
    }
}
