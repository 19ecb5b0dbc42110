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
 * @param free a replica of so many bytes, or fewer, takes no slot of a broker; if negative, each takes a whole one
 */
public record Slots(int intoBroker, int outOfBroker, int partitions, int withSmall, long bytesIntoBroker, long free) {
    /** A replica that fits in one fetch ({@code replica.fetch.max.bytes}) is copied at once, and causes hardly any load. */
    public static final long ONE_FETCH = 1L << 20;

    private static final long SINGLE_REPLICA_BYTES = 256L << 20;
    private static final long SLOT_BYTES = 64L << 20;

    /** The same with half of the slots, at least one of each. */
    Slots halved() {
        return new Slots(
                Math.max(1, intoBroker / 2),
                Math.max(1, outOfBroker / 2),
                Math.max(1, partitions / 2),
                Math.max(1, withSmall / 2),
                bytesIntoBroker,
                free);
    }

    /**
     * Returns the lower limits for partitions with a single replica. Such a partition is offline if its broker dies during the copy, until
     * the broker returns. Large ones go one at a time.
     */
    Slots forSingleReplicas() {
        Slots few = halved();
        long bytes = Math.min(bytesIntoBroker, SINGLE_REPLICA_BYTES);
        return new Slots(few.intoBroker, few.outOfBroker, few.partitions, few.withSmall, bytes, free);
    }

    /** Returns how much of a slot a replica takes: the load comes from its bytes. One of unknown size takes a whole slot. */
    double share(long bytes) {
        if (bytes < 0 || free < 0) {
            return 1;
        }
        return bytes <= free ? 0 : Math.min(1, (double) bytes / SLOT_BYTES);
    }
}
