// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.remedy;

/**
 * The remedies that work even if a broker or controller never returns, as texts that health findings, restart checks, plans and runs share.
 * The tests of the conditions matrix ({@code docs/reliability.md}) carry out those for brokers.
 */
public final class LostNodeRemedies {
    public static final String REMOVE_BROKER = "If a broker is permanently lost, move its replicas"
            + " (ReassignmentGoal.decommission) and unregister it (Reassignments.unregister).";

    /** Kafka can elect a partition's last leader although it returns with an empty disk. The other replicas then truncate their logs. */
    public static final String DO_NOT_START_EMPTY =
            "Do not start a broker with an empty disk while another replica of its"
                    + " offline partitions survives: it can erase that replica.";

    public static final String ELECT_UNCLEANLY = "If those brokers are permanently lost, hold an unclean election"
            + " (elections().planUnclean), which loses the records that the new leader lacks. " + DO_NOT_START_EMPTY;

    public static final String REPLACE_VOTER = "If a controller is permanently lost, start a new one and run a"
            + " DurabilityPolicy that retires the old one (Reassignments.plan), or in a static quorum"
            + " start a new node with the same id and address, once a majority has caught up.";

    public static final String LOST_CONTROLLERS_GUIDE = "docs/on-call.md#controller-disks-are-lost";

    /**
     * For a quorum without a majority. The warning comes before the advice to start controllers, because controllers with empty disks can
     * erase the brokers' copies of the metadata log. The caller completes the last sentence, for example with " is running".
     */
    public static final String NO_MAJORITY =
            "If most controllers have lost their disks, start or restart no node, and follow " + LOST_CONTROLLERS_GUIDE
                    + ": every broker has a copy of the metadata log, which restores the quorum with the brokers' records."
                    + " Otherwise start those with intact disks until a majority";

    /** A clause for a replica that does not grow although it should be copying from its leader. */
    public static final String CORRUPT_SOURCE = "the receiving broker's log may show \"Found invalid messages\", which"
            + " means that the leader has a corrupt batch (locate it by reading the partition with records(), then make"
            + " another replica the leader, or delete the records up to the end of that batch)";

    /** The reason why a setting of a broker could not be changed. Reassignment runs compare a reason with this text. */
    public static final String BROKER_OFFLINE = "the broker is offline";

    /** The way out for voters that advertise the same address. */
    public static final String CORRECT_SHARED_ADDRESS =
            "Correct advertised.listeners on the voters that do not listen at"
                    + " that address, and restart them one at a time. Stop no other voter until then.";

    private LostNodeRemedies() {}
}
