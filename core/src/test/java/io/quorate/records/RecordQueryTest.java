// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

class RecordQueryTest {
    private static final RecordQuery<String, String> ORDERS = RecordQuery.text("orders");

    @Test
    void anEmptySetOfPartitionsSelectsNothing() {
        assertThat(ORDERS.partitions(Set.of()).selection().partitionsOf(3)).isEmpty();
        assertThat(ORDERS.selection().partitionsOf(3)).hasSize(3);
    }

    @Test
    void allThatDoesNotFitTheTopicIsReportedAtOnce() {
        Selection selection = ORDERS.partitions(Set.of(0, 1, 5))
                .fromOffsets(Map.of(0, 9L))
                .untilOffset(4)
                .from(Instant.ofEpochSecond(2))
                .until(Instant.ofEpochSecond(1))
                .selection();

        assertThatThrownBy(() -> selection.partitionsOf(2))
                .hasMessageContainingAll(
                        "start time is after",
                        "partition 0 starts at offset 9",
                        "partition 1 has no start offset",
                        "partition 5 does not exist");
    }

    @Test
    void negativeNumbersAreRefused() {
        assertThatThrownBy(() -> ORDERS.fromOffset(-1)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> ORDERS.untilOffsets(Map.of(0, -1L))).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> ORDERS.partitions(Set.of(-1))).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> ORDERS.limit(-1)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aMergeKeepsTheOrderWithinEachPartition() {
        assertThat(FirstAndLast.merge(List.of(1, 5, 2), List.of(3, 4, 9), Comparator.<Integer>naturalOrder(), 5))
                .containsExactly(1, 3, 4, 5, 2);
    }

    @Test
    void aTimeoutIsNeitherSuccessNorFailure() {
        assertThat(Writing.failed("orders", new TimeoutException("expired")).isOutcomeUnknown())
                .isTrue();
        assertThat(Writing.failed("orders", new RecordTooLargeException("large"))
                        .isOutcomeUnknown())
                .isFalse();
    }
}
