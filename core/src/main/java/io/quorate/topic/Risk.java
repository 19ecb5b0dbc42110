// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

/**
 * The risk of a change to a resource, such as a topic. Typically, the change makes the resource match a policy, which declares the desired
 * state. The risk determines which {@link Mode} (the set of allowed changes) you need, and whether you must accept the risk with a
 * {@link TopicConsent}.
 *
 * <p>A topic's configs are judged together, by their effective values. If the default behind a removed override cannot be read, it counts
 * as the worst value.
 *
 * <p>Retention by size deletes whole segments. A {@code retention.bytes} below the segment size therefore takes full effect only once
 * segments close earlier, and consumers then find a much shorter log. Under such a limit, a lower {@code segment.bytes} or {@code
 * segment.ms} is {@link #DATA_LOSS}. So is a {@code max.compaction.lag.ms} that is lowered below {@code segment.ms} on a topic with
 * {@code compact,delete}, because a compacted topic closes a segment after the lower of the two. A lower {@code segment.index.bytes} or a
 * higher {@code segment.jitter.ms} may also close segments earlier, and gets a warning. If {@code retention.bytes} cannot be read, the
 * plan only warns, because no record within that limit is deleted.
 *
 * <p>Compaction can keep a log below {@code retention.bytes}. Without compaction, the log may grow to that limit, and retention then
 * deletes the oldest segments, even if they hold the latest record of a key. So dropping {@code compact} under a size limit is {@link
 * #DATA_LOSS}. A higher {@code min.compaction.lag.ms}, {@code max.compaction.lag.ms} or {@code min.cleanable.dirty.ratio} delays
 * compaction, and gets a warning under such a limit.
 *
 * <p>Brokers check {@code max.message.bytes} again after recompressing a batch. Moving to {@code gzip}, or to a lower compression level,
 * is {@link #SAFE} because default Java producers send no batch that exceeds the limit uncompressed.
 */
public enum Risk {
    /** Nothing to fix. For example, a config is not set on the topic, but the broker default equals the declared value. */
    NONE("has no risk"),
    /** Unlikely to cause harm: clients keep working, and the topic keeps every record that its previous configs would retain. */
    SAFE("costs at most disk space"),
    /** Keys map to different partitions, so per-key ordering is lost across the change. */
    ORDERING("maps keys to different partitions"),
    /**
     * The topic may lose records that its current configs retain. This risk also covers adding partitions to a topic that is compacted or
     * co-partitioned, or whose policy declares that per-key order matters. Adding partitions deletes nothing, but permanently separates a
     * key's new records from its old ones.
     */
    DATA_LOSS("may delete records that are currently retained"),
    /**
     * A consumer group may skip records that the topic keeps, because it gets no valid offset in a partition that is created or whose start
     * moves. With Kafka's default of {@code auto.offset.reset=latest}, it then jumps to the end. One consent covers all groups of the topic.
     */
    SKIPPED_RECORDS("may make consumer groups skip records"),
    /** Fewer failures are tolerated after the change. */
    DURABILITY("leaves acknowledged records on fewer replicas"),
    /** Writes that are currently accepted may be rejected. */
    AVAILABILITY("may stop writes"),
    /**
     * Brokers may reject records that they currently accept. Records may also reach consumers with different timestamps or an unsupported
     * compression codec.
     */
    PRODUCER_BREAK("may break producers or consumers"),
    /** Replicas must be copied between brokers: {@link Mode#REASSIGN} copies them, at a rate that you choose. */
    HEAVY("copies replicas between brokers"),
    /** The fix removes a value that no policy declares. Someone may have set that value deliberately. */
    UNKNOWN_OWNER("removes a value that no policy declares"),
    /** The topic id differs from the id in the policy, so this is a different topic with the same name. */
    IDENTITY("affects a different topic of the same name"),
    /** Kafka cannot make the change to an existing topic, or cannot make it safely in the topic's current state. */
    IMPOSSIBLE("cannot be applied to the topic in its current state");

    private final String cost;

    Risk(String cost) {
        this.cost = cost;
    }

    /** {@return the consequence as a verb phrase without a subject, for example {@code may stop writes}} */
    public String cost() {
        return cost;
    }

    /** {@return whether a {@link TopicConsent} can allow a change with this risk} To accept {@link #HEAVY}, use {@link Mode#REASSIGN}. */
    public boolean canBeConsentedTo() {
        return switch (this) {
            case ORDERING, DATA_LOSS, SKIPPED_RECORDS, DURABILITY, AVAILABILITY, PRODUCER_BREAK, UNKNOWN_OWNER -> true;
            case NONE, SAFE, HEAVY, IDENTITY, IMPOSSIBLE -> false;
        };
    }
}
