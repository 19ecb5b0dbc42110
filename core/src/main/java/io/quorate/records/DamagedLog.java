// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import io.quorate.cluster.Partition;
import io.quorate.internal.text.Text;
import java.util.List;
import java.util.Optional;

/**
 * Writes the messages for a corrupt log that {@link Scan} has met. Each names the remedy that loses no records first. The partition
 * argument is empty if the topic could not be described.
 */
final class DamagedLog {
    private DamagedLog() {}

    static String wrongChecksum(Optional<Partition> partition, long after) {
        return "their batch is corrupt (wrong checksum). " + otherReplica(partition)
                + " skip it with allowPartial(), or start at offset " + after;
    }

    /** A broker finds an offset by following the lengths of batches from the index entry before it. */
    static String unreadable(Optional<Partition> partition, String cause) {
        return "the log cannot be read there (" + cause + "). If the length of a batch is damaged, later offsets of its"
                + " segment can fail too, even new ones. " + otherReplica(partition)
                + " start at the next segment with fromOffsets (the names of the leader's .log files are their first"
                + " offsets; if there is none, lower segment.ms and write a record). Deleting the records before that"
                + " offset with recordDeletion() removes the damage. Copy later records before you restart the broker:"
                + " log recovery, as after an unclean shutdown, truncates the log at the damage";
    }

    private static String otherReplica(Optional<Partition> partition) {
        return partition
                .map(DamagedLog::otherReplica)
                .orElse("First make another replica the leader, if there is one. Otherwise");
    }

    private static String otherReplica(Partition partition) {
        List<Integer> others = partition.replicas().stream()
                .filter(broker -> broker != partition.leader())
                .toList();
        List<Integer> inSync = others.stream().filter(partition.isr()::contains).toList();
        return others.isEmpty()
                ? "There is no other replica, so"
                : "First try another replica, which may be intact ("
                        + (inSync.isEmpty()
                                ? Text.named("broker", others) + ", once in sync"
                                : Text.named("broker", inSync))
                        + "): put it first with ReassignmentGoal.explicitTarget, and call elections().electPreferred. Otherwise";
    }
}
