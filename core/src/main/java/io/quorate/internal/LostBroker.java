// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

/** The remedies that work if a node never returns, as sentences. The conditions matrix follows those for brokers. */
public final class LostBroker {
    public static final String REMOVE = "If a broker is permanently lost, move its replicas"
            + " (ReassignmentGoal.decommission) and unregister it (Reassignments.unregister).";

    /** Kafka can elect a partition's last leader although it returns empty. The other replicas then truncate their logs. */
    public static final String NOT_EMPTY = "Do not start a broker with an empty disk while another replica of its"
            + " offline partitions survives: it can erase that replica.";

    public static final String ELECT = "If those brokers are permanently lost, hold an unclean election"
            + " (elections().planUnclean), which loses the records that the new leader lacks. " + NOT_EMPTY;

    public static final String REPLACE_VOTER = "If a controller is permanently lost, start a new one and run a"
            + " DurabilityPolicy that retires the old one (Reassignments.plan), or in a static quorum"
            + " start a new node with the same id and address, once a majority has caught up.";

    public static final String NO_MAJORITY =
            "Start those with intact disks first. If a majority's disks are lost, copy a"
                    + " surviving disk, and see docs/on-call.md#two-of-three-disks-are-lost before you start an empty node."
                    + " If none survives, restore a backup, which has no records, to a new cluster.";

    /** A clause, for a copy that does not grow. */
    public static final String CORRUPT_SOURCE = "the receiving broker's log may show \"Found invalid messages\", which"
            + " means that the leader has a corrupt batch (locate it by reading the partition with records(), then make"
            + " another replica the leader, or delete the records up to the end of that batch)";

    /** Why a setting of a broker could not be changed. */
    public static final String OFFLINE = "the broker is offline";

    private LostBroker() {}
}
