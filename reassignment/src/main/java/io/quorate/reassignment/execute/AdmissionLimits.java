// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.reassignment.internal.run.RunLimits;
import java.util.Objects;
import java.util.Optional;

/**
 * Limits on how much data a reassignment run copies at the same time. A run is one execution of a reassignment plan, and a move is the
 * reassignment of one partition. The limits affect load and speed, but not safety.
 *
 * <p>Concurrent copies share a broker's throttle, and a copy never finishes if its share is below the partition's write rate. By default, a
 * throttled run therefore copies only a few large replicas at a time. A replica is large if both conditions hold: it exceeds 1 MiB, and
 * copying it at the full throttle rate takes at least two seconds (or one poll interval of the executor, if that is longer). At 10 MB/s,
 * replicas of 20 MB or more are large. These extra limits apply to large replicas:
 *
 * <ul>
 *   <li>At most three are copied to or from a broker at a time. With a throttle above 150 MB/s, the limit is one for each 50 MB/s.
 *   <li>A copy in progress also fetches the records that producers are still writing. As long as those records use an eighth or more of a
 *       broker's throttle, the run starts no further large copy on that broker. A copy that cannot catch up under the throttle is exempt
 *       from this rule, because waiting for it would not help. It still counts as one of the three.
 *   <li>After starting a copy that needs a minute or more, the run measures the partition's write rate for 15 s before it adds another
 *       large copy on the same brokers.
 * </ul>
 *
 * <p>Setting {@code replicasIntoBroker} replaces these extra limits for the brokers that receive a copy, and {@code replicasOutOfBroker}
 * for those that send one. All other limits apply in addition to them. The journal stores the limits, so a resumed run keeps them.
 */
public final class AdmissionLimits {
    private final RunLimits chosen;

    /**
     * The order in which a run starts equally urgent moves. If moves differ in urgency, the more urgent move starts first. A move is most
     * urgent if its partition has a replica on an offline broker or a failed disk, and the partition's ISR is at or below
     * {@code min.insync.replicas}. A move is least urgent if its partition is under-replicated but has no replica on an offline broker or a
     * failed disk, because that partition is already catching up and should not be disturbed.
     */
    public enum Order {
        /** Small partitions move first, so that many moves finish early. */
        SMALL_FIRST,
        /** Large partitions move first, so that the last copies are small and finish close together. */
        LARGE_FIRST
    }

    private AdmissionLimits(Builder builder) {
        this.chosen = new RunLimits(
                builder.replicasIntoBroker,
                builder.replicasOutOfBroker,
                builder.partitionsInFlight,
                builder.bytesIntoBroker,
                builder.startsPerSecond,
                builder.allReplicasAtOnce,
                builder.order == Order.LARGE_FIRST,
                builder.oneTopicAtATime);
    }

    /** {@return the default limits, as listed in {@link Builder}} */
    public static AdmissionLimits defaults() {
        return builder().build();
    }

    /** {@return a builder} */
    public static Builder builder() {
        return new Builder();
    }

    RunLimits forRun() {
        return chosen;
    }

    /** Builds {@link AdmissionLimits}. Not thread-safe. */
    @CanIgnoreReturnValue
    public static final class Builder {
        private Optional<Integer> replicasIntoBroker = Optional.empty();
        private Optional<Integer> replicasOutOfBroker = Optional.empty();
        private Optional<Integer> partitionsInFlight = Optional.empty();
        private Optional<Long> bytesIntoBroker = Optional.empty();
        private Optional<Integer> startsPerSecond = Optional.empty();
        private boolean oneTopicAtATime;
        private boolean allReplicasAtOnce;
        private Order order = Order.SMALL_FIRST;

        private Builder() {}

        /**
         * Sets how many replicas are copied at the same time to any one broker. If you set this limit, every replica counts as one,
         * regardless of its size. If not set, the limit is 20, and replicas below 64 MiB are weighted by size. For example, a replica of 32
         * MiB counts as half a replica. Replicas of up to 1 MiB are not counted, because they need only one fetch. A throttled run has a
         * {@linkplain AdmissionLimits lower default} for large replicas.
         *
         * @param replicas the maximum number of replicas; must be at least 1
         * @return this builder
         * @throws IllegalArgumentException if the value is less than 1
         */
        public Builder replicasIntoBroker(int replicas) {
            this.replicasIntoBroker = Optional.of(positive("replicasIntoBroker", replicas));
            return this;
        }

        /**
         * Sets how many replicas are copied at the same time from any one broker. A replica is copied from the broker that leads its
         * partition. If you set this limit, every replica counts as one, regardless of its size. If not set, the limit is 20, and small
         * replicas are weighted as described for {@link #replicasIntoBroker}. A throttled run has a {@linkplain AdmissionLimits lower
         * default} for large replicas.
         *
         * @param replicas the maximum number of replicas; must be at least 1
         * @return this builder
         * @throws IllegalArgumentException if the value is less than 1
         */
        public Builder replicasOutOfBroker(int replicas) {
            this.replicasOutOfBroker = Optional.of(positive("replicasOutOfBroker", replicas));
            return this;
        }

        /**
         * Sets how many partitions in the whole cluster are reassigned at a time. If you set this limit, it applies to partitions of any
         * size. If not set, the limit is 2,000 partitions, of which at most 500 are larger than 1 MiB. Batching many small partitions saves
         * work for the brokers and the controller.
         *
         * @param partitions the maximum number of partitions; must be at least 1
         * @return this builder
         * @throws IllegalArgumentException if the value is less than 1
         */
        public Builder partitionsInFlight(int partitions) {
            this.partitionsInFlight = Optional.of(positive("partitionsInFlight", partitions));
            return this;
        }

        /**
         * Limits the bytes in flight to one broker. A partition that is larger than the limit is still copied, but only when no other bytes
         * are in flight to that broker. If not set, bytes are not limited.
         *
         * @param bytes the maximum number of bytes; must be at least 1
         * @return this builder
         * @throws IllegalArgumentException if the value is less than 1
         */
        public Builder bytesIntoBroker(long bytes) {
            if (bytes < 1) {
                throw new IllegalArgumentException("bytesIntoBroker must be at least 1, not " + bytes);
            }
            this.bytesIntoBroker = Optional.of(bytes);
            return this;
        }

        /**
         * Sets how many reassignments may start per second. This limit matters for very small partitions, which move so quickly that the
         * concurrency limits do not slow them down. The default is 1,000.
         *
         * @param starts the maximum number of reassignments per second; must be at least 1
         * @return this builder
         * @throws IllegalArgumentException if the value is less than 1
         */
        public Builder startsPerSecond(int starts) {
            this.startsPerSecond = Optional.of(positive("startsPerSecond", starts));
            return this;
        }

        /**
         * Adds all new replicas of a partition at once. They then all fetch from the leader at the same time. If not set, a partition
         * larger than 1 MiB gets one new replica at a time. Replicas on unusable brokers, such as offline brokers, are always replaced all
         * at once. Up to Kafka 4.2, a step stalls while it keeps a replica that is out of sync, so set this if a partition has several such
         * replicas that are to leave, and their brokers are online.
         *
         * @return this builder
         */
        public Builder allReplicasAtOnce() {
            this.allReplicasAtOnce = true;
            return this;
        }

        /**
         * Sets the order of moves. The default is {@link Order#SMALL_FIRST}.
         *
         * @param first the order
         * @return this builder
         */
        public Builder order(Order first) {
            this.order = Objects.requireNonNull(first, "first");
            return this;
        }

        /**
         * Moves one topic at a time. The next topic starts when the current topic has no move in flight and no move that can start. If not
         * set, topics move together, which is faster.
         *
         * @return this builder
         */
        public Builder oneTopicAtATime() {
            this.oneTopicAtATime = true;
            return this;
        }

        /** {@return the limits} */
        public AdmissionLimits build() {
            return new AdmissionLimits(this);
        }

        static int positive(String name, int value) {
            if (value < 1) {
                throw new IllegalArgumentException(name + " must be at least 1, not " + value);
            }
            return value;
        }
    }
}
