// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.cluster.Observed;
import io.quorate.internal.topic.ByPartition;
import io.quorate.problem.Subject;
import java.util.Collection;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/**
 * Says which offset a ListOffsets request asks for: the start of a log, its end, or the offset at a time. Callers pass it to
 * {@link LeaderCalls}, which sends requests for at most 1000 partitions. A partition without a leader fails at once, and delays no other.
 *
 * @param name what is asked for, as the subject of a gap names it, such as {@code end of the log}
 * @param preposition what joins that name to the partition
 * @param spec gives the offset to ask for in each partition
 * @param isolation decides where a log ends: with {@code READ_COMMITTED}, where its oldest open transaction begins
 */
public record OffsetQuery(
        String name, String preposition, Function<TopicPartition, OffsetSpec> spec, IsolationLevel isolation) {

    /** Asks for the log start offset. */
    public static final OffsetQuery START = of("start of the log", partition -> OffsetSpec.earliest());

    /** Asks for the high watermark, so the records of open transactions are included. */
    public static final OffsetQuery END = end(IsolationLevel.READ_UNCOMMITTED);

    /** Asks for the record with the highest timestamp in a log. */
    public static final OffsetQuery HIGHEST_TIMESTAMP = of("highest timestamp", partition -> OffsetSpec.maxTimestamp());

    /** Asks for the end of a log as a consumer with this isolation level sees it. */
    public static OffsetQuery end(IsolationLevel isolation) {
        return new OffsetQuery("end of the log", "of", partition -> OffsetSpec.latest(), isolation);
    }

    /**
     * Asks for the first record with the given timestamp or a later one. Get the milliseconds from {@code RecordTime}, because Kafka takes
     * negative timestamps for other queries. The records before the answer need not be older, since Kafka skips records without a
     * timestamp: see {@link LeaderCalls#findFirstOffsetsNotOlderThan}.
     */
    public static OffsetQuery atTime(Function<TopicPartition, Long> millis) {
        return of("offset by time", partition -> OffsetSpec.forTimestamp(millis.apply(partition)));
    }

    /** Asks for the offset that the spec gives, including the records of open transactions. */
    public static OffsetQuery of(String name, Function<TopicPartition, OffsetSpec> spec) {
        return new OffsetQuery(name, "of", spec, IsolationLevel.READ_UNCOMMITTED);
    }

    /** The subject of the gap that is left if a partition gives no answer. */
    public Subject subject(TopicPartition partition) {
        return new Subject.Part(name, preposition, new Subject.Partition(partition));
    }

    /** Sends the query, and returns for each partition a supplier that waits for its offset. */
    public ByPartition<Supplier<Observed<Long>>> send(LeaderCalls leaders, Collection<TopicPartition> partitions) {
        ByPartition<Supplier<Observed<Long>>> replies = new ByPartition<>();
        leaders.listOffsets(this, partitions)
                .forEach((partition, reply) -> replies.put(partition, () -> reply.observed(() -> subject(partition))));
        return replies;
    }
}
