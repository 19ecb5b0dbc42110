// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.admission;

/**
 * How much may be copied at the same time.
 *
 * @param intoBroker how many replicas to one broker
 * @param outOfBroker how many replicas from one broker, the leader
 * @param partitions how many partitions of the whole cluster
 * @param withSmall how many partitions of the whole cluster, including the small ones that take no slot of a broker
 * @param bytesIntoBroker how many bytes to one broker
 */
public record Slots(PerBroker intoBroker, PerBroker outOfBroker, int partitions, int withSmall, long bytesIntoBroker) {
    /** A replica that fits in one fetch ({@code replica.fetch.max.bytes}) is copied at once, and causes hardly any load. */
    public static final long ONE_FETCH = 1L << 20;

    private static final long SINGLE_REPLICA_BYTES = 256L << 20;
    private static final long SLOT_BYTES = 64L << 20;

    /**
     * The slots of a broker in one direction.
     *
     * @param isExplicit whether each replica takes a whole slot. Such a limit also replaces those of {@link LargeCopies} in its direction
     */
    public record PerBroker(int replicas, boolean isExplicit) {
        PerBroker halved() {
            return new PerBroker(Math.max(1, replicas / 2), isExplicit);
        }

        /** Returns how much of a slot a replica takes. */
        double share(long bytes) {
            return isExplicit ? 1 : weight(bytes);
        }
    }

    /** The same with half of the slots, at least one of each. */
    Slots halved() {
        return new Slots(
                intoBroker.halved(),
                outOfBroker.halved(),
                Math.max(1, partitions / 2),
                Math.max(1, withSmall / 2),
                bytesIntoBroker);
    }

    /**
     * Returns the lower limits for partitions with a single replica. Such a partition is offline if its broker dies during the copy, until
     * the broker returns. Large ones go one at a time.
     */
    Slots forSingleReplicas() {
        Slots few = halved();
        long bytes = Math.min(bytesIntoBroker, SINGLE_REPLICA_BYTES);
        return new Slots(few.intoBroker, few.outOfBroker, few.partitions, few.withSmall, bytes);
    }

    /** Returns how much of a slot a replica takes by default: the load comes from its bytes. One of unknown size takes a whole slot. */
    static double weight(long bytes) {
        if (bytes < 0) {
            return 1;
        }
        return bytes <= ONE_FETCH ? 0 : Math.min(1, (double) bytes / SLOT_BYTES);
    }
}
