// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Clusters;
import io.quorate.cluster.Observed;
import io.quorate.internal.planning.StoredPlanJson;
import io.quorate.internal.records.TruncationSearch;
import io.quorate.topic.apply.RecordDeletionPlan.Cut;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeletionTruncationTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final RecordDeletionPlan UNMARKED =
            Deletions.ofRecords(List.of(new Cut(ORDERS, 4, 0, 4)), List.of());
    private static final RecordDeletionPlan PLAN = StoredPlanJson.read(
            UNMARKED.withMarks(new DeletionLogMarks(Map.of(ORDERS, 0), Map.of()))
                    .toJson(),
            stored -> RecordDeletionPlan.read(stored, false));

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a clean failover, 10 20 30 40, 4, false",
        "traffic after a clean failover, 10 20 30 40 50 60, 4, false",
        "older timestamps after the cut, 10 40 20 20 5 6, 4, false",
        "records without timestamps, -1 -1 -1 -1 50, 4, false",
        "a truncation, 10 20 50 60 70, 2, true",
        "a truncation of one record, 10 20 30 31, 3, true",
        "a truncation of all records, 1 1 1 1, 0, true",
        "a truncation and timestamps out of order, 10 20 5 21 7, 2, true",
        "a truncation and timestamps in the future, 10 9000000000000 9000000000001 3, 2, true"
    })
    void onlyANewRecordBeforeTheCutIsAnObjection(String story, String timestamps, int firstNew, boolean objects) {
        List<Long> log = Stream.of(timestamps.split(" ", -1)).map(Long::valueOf).toList();
        var search = new TruncationSearch(times -> Map.of(
                ORDERS,
                Observed.present(IntStream.range(0, log.size())
                        .filter(offset -> log.get(offset)
                                >= (times.containsValue(TruncationSearch.HIGHEST_TIMESTAMP)
                                        ? Collections.max(log)
                                        : Objects.requireNonNull(times.get(ORDERS))))
                        .mapToObj(offset -> new ListOffsetsResultInfo(
                                offset, log.get(offset), Optional.of(offset < firstNew ? 0 : 1)))
                        .findFirst()
                        .orElse(new ListOffsetsResultInfo(-1, -1, Optional.empty())))));

        assertThat(PLAN.findTruncations(search, Map.of(ORDERS, 1))).as(story).hasSize(objects ? 1 : 0);
    }

    @Test
    void aFailedLookupBlocksOnlyAPlanWhoseEpochHasPassed() {
        var search = new TruncationSearch(times -> Map.of(ORDERS, Observed.unavailable(Clusters.gap("lookup"))));

        assertThat(PLAN.findTruncations(search, Map.of(ORDERS, 0))).isEmpty();
        assertThat(UNMARKED.findTruncations(search, Map.of(ORDERS, 1))).isEmpty();
        assertThat(Objects.requireNonNull(
                                PLAN.findTruncations(search, Map.of(ORDERS, 1)).get(ORDERS))
                        .message())
                .contains("could not be checked");
        assertThat(PLAN.facts()).isEqualTo(UNMARKED.facts());
    }
}
