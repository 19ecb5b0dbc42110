// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;

/** Searches a log with the offsets 100 to 119, whose first segment the cleaner has emptied. A record's timestamp is ten times its offset. */
class TruncationSearchTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final long LAST_OFFSET = 119;
    private static final long LOG_START = 50;

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a truncation, 1005, 105, 110, true, was truncated",
        "a truncation that the empty segment hides, 1150, 105, 110, true, could not be checked",
        "a truncation when the empty segment hides every record, 5000, 105, 110, true, could not be checked",
        "a truncation on a broker without highest timestamps, 1100, 105, 110, false, could not be checked",
        "traffic after a clean failover, 1005, 110, 110, true,",
        "a clean failover when the empty segment hides every record, 5000, 120, 120, true,",
        "a cut among hidden records before an old one, 1100, 115, 105, true,",
        "a cut at the log start, 5000, 105, 50, true,"
    })
    void anEmptySegmentHidesNoTruncation(String story, ArgumentsAccessor row) {
        long segmentTime = row.getLong(1);
        long firstNew = row.getLong(2);
        boolean hasHighestTimestamps = row.getBoolean(4);
        var search = new TruncationSearch(times -> {
            long time = times.getOrDefault(ORDERS, 0L);
            return Map.of(
                    ORDERS,
                    time == TruncationSearch.HIGHEST_TIMESTAMP && !hasHighestTimestamps
                            ? Observed.unavailable(new Gap("lookup", Gap.Category.UNSUPPORTED, "too old"))
                            : Observed.present(lookUp(time, segmentTime, firstNew)));
        });

        var objections = search.objections(Map.of(ORDERS, row.getLong(3)), Map.of(ORDERS, 0), Map.of(ORDERS, 1));

        if (row.get(5) == null) {
            assertThat(objections).as(story).isEmpty();
        } else {
            assertThat(Objects.requireNonNull(objections.get(ORDERS)).message())
                    .as(story)
                    .contains(row.getString(5));
        }
    }

    /** Kafka reports a deleted record as the one with the highest timestamp until its whole segment is gone. */
    @Test
    void aDeletedRecordWithTheHighestTimestampHidesNoTruncation() {
        var deleted = new ListOffsetsResultInfo(LOG_START - 1, 9000, Optional.of(0));
        var search = new TruncationSearch(times -> {
            long time = times.getOrDefault(ORDERS, 0L);
            return Map.of(
                    ORDERS,
                    Observed.present(time == TruncationSearch.HIGHEST_TIMESTAMP ? deleted : lookUp(time, -1, 105)));
        });

        assertThat(search.objections(Map.of(ORDERS, 110L), Map.of(ORDERS, 0), Map.of(ORDERS, 1)))
                .hasEntrySatisfying(
                        ORDERS,
                        reason -> assertThat(reason)
                                .returns(Problem.Kind.OUTDATED, Reason::kind)
                                .asString()
                                .contains("was truncated", "offset 105"));
        assertThat(search.objections(Map.of(ORDERS, 105L), Map.of(ORDERS, 0), Map.of(ORDERS, 1)))
                .isEmpty();
    }

    /** A producer can choose any timestamp. Kafka gives negative times other meanings, so the search must never ask for one. */
    @Test
    void theLargestPossibleTimestampEndsTheSearch() {
        var largest = new ListOffsetsResultInfo(100, Long.MAX_VALUE, Optional.of(0));
        AtomicInteger rounds = new AtomicInteger();
        var search = new TruncationSearch(times -> {
            long time = times.getOrDefault(ORDERS, 0L);
            assertThat(rounds.incrementAndGet()).isLessThan(70);
            assertThat(time).isGreaterThanOrEqualTo(TruncationSearch.HIGHEST_TIMESTAMP);
            return Map.of(
                    ORDERS, Observed.present(time == TruncationSearch.LOG_START ? lookUp(time, -1, 120) : largest));
        });

        assertThat(search.objections(Map.of(ORDERS, 110L), Map.of(ORDERS, 0), Map.of(ORDERS, 1)))
                .isEmpty();
    }

    private static ListOffsetsResultInfo lookUp(long time, long segmentTime, long firstNew) {
        if (time == TruncationSearch.LOG_START) {
            return new ListOffsetsResultInfo(LOG_START, -1, Optional.of(0));
        }
        boolean highest = time == TruncationSearch.HIGHEST_TIMESTAMP;
        if (!highest && (time <= segmentTime || time > LAST_OFFSET * 10)) {
            return new ListOffsetsResultInfo(-1, -1, Optional.empty());
        }
        long offset = highest ? LAST_OFFSET : Math.max(100, (time + 9) / 10);
        return new ListOffsetsResultInfo(offset, offset * 10, Optional.of(offset < firstNew ? 0 : 1));
    }
}
