// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.topic;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class RecordTimeTest {
    @Test
    void timesThatKafkaTakesForOtherQuestionsAreTheEarliest() {
        assertThat(RecordTime.clampedMillis(Instant.ofEpochMilli(-1))).isZero();
        assertThat(RecordTime.clampedMillis(Instant.ofEpochMilli(-3))).isZero();
        assertThat(RecordTime.clampedMillis(Instant.MIN)).isZero();
        assertThat(RecordTime.clampedMillis(Instant.ofEpochMilli(1))).isEqualTo(1);
    }

    @Test
    void timesThatKafkaCannotHoldAreTheLatest() {
        assertThat(RecordTime.clampedMillis(Instant.MAX)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void longerAgoThanThereAreTimesIsTheEarliest() {
        assertThat(RecordTime.clampedMinus(Instant.EPOCH, Duration.ofSeconds(Long.MAX_VALUE)))
                .isEqualTo(Instant.MIN);
        assertThat(RecordTime.clampedMinus(Instant.EPOCH, Duration.ofSeconds(-Long.MAX_VALUE)))
                .isEqualTo(Instant.MAX);
        assertThat(RecordTime.clampedMinus(Instant.EPOCH, Duration.ofSeconds(-5)))
                .isEqualTo(Instant.ofEpochSecond(5));
    }
}
