// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.internal.text.Text;

/**
 * A broker that you should start so that partitions get a leader again.
 *
 * @param nodeId the broker id
 * @param partitions the number of partitions that get a leader when this broker starts. If an earlier broker in
 *     {@link PartitionFinding.Offline#startFirst()} would recover a partition, that partition is not counted again
 * @param recovery whether the recovery loses records
 * @param online {@code true} if the broker is already running but does not lead the partitions, which suggests a problem with its disk
 *     rather than its process
 */
public record StartFirst(int nodeId, int partitions, Recovery recovery, boolean online) {
    /** The risk of data loss when a broker recovers an offline partition, from best to worst. */
    public enum Recovery {
        /** The broker is in the ISR or the ELR, so it has every committed record if its disk is intact. */
        NOTHING_LOST("it has every committed record if its disk is intact"),
        /** The broker was the last known eligible leader, but did not shut down cleanly. */
        LAST_KNOWN("it was the last eligible leader, but did not shut down cleanly, so unflushed records may be lost"),
        /** The broker has a replica, but can become leader only through an unclean leader election. */
        UNCLEAN("no replica is known to have every record, so it needs an unclean leader election, which loses"
                + " the records that it had not replicated");

        private final String words;

        Recovery(String words) {
            this.words = words;
        }
    }

    /** {@return a human-readable sentence} */
    public String describe() {
        String brings = Text.count(partitions, "partition") + ": " + recovery.words + ".";
        return online
                ? "Broker " + nodeId + " is running but does not lead " + brings
                        + " Check its log dirs and its log, free space or repair the disk, and restart it."
                        + " Restarting it with an empty disk can erase the other replicas too."
                : "Start broker " + nodeId + " first, to recover " + brings;
    }
}
