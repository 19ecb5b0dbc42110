// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover;

/**
 * The preconditions for switching clients from a source cluster to its mirror (the target), in the order in which they are checked.
 */
public enum CutoverRule {
    /** Producers have stopped writing to the source. */
    PRODUCERS_STOPPED("producers have stopped at the source", Consequence.RECORDS_LOST),
    /**
     * All records on the source have been replicated to the target.
     *
     * <p>The rule is unknown if samples cannot tell compacted records from lost ones. It is also unknown if {@code retention.bytes} has cut
     * the copy shorter than the source, because the check cannot tell other segment boundaries from a copy that takes more space.
     *
     * <p>It is unknown if a deleted key lives on at the target, because the source's cleaner removed the tombstone before the mirror read
     * it. The check finds such keys only with {@code cleanup.policy=compact} alone, and only in logs that it has read whole, because
     * retention or sampling can also explain a missing key. It is unknown too if a compacted key has another latest value at the target,
     * for example after a trial run. In a log that is not read whole, the check compares the keys in the last sample of each cluster.
     *
     * <p>It is unknown while records wait above the source's high watermark, because they were written with {@code acks=1} or {@code
     * acks=0} while a follower was stalled. The mirror sees them when the follower catches up or leaves the ISR, which takes up to 1.5
     * times {@code replica.lag.time.max.ms} (30 s by default). A partition under min ISR needs its followers back first.
     */
    DRAINED("all records are replicated", Consequence.RECORDS_LOST),
    /**
     * Every topic exists on the target with the same partition count.
     *
     * <p>The rule is unknown for a topic whose name begins with {@code __}, because MirrorMaker does not copy it. That does not apply to
     * the topics of Kafka or of a known vendor, such as {@code __amazon_msk_canary}.
     */
    PARTITIONS_EQUAL("topics have the same partitions", Consequence.RECORDS_LOST),
    /**
     * Topic configs match on both clusters.
     *
     * <p>The check compares overrides and the effective values of {@link CutoverCheck#COMPARED_CONFIGS}, but not min ISR and throttles.
     */
    CONFIGS_EQUAL("topics have the same configs", Consequence.BEHAVIOUR_CHANGES),
    /** ACLs match on both clusters. */
    ACLS_EQUAL("ACLs are the same", Consequence.CLIENTS_REFUSED),
    /** Client quotas match on both clusters. */
    QUOTAS_EQUAL("quotas are the same", Consequence.BEHAVIOUR_CHANGES),
    /** Every source group has committed offsets on the target, and none of those offsets is out of range. */
    GROUPS_PRESENT("groups have committed offsets at the target", Consequence.RECORDS_LOST),
    /**
     * No group would skip unread records on the target, or reprocess more data than {@link CutoverCheck.Builder#repeatBudget} allows.
     *
     * <p>Repeats are measured by timestamps, so a few records with event times can exceed the budget.
     *
     * <p>The rule is unknown if a group of both clusters has an offset only at the target, for example after a trial run, because it would
     * skip the records before that offset. Reset it to the log start, or accept the topic if the group does not need those records.
     */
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
