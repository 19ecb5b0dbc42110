// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover;

/**
 * The preconditions for switching clients from a source cluster to its mirror (the target), in the order in which they are checked.
 */
public enum CutoverRule {
    /** Producers have stopped writing to the source. */
    PRODUCERS_STOPPED("producers have stopped at the source", Consequence.RECORDS_LOST),
    /** All records on the source have been replicated to the target. */
    DRAINED("all records are replicated", Consequence.RECORDS_LOST),
    /** Every topic exists on the target with the same partition count. */
    PARTITIONS_EQUAL("topics have the same partitions", Consequence.RECORDS_LOST),
    /** Topic configs match on both clusters. */
    CONFIGS_EQUAL("topics have the same configs", Consequence.BEHAVIOUR_CHANGES),
    /** ACLs match on both clusters. */
    ACLS_EQUAL("ACLs are the same", Consequence.CLIENTS_REFUSED),
    /** Client quotas match on both clusters. */
    QUOTAS_EQUAL("quotas are the same", Consequence.BEHAVIOUR_CHANGES),
    /** Every source group has committed offsets on the target, and none of those offsets is out of range. */
    GROUPS_PRESENT("groups have committed offsets at the target", Consequence.RECORDS_LOST),
    /** No group would skip unread records on the target, or reprocess more data than {@link CutoverCheck.Builder#repeatBudget} allows. */
    COMMITS_NOT_AHEAD("groups skip no records and reprocess few", Consequence.RECORDS_LOST),
    /** No group has active members on either cluster. */
    NO_ACTIVE_MEMBERS("groups have no members", Consequence.RECORDS_LOST),
    /** No partition on either cluster is under min ISR, so producers with {@code acks=all} can write. */
    MIN_ISR_MET("no partition is under min ISR", Consequence.CLIENTS_REFUSED),
    /** The source's committed offsets are backed up for a rollback. */
    ROLLBACK_SAVED("the offsets of the source are saved", Consequence.NO_WAY_BACK);

    /** The consequence of cutting over despite a violated rule. The constants are ordered from most to least severe. */
    public enum Consequence {
        /** Consumers skip records, or records are missing from the target. */
        RECORDS_LOST,
        /** Clients cannot write or read. */
        CLIENTS_REFUSED,
        /** Retention, ordering or limits differ on the target. */
        BEHAVIOUR_CHANGES,
        /** Groups cannot be rolled back to their offsets on the source. */
        NO_WAY_BACK
    }

    private final String text;
    private final Consequence consequence;

    CutoverRule(String text, Consequence consequence) {
        this.text = text;
        this.consequence = consequence;
    }

    /** {@return a human-readable statement of the rule, for example {@code all records are replicated}} */
    public String text() {
        return text;
    }

    /** {@return the consequence of violating the rule} */
    public Consequence consequence() {
        return consequence;
    }
}
