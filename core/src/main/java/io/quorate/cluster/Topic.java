// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.internal.text.Text;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.RandomAccess;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The observed state of a topic and its partitions.
 *
 * <p>Immutable. Partitions are kept in arrays; {@link #partition(int)} and {@link #partitions()} create objects on demand. To save memory,
 * keep a reference to the topic rather than to those objects.
 */
public final class Topic {
    private final String name;
    private final Uuid id;
    private final boolean internal;
    private final int[] leaders;
    private final IntLists replicas;
    private final IntLists isr;
    private final IntLists elr;
    private final IntLists lastKnownElr;

    /** By partition, only for those that are being reassigned. */
    private final Map<Integer, List<Integer>> targets;

    private Topic(Builder builder) {
        this.name = builder.name;
        this.id = builder.id;
        this.internal = builder.internal;
        this.leaders = builder.partitions.stream().mapToInt(Partition::leader).toArray();
        this.replicas = column(builder.partitions, Partition::replicas);
        this.isr = column(builder.partitions, Partition::isr).sharedWith(replicas);
        this.elr = column(builder.partitions, Partition::elr);
        this.lastKnownElr = column(builder.partitions, Partition::lastKnownElr).sharedWith(elr);
        this.targets = ReassignmentTargets.of(builder.partitions);
    }

    private Topic(Topic seen, Map<Integer, List<Integer>> targets) {
        this.name = seen.name;
        this.id = seen.id;
        this.internal = seen.internal;
        this.leaders = seen.leaders;
        this.replicas = seen.replicas;
        this.isr = seen.isr;
        this.elr = seen.elr;
        this.lastKnownElr = seen.lastKnownElr;
        this.targets = targets;
    }

    Map<Integer, List<Integer>> targets() {
        return targets;
    }

    Topic withTargets(Map<Integer, List<Integer>> byPartition) {
        return new Topic(this, Map.copyOf(byPartition));
    }

    private static IntLists column(List<Partition> partitions, Function<Partition, List<Integer>> list) {
        List<List<Integer>> lists = new ArrayList<>(partitions.size());
        for (Partition partition : partitions) {
            lists.add(list.apply(partition));
        }
        return IntLists.copyOf(lists);
    }

    /**
     * Returns a builder for a topic. The builder initially has no partitions.
     *
     * @param name the topic's name
     * @return the builder
     */
    public static Builder builder(String name) {
        return new Builder(name);
    }

    /** {@return the topic's name} */
    public String name() {
        return name;
    }

    /** {@return the topic's id, or {@link Uuid#ZERO_UUID} before Kafka 2.8} A topic that is deleted and created again gets a new id. */
    public Uuid id() {
        return id;
    }

    /** {@return whether the topic belongs to Kafka itself, like {@code __consumer_offsets}} */
    public boolean isInternal() {
        return internal;
    }

    /** {@return how many partitions the topic has; at least 1} */
    public int partitionCount() {
        return leaders.length;
    }

    /**
     * Returns one partition.
     *
     * @param index the partition number, starting at 0
     * @return the partition
     * @throws IndexOutOfBoundsException if there is no such partition
     */
    public Partition partition(int index) {
        return Partition.builder(index)
                .leader(leaders[index])
                .replicas(replicas.get(index))
                .isr(isr.get(index))
                .elr(elr.get(index))
                .lastKnownElr(lastKnownElr.get(index))
                .target(target(index))
                .build();
    }

    /**
     * Returns the length of a partition's replica list, without allocating. During a reassignment the list contains the old and the new
     * replicas; see {@link #targetReplicationFactor}.
     *
     * @param index the partition number, starting at 0
     * @return the number of replicas
     * @throws IndexOutOfBoundsException if there is no such partition
     */
    public int replicationFactor(int index) {
        return replicas.size(index);
    }

    /**
     * Returns how many replicas a partition will have when its ongoing reassignment completes.
     *
     * @param index the partition number, starting at 0
     * @return the number of {@linkplain #targetReplicas target replicas}
     * @throws IndexOutOfBoundsException if there is no such partition
     */
    public int targetReplicationFactor(int index) {
        List<Integer> target = target(index);
        return target == null ? replicas.size(index) : target.size();
    }

    /**
     * Returns the replicas that a partition will have when its ongoing reassignment completes.
     *
     * @param index the partition number, starting at 0
     * @return node ids, the preferred leader first. This is the current replica list unless the partition
     *     {@linkplain #isReassigning is being reassigned}
     * @throws IndexOutOfBoundsException if there is no such partition
     */
    public List<Integer> targetReplicas(int index) {
        List<Integer> target = target(index);
        return target == null ? replicas.get(index) : target;
    }

    /**
     * Returns whether a partition is being reassigned. The answer comes from the cluster state that contains this topic; see
     * {@link ClusterState#reassignments()}.
     *
     * @param index the partition number, starting at 0
     * @return {@code true} if a reassignment is listed; {@code false} if none is listed or the reassignments were not read
     * @throws IndexOutOfBoundsException if there is no such partition
     */
    public boolean isReassigning(int index) {
        return target(index) != null;
    }

    private @Nullable List<Integer> target(int index) {
        Objects.checkIndex(index, leaders.length);
        return targets.isEmpty() ? null : targets.get(index);
    }

    /**
     * {@return a {@link Gap} if the cluster does not report this topic's replicas, as on Azure Event Hubs; otherwise empty} If the gap is
     * present, a replica count or an ISR size of 0 means that the number is unknown.
     */
    public Optional<Gap> replicaGap() {
        for (int index = 0; index < partitionCount(); index++) {
            if (replicas.size(index) == 0) {
                return Optional.of(
                        new Gap("replica lists", Gap.Category.UNSUPPORTED, "the cluster does not report them"));
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the broker that hosts one replica of a partition, without allocating.
     *
     * @param index the partition number, starting at 0
     * @param position the position in the replica list; position 0 is the preferred leader
     * @return the node id
     * @throws IndexOutOfBoundsException if there is no such partition or replica
     */
    public int replica(int index, int position) {
        return replicas.value(index, position);
    }

    /**
     * Returns the leader of a partition, without allocating.
     *
     * @param index the partition number, starting at 0
     * @return the node id, or {@link Partition#NO_LEADER}
     * @throws IndexOutOfBoundsException if there is no such partition
     */
    public int leader(int index) {
        return leaders[index];
    }

    /**
     * Returns how many replicas of a partition are in sync, without allocating.
     *
     * @param index the partition number, starting at 0
     * @return the size of its ISR
     * @throws IndexOutOfBoundsException if there is no such partition
     */
    public int inSyncCount(int index) {
        return isr.size(index);
    }

    /**
     * Returns whether a node is in the ISR of a partition, without allocating.
     *
     * @param index the partition number, starting at 0
     * @param nodeId the node
     * @return {@code true} if the node is in the ISR
     * @throws IndexOutOfBoundsException if there is no such partition
     */
    public boolean isInSync(int index, int nodeId) {
        return isr.contains(index, nodeId);
    }

    /**
     * Returns whether every partition has the same leader and the same ISR as in an earlier observation, without allocating.
     *
     * @param before an earlier observation of the topic
     * @return {@code true} if the leaders are equal and each ISR lists the same nodes in the same order
     */
    public boolean leadsLike(Topic before) {
        return Arrays.equals(leaders, before.leaders) && isr.equals(before.isr);
    }

    /** {@return all partitions, in order} */
    public List<Partition> partitions() {
        return new Partitions();
    }

    /**
     * Returns the {@code TopicPartition} for one of the partitions.
     *
     * @param index the partition number, starting at 0
     * @return the topic name and partition number
     */
    public TopicPartition topicPartition(int index) {
        return new TopicPartition(name, index);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Topic that
                && name.equals(that.name)
                && id.equals(that.id)
                && internal == that.internal
                && partitions().equals(that.partitions());
    }

    @Override
    public int hashCode() {
        return Objects.hash(name, id);
    }

    @Override
    public String toString() {
        return "Topic " + name + " (" + id + ", " + Text.count(partitionCount(), "partition") + ")";
    }

    private final class Partitions extends AbstractList<Partition> implements RandomAccess {
        @Override
        public Partition get(int index) {
            return partition(index);
        }

        @Override
        public int size() {
            return partitionCount();
        }
    }

    /** Builds a {@link Topic}. Not thread-safe. */
    @CanIgnoreReturnValue
    public static final class Builder {
        private final String name;
        private final List<Partition> partitions = new ArrayList<>();
        private Uuid id = Uuid.ZERO_UUID;
        private boolean internal;

        private Builder(String name) {
            this.name = Objects.requireNonNull(name, "name");
        }

        /**
         * Sets the topic's id. If not set, it is {@link Uuid#ZERO_UUID}.
         *
         * @param topicId the id
         * @return this builder
         */
        public Builder id(Uuid topicId) {
            this.id = topicId;
            return this;
        }

        /**
         * Marks the topic as internal. By default, it is a user topic.
         *
         * @return this builder
         */
        public Builder internal() {
            this.internal = true;
            return this;
        }

        /**
         * Adds the next partition.
         *
         * @param partition the partition, whose index must equal the number of partitions added before
         * @return this builder
         * @throws IllegalArgumentException if the index is out of sequence
         */
        public Builder partition(Partition partition) {
            if (partition.index() != partitions.size()) {
                throw new IllegalArgumentException("Cannot add partition " + partition.index() + " to topic " + name
                        + ": expected partition " + partitions.size() + ". Add them in order.");
            }
            partitions.add(partition);
            return this;
        }

        /** {@return the topic} */
        public Topic build() {
            return new Topic(this);
        }
    }
}
