// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.errors.InvalidTopicException;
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
    void aRecordWithoutATimestampIsInNoRangeOfTime() {
        assertThat(ORDERS.until(Instant.MAX).selection().includesTime(-1)).isFalse();
        assertThat(ORDERS.from(Instant.MIN).selection().includesTime(-1)).isFalse();
        assertThat(ORDERS.selection().includesTime(-1)).isTrue();
    }

    @Test
    void aTimeoutIsNeitherSuccessNorFailure() {
        assertThat(Writing.failed("orders", new TimeoutException("expired")).isOutcomeUnknown())
                .isTrue();
        assertThat(Writing.failed("orders", new RecordTooLargeException("large"))
                        .isOutcomeUnknown())
                .isFalse();
    }

    @Test
    void startOffsetsOfALargerTopicAreRefusedUnlessPartitionsAreChosen() {
        RecordQuery<String, String> query = ORDERS.fromOffsets(Map.of(0, 1L, 1, 1L));

        assertThatThrownBy(() -> query.selection().partitionsOf(1))
                .hasMessageContaining("partition 1 has a start offset but does not exist");
        assertThat(query.partitions(Set.of(0)).selection().partitionsOf(1)).hasSize(1);
        assertThat(query.fromBeginning().selection().partitionsOf(1)).hasSize(1);
        assertThat(query.fromOffset(1).selection().partitionsOf(1)).hasSize(1);
    }

    @Test
    void statedStartsAreKnownWithoutTheCluster() {
        RecordQuery<String, String> query = ORDERS.fromOffsets(Map.of(0, 4L, 1, 7L));

        assertThat(query.selection().statedStarts(0)).isEqualTo(Map.of(0, 4L, 1, 7L));
        assertThat(query.partitions(Set.of(1)).selection().statedStarts(2)).isEqualTo(Map.of(1, 7L));
        assertThat(ORDERS.fromOffset(3).selection().statedStarts(2)).isEqualTo(Map.of(0, 3L, 1, 3L));
        assertThat(ORDERS.selection().statedStarts(2)).isEmpty();
    }

    @Test
    void aTimeCannotEndAFollower() {
        assertThatThrownBy(() -> ORDERS.until(Instant.EPOCH).selection().requireEndOfFollow())
                .hasMessageContaining("Use forEach");
        ORDERS.until(Instant.EPOCH).untilOffset(5).selection().requireEndOfFollow();
    }

    @Test
    void anIllegalNameAndASilentClusterComeWithARemedy() {
        assertThat(ClusterAccess.gap("orders ", new InvalidTopicException("invalid"))
                        .describe())
                .contains("\"orders \" is not a legal name");
        assertThat(ClusterAccess.gap("orders", new TimeoutException("listNodes"))
                        .describe())
                .contains("UNREACHABLE", "security settings");
    }
}
