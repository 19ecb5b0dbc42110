// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.throttle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimeWindowTest {
    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

    @ParameterizedTest
    @CsvSource({
        "01:00, 05:00, 2026-01-10T00:00:00Z, 4",
        "22:00, 06:00, 2026-01-10T21:00:00Z, 8",
        "22:00, 00:00, 2026-07-10T20:00:00Z, 2",
        // Daylight saving time begins on 29 March, and ends on 25 October.
        "22:00, 06:00, 2026-03-28T21:00:00Z, 7",
        "22:00, 06:00, 2026-10-24T20:00:00Z, 9",
        "02:30, 05:00, 2026-03-29T01:00:00Z, 2"
    })
    void isOpenByTheWallClockOfItsZone(LocalTime start, LocalTime end, Instant opens, int hours) {
        TimeWindow window = TimeWindow.daily(start, end, BERLIN);
        Instant closes = opens.plus(Duration.ofHours(hours));

        assertThat(window.contains(opens.minusNanos(1))).isFalse();
        assertThat(Stream.iterate(opens, closes::isAfter, time -> time.plusSeconds(60)))
                .allMatch(window::contains);
        assertThat(window.contains(closes)).isFalse();
    }

    @Test
    void refusesEqualTimes() {
        assertThatThrownBy(() -> TimeWindow.daily(LocalTime.NOON, LocalTime.NOON, BERLIN))
                .hasMessageContaining("set no window");
    }
}
