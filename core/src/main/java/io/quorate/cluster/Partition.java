// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The observed state of one partition.
 *
 * <p>Immutable. Built with {@link #builder(int)}.
 */
public final class Partition {
    /** The leader id of a partition that has no leader. */
    public static final int NO_LEADER = -1;

    private final int index;
    private final int leader;
    private final List<Integer> replicas;
    private final List<Integer> isr;
    private final List<Integer> elr;
    private final List<Integer> lastKnownElr;
    private final @Nullable List<Integer> target;

    private Partition(Builder builder) {
        this.index = builder.index;
        this.leader = builder.leader;
        this.replicas = builder.replicas;
        this.isr = builder.isr;
        this.elr = builder.elr;
        this.lastKnownElr = builder.lastKnownElr;
        this.target = builder.target;
    }

    /**
     * Returns a builder for a partition that initially has no replicas and no leader.
     *
     * @param index the partition's number in its topic, starting at 0
     * @return the builder
     */
    public static Builder builder(int index) {
        return new Builder(index);
    }

    /** {@return the partition's number in its topic, starting at 0} */
    public int index() {
        return index;
    }

    /** {@return the node id of the leader, or {@link #NO_LEADER}} */
    public int leader() {
        return leader;
    }

    /**
     * {@return the node ids of the replicas, with the preferred leader first} During a reassignment, the list includes both the old and the
     * new replicas; see {@link #targetReplicas()}.
     */
    public List<Integer> replicas() {
        return replicas;
    }

    /** {@return whether {@link ClusterState#reassignments()} lists this partition; {@code false} if reassignments were not read} */
    public boolean isReassigning() {
        return target != null;
    }

    /** {@return the replicas that remain when the ongoing reassignment completes, or {@link #replicas()} if no reassignment is known} */
    public List<Integer> targetReplicas() {
        return target == null ? replicas : target;
    }

    /** {@return the number of {@linkplain #targetReplicas() target replicas}} */
    public int targetReplicationFactor() {
        return targetReplicas().size();
    }

    /** {@return the in-sync replicas} */
    public List<Integer> isr() {
        return isr;
    }

    /**
     * {@return the node ids of the eligible leader replicas (ELR, KIP-966)} These replicas are outside the ISR, but are certain to have
     * every committed record. The list is empty if ELR is not enabled.
     */
    public List<Integer> elr() {
        return elr;
    }

    /**
     * {@return the node ids of the last known eligible leader replicas (KIP-966)} Kafka chooses a leader from this list only when both the
     * ISR and the ELR are empty. The list is empty if ELR is not enabled.
     */
    public List<Integer> lastKnownElr() {
        return lastKnownElr;
    }

    /** {@return the node id of the first replica, or {@link #NO_LEADER} if the cluster reports no replicas} */
    public int preferredLeader() {
        return replicas.isEmpty() ? NO_LEADER : replicas.getFirst();
    }

    /** {@return whether the partition has no leader, and so cannot be read or written} */
    public boolean isOffline() {
        return leader == NO_LEADER;
    }

    /**
     * {@return whether the ISR is smaller than the {@linkplain #targetReplicationFactor() target replication factor}} A replica that is
     * being copied to replace another replica does not make the partition under-replicated.
     */
    public boolean isUnderReplicated() {
        return isr.size() < targetReplicationFactor();
    }

    /** {@return whether every replica is in the ISR, including those that a reassignment adds or removes} */
    public boolean isFullyInSync() {
        return isr.size() >= replicas.size();
    }

    /**
     * Returns the {@code min.insync.replicas} that the broker enforces. Since Kafka 3.7, the broker caps the configured value at the number
     * of replicas. If the broker may be older than 3.7, use {@link MinIsr#required} instead.
     *
     * @param minInSyncReplicas the configured value
     * @return the smaller of {@code minInSyncReplicas} and the number of replicas
     */
    public int effectiveMinIsr(int minInSyncReplicas) {
        return Math.min(minInSyncReplicas, replicas.size());
    }

    /**
     * Returns whether Kafka 3.7 or later rejects {@code acks=all} writes to this partition; see {@link MinIsr#required}.
     *
     * @param minInSyncReplicas the topic's {@code min.insync.replicas}
     * @return {@code true} if the ISR is smaller than {@link #effectiveMinIsr}
     */
    public boolean isUnderMinIsr(int minInSyncReplicas) {
        return isr.size() < effectiveMinIsr(minInSyncReplicas);
    }

    /** {@return a builder initialized with this partition} */
    public Builder toBuilder() {
        Builder builder = new Builder(index);
        builder.leader = leader;
        builder.replicas = replicas;
        builder.isr = isr;
        builder.elr = elr;
        builder.lastKnownElr = lastKnownElr;
        builder.target = target;
        return builder;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Partition that
                && index == that.index
                && leader == that.leader
                && replicas.equals(that.replicas)
                && isr.equals(that.isr)
                && elr.equals(that.elr)
                && lastKnownElr.equals(that.lastKnownElr)
                && Objects.equals(target, that.target);
    }

    @Override
    public int hashCode() {
        return Objects.hash(index, leader, replicas, isr, elr, lastKnownElr);
    }

    @Override
    public String toString() {
        return "Partition " + index + " leader=" + leader + " replicas=" + replicas + " isr=" + isr
                + (target == null ? "" : " target=" + target)
                + (elr.isEmpty() ? "" : " elr=" + elr)
                + (lastKnownElr.isEmpty() ? "" : " lastKnownElr=" + lastKnownElr);
    }

    /** Builds a {@link Partition}. Not thread-safe. */
    @CanIgnoreReturnValue
    public static final class Builder {
        private final int index;
        private int leader = NO_LEADER;
        private List<Integer> replicas = List.of();
        private List<Integer> isr = List.of();
        private List<Integer> elr = List.of();
        private List<Integer> lastKnownElr = List.of();
        private @Nullable List<Integer> target;

        private Builder(int index) {
            this.index = index;
        }

        /**
         * Sets the leader. If not set, the partition is offline.
         *
         * @param nodeId the leader, or {@link #NO_LEADER}
         * @return this builder
         */
        public Builder leader(int nodeId) {
            this.leader = nodeId;
            return this;
        }

        /**
         * Sets the replicas, and discards the target replicas of any ongoing reassignment. By default, the partition has no replicas.
         *
         * @param nodeIds the node ids of the replicas, with the preferred leader first
         * @return this builder
         */
        public Builder replicas(List<Integer> nodeIds) {
            this.replicas = List.copyOf(nodeIds);
            this.target = null;
            return this;
        }

        Builder target(@Nullable List<Integer> nodeIds) {
            this.target = nodeIds;
            return this;
        }

        /**
         * Sets the in-sync replicas. If not set, there are none.
         *
         * @param nodeIds the ISR
         * @return this builder
         */
        public Builder isr(List<Integer> nodeIds) {
            this.isr = List.copyOf(nodeIds);
            return this;
        }

        /**
         * Sets the eligible leader replicas. If not set, there are none.
         *
         * @param nodeIds the ELR
         * @return this builder
         */
        public Builder elr(List<Integer> nodeIds) {
            this.elr = List.copyOf(nodeIds);
            return this;
        }

        /**
         * Sets the last known eligible leader replicas. If not set, there are none.
         *
         * @param nodeIds the last known ELR
         * @return this builder
         */
        public Builder lastKnownElr(List<Integer> nodeIds) {
            this.lastKnownElr = List.copyOf(nodeIds);
            return this;
        }

        /** {@return the partition} */
        public Partition build() {
            return new Partition(this);
        }
    }
}
