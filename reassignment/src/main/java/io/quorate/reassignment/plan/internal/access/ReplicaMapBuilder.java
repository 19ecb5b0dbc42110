// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.access;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.ReplicaMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/**
 * Builds a {@link ReplicaMap}, which describes the placement of replicas on brokers. Add the topics in alphabetical order, and follow each
 * topic with its partitions in order. Not thread-safe.
 *
 * <p>If a replica is on a broker that was not passed to the constructor, that broker is added as offline and without a rack.
 */
@CanIgnoreReturnValue
public final class ReplicaMapBuilder {
    private final TreeMap<Integer, PlacementBroker> brokers = new TreeMap<>();
    private final List<ReplicaMap.Topic> topics = new ArrayList<>();
    private final BitSet outOfSync = new BitSet();
    private final BitSet ledByLeavingReplica = new BitSet();
    private int[] firstSlot = new int[1024];
    private int[] slots = new int[1024];
    private long[] sizes = new long[1024];
    private int partitions;

    /** In which log dir each slot is, from 1; made when the first is named. */
    private byte[] logDirs = new byte[0];

    public ReplicaMapBuilder(List<PlacementBroker> brokers) {
        for (PlacementBroker broker : brokers) {
            if (this.brokers.put(broker.id(), broker) != null) {
                throw new IllegalArgumentException(
                        "Broker " + broker.id() + " is listed twice. List each broker once.");
            }
        }
    }

    /**
     * Begins the next topic.
     *
     * @param name the topic name, which must follow the previous topic's name in alphabetical order
     * @param id its id; {@link Uuid#ZERO_UUID} if it is unknown
     * @param minInSyncReplicas its {@code min.insync.replicas}, or 0 if it is unknown
     * @return this builder
     * @throws IllegalArgumentException if the name does not follow the previous topic's name
     */
    public ReplicaMapBuilder topic(String name, Uuid id, int minInSyncReplicas) {
        if (!topics.isEmpty() && topics.getLast().name().compareTo(name) >= 0) {
            throw new IllegalArgumentException("Topic " + name + " was added after "
                    + topics.getLast().name() + ". Add each topic once, in alphabetical order.");
        }
        topics.add(new ReplicaMap.Topic(name, id, partitions, 0, minInSyncReplicas));
        return this;
    }

    /**
     * Adds the next partition of the current topic.
     *
     * @param size the size of the partition's largest replica in bytes, or {@link ReplicaMap#UNKNOWN_SIZE}
     * @param replicas node ids, the preferred leader first
     * @return this builder
     * @throws IllegalArgumentException if there is no replica, or a broker is listed twice
     * @throws IllegalStateException if no topic was begun
     */
    public ReplicaMapBuilder partition(long size, int... replicas) {
        if (topics.isEmpty()) {
            throw new IllegalStateException("Add a topic before its partitions.");
        }
        ReplicaMap.Topic topic = topics.remove(topics.size() - 1);
        topics.add(new ReplicaMap.Topic(
                topic.name(),
                topic.id(),
                topic.firstPartition(),
                topic.partitionCount() + 1,
                topic.minInSyncReplicas()));
        int from = firstSlot[partitions];
        if (partitions + 1 == firstSlot.length) {
            firstSlot = Arrays.copyOf(firstSlot, firstSlot.length * 2);
            sizes = Arrays.copyOf(sizes, firstSlot.length);
        }
        if (from + replicas.length > slots.length) {
            slots = Arrays.copyOf(slots, Math.max(slots.length * 2, from + replicas.length));
        }
        for (int i = 0; i < replicas.length; i++) {
            for (int j = 0; j < i; j++) {
                if (replicas[i] == replicas[j]) {
                    throw new IllegalArgumentException(topic.name() + "-" + topic.partitionCount()
                            + " has two replicas on broker " + replicas[i] + ": " + Arrays.toString(replicas));
                }
            }
            slots[from + i] = replicas[i];
        }
        if (replicas.length == 0) {
            throw new IllegalArgumentException(topic.name() + "-" + topic.partitionCount() + " has no replicas.");
        }
        sizes[partitions] = size;
        partitions++;
        firstSlot[partitions] = from + replicas.length;
        return this;
    }

    /**
     * Marks a replica of the last added partition as out of sync. By default, all replicas are in the ISR.
     *
     * @param position the zero-based position of the replica in the partition's replica list
     * @return this builder
     */
    public ReplicaMapBuilder outOfSync(int position) {
        outOfSync.set(firstSlot[partitions - 1] + position);
        return this;
    }

    /**
     * Sets the log dir of a replica of the last added partition. By default it is unknown, which matters only for brokers with several log
     * dirs.
     *
     * @param position the zero-based position of the replica in the partition's replica list
     * @param place the zero-based index of the log dir in the broker's list of log dirs
     * @return this builder
     * @throws IllegalArgumentException if the broker has no such log dir
     */
    public ReplicaMapBuilder logDir(int position, int place) {
        int slot = firstSlot[partitions - 1] + position;
        PlacementBroker broker = brokers.get(slots[slot]);
        if (broker == null
                || place < 0
                || place >= Math.min(Byte.MAX_VALUE, broker.logDirs().size())) {
            throw new IllegalArgumentException("Broker " + slots[slot] + " has no log dir " + place
                    + ". List its log dirs in its PlacementBroker.");
        }
        return mark(slot, (byte) (place + 1));
    }

    /**
     * Marks a replica of the last added partition as being in a failed log dir, and therefore out of sync.
     *
     * @param position the zero-based position of the replica in the partition's replica list
     * @return this builder
     */
    public ReplicaMapBuilder failedLogDir(int position) {
        return outOfSync(position).mark(firstSlot[partitions - 1] + position, SlotArrays.FAILED_LOG_DIR);
    }

    /** Marks the last partition; see {@link ReplicaMap#isLedByLeavingReplica}. */
    public ReplicaMapBuilder ledByLeavingReplica() {
        ledByLeavingReplica.set(partitions - 1);
        return this;
    }

    private ReplicaMapBuilder mark(int slot, byte logDir) {
        if (logDirs.length <= slot) {
            logDirs = Arrays.copyOf(logDirs, slots.length);
        }
        logDirs[slot] = logDir;
        return this;
    }

    /** {@return the map} */
    public ReplicaMap build() {
        int count = firstSlot[partitions];
        for (int slot = 0; slot < count; slot++) {
            int node = slots[slot];
            if (!brokers.containsKey(node)) {
                brokers.put(node, PlacementBroker.offline(node, null));
            }
        }
        List<PlacementBroker> sorted = brokers.values().stream()
                .sorted(Comparator.comparingInt(PlacementBroker::id))
                .toList();
        int[] ids = sorted.stream().mapToInt(PlacementBroker::id).toArray();
        int[] indexes = new int[count];
        for (int slot = 0; slot < count; slot++) {
            indexes[slot] = Arrays.binarySearch(ids, slots[slot]);
        }
        return PlanAccess.get()
                .newReplicaMap(
                        sorted,
                        topics,
                        new SlotArrays(
                                Arrays.copyOf(firstSlot, partitions + 1),
                                indexes,
                                (BitSet) outOfSync.clone(),
                                logDirs.length == 0 ? null : Arrays.copyOf(logDirs, count)),
                        Arrays.copyOf(sizes, partitions),
                        (BitSet) ledByLeavingReplica.clone());
    }
}
