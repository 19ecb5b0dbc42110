// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.reassignment.internal.admission.MoveOrder;
import io.quorate.reassignment.internal.admission.Slots;
import io.quorate.reassignment.internal.moves.Route.Pace;
import io.quorate.reassignment.internal.run.RunContext;
import java.time.Duration;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;

/**
 * How much a run copies at the same time. Changing these makes a run gentler or faster; none of them makes it unsafe.
 *
 * <p>A throttled run copies at most three large replicas to or from a broker at a time, or one for each 50 MB/s of the throttle if that is
 * more, because a copy never ends if its share of the throttle is below its write rate. It adds none while new records take an eighth
 * of the broker's throttle, and measures that for 15 s after it starts a copy that needs a minute or more. A replica is large if it needs two
 * seconds, and at least one poll interval, at the full throttle. Setting {@code replicasIntoBroker}, {@code replicasOutOfBroker},
 * {@code partitionsInFlight} or {@code bytesIntoBroker} replaces this default.
 */
public final class AdmissionLimits {
    private final Slots slots;
    private final boolean limitsLargeCopies;
    private final int startsPerSecond;
    private final Pace pace;
    private final Order order;
    private final boolean oneTopicAtATime;

    /** The order of moves with the same priority. Repairs always come first, and under-replicated partitions last. */
    public enum Order {
        /** Small partitions first, so that many finish early. */
        SMALL_FIRST,
        /** Large partitions first, so that the last copies are small and finish close together. */
        LARGE_FIRST
    }

    private AdmissionLimits(Builder builder) {
        this.slots = new Slots(
                builder.replicasIntoBroker,
                builder.replicasOutOfBroker,
                builder.partitionsInFlight,
                builder.withSmallInFlight,
                builder.bytesIntoBroker,
                builder.countsSmall ? -1 : Slots.ONE_FETCH);
        this.limitsLargeCopies = !builder.countsSmall && !builder.hasTotalLimit;
        this.startsPerSecond = builder.startsPerSecond;
        this.pace = builder.pace;
        this.order = builder.order;
        this.oneTopicAtATime = builder.oneTopicAtATime;
    }

    /** {@return the default limits, as listed in {@link Builder}} */
    public static AdmissionLimits defaults() {
        return builder().build();
    }

    /** {@return a builder} */
    public static Builder builder() {
        return new Builder();
    }

    RunContext.Limits forRun(Optional<Pace> otherPace, Duration stalledAfter, Duration brokerGrace, boolean reroutes) {
        Comparator<Long> bySize = order == Order.SMALL_FIRST ? Comparator.naturalOrder() : Comparator.reverseOrder();
        return new RunContext.Limits(
                slots,
                limitsLargeCopies,
                startsPerSecond,
                otherPace.orElse(pace),
                new MoveOrder.Policy(bySize, oneTopicAtATime),
                stalledAfter,
                brokerGrace,
                reroutes);
    }

    /** Builds {@link AdmissionLimits}. Not thread-safe. */
    @CanIgnoreReturnValue
    public static final class Builder {
        private int replicasIntoBroker = 20;
        private int replicasOutOfBroker = 20;
        private int partitionsInFlight = 500;
        private int withSmallInFlight = 2_000;
        private long bytesIntoBroker = Long.MAX_VALUE;
        private int startsPerSecond = 1_000;
        private boolean countsSmall;
        private boolean hasTotalLimit;
        private boolean oneTopicAtATime;
        private Pace pace = Pace.ONE_REPLICA_AT_A_TIME;
        private Order order = Order.SMALL_FIRST;

        private Builder() {}

        /**
         * Sets how many replicas are copied to one broker at a time, however small they are. If not set, 20 of 64 MiB or more, or as many
         * smaller ones as add up to the same size. Those of up to 1 MiB need only one fetch and are not counted. A throttled run has a
         * {@linkplain AdmissionLimits lower default} for large replicas.
         *
         * @param replicas 1 or more
         * @return this builder
         * @throws IllegalArgumentException if it is less than 1
         */
        public Builder replicasIntoBroker(int replicas) {
            this.countsSmall = true;
            this.replicasIntoBroker = positive("replicasIntoBroker", replicas);
            return this;
        }

        /**
         * Sets how many replicas are copied from one broker, the leader, at a time, however small they are. If not set, 20,
         * counted as for {@link #replicasIntoBroker}.
         *
         * @param replicas 1 or more
         * @return this builder
         * @throws IllegalArgumentException if it is less than 1
         */
        public Builder replicasOutOfBroker(int replicas) {
            this.countsSmall = true;
            this.replicasOutOfBroker = positive("replicasOutOfBroker", replicas);
            return this;
        }

        /**
         * Sets how many partitions of the whole cluster are reassigned at a time, however small they are. If not set, 500 larger than 1
         * MiB, and 2,000 in all: brokers and controller have less to do when many small ones are batched.
         *
         * @param partitions 1 or more
         * @return this builder
         * @throws IllegalArgumentException if it is less than 1
         */
        public Builder partitionsInFlight(int partitions) {
            this.partitionsInFlight = positive("partitionsInFlight", partitions);
            this.withSmallInFlight = partitions;
            this.hasTotalLimit = true;
            return this;
        }

        /**
         * Limits the bytes in flight to one broker. One partition is always admitted, however large. If not set, only count limits apply.
         *
         * @param bytes 1 or more
         * @return this builder
         * @throws IllegalArgumentException if it is less than 1
         */
        public Builder bytesIntoBroker(long bytes) {
            if (bytes < 1) {
                throw new IllegalArgumentException("bytesIntoBroker must be at least 1, not " + bytes);
            }
            this.bytesIntoBroker = bytes;
            this.hasTotalLimit = true;
            return this;
        }

        /**
         * Sets how many reassignments are started in a second, for partitions so small that the concurrency limits do not slow them down.
         * If not set, 1,000.
         *
         * @param starts 1 or more
         * @return this builder
         * @throws IllegalArgumentException if it is less than 1
         */
        public Builder startsPerSecond(int starts) {
            this.startsPerSecond = positive("startsPerSecond", starts);
            return this;
        }

        /**
         * Adds all new replicas of a partition at once. Its leader then feeds all of them. If not set, one at a time where
         * the replication factor allows it, and the partition is larger than 1 MiB.
         *
         * @return this builder
         */
        public Builder allReplicasAtOnce() {
            this.pace = Pace.ALL_AT_ONCE;
            return this;
        }

        /**
         * Sets the order of moves. If not set, {@link Order#SMALL_FIRST}.
         *
         * @param first the order
         * @return this builder
         */
        public Builder order(Order first) {
            this.order = Objects.requireNonNull(first, "first");
            return this;
        }

        /**
         * Moves the partitions of one topic, and starts the next topic when none of them is in flight and no more of them can start. If not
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

        private static int positive(String name, int value) {
            if (value < 1) {
                throw new IllegalArgumentException(name + " must be at least 1, not " + value);
            }
            return value;
        }
    }
}
