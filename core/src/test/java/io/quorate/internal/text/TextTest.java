// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TextTest {
    @Test
    void nounsAgreeWithTheirNumber() {
        assertThat(Text.count(0, "topic")).isEqualTo("0 topics");
        assertThat(Text.count(1, "topic")).isEqualTo("1 topic");
        assertThat(Text.count(2, "policy", "policies")).isEqualTo("2 policies");
        assertThat(Text.named("broker", List.of())).isEqualTo("no brokers");
        assertThat(Text.named("broker", List.of(1))).isEqualTo("broker 1");
        assertThat(Text.named("broker", List.of(1, 2, 3))).isEqualTo("brokers 1, 2 and 3");
        assertThat(Text.named("broker", List.of(1, 2, 3, 4, 5, 6, 7))).isEqualTo("brokers 1, 2, 3, 4, 5 and 2 more");
    }

    @Test
    void aShortenedListCountsWhatItOmits() {
        List<String> all = List.of("a", "b", "c");

        assertThat(Text.list(all, 3)).isEqualTo("a, b, c");
        assertThat(Text.list(all, 2)).isEqualTo("a, b and 1 more");
        assertThat(Text.clauses(all, 1)).isEqualTo("a; and 2 more");
        assertThat(Text.lines(all, 1, "- ")).containsExactly("- a", "- and 2 more");
        assertThat(Text.lines(all, 3, "")).isEqualTo(all);
    }

    @Test
    void sizesAndDurationsUseTheLargestUsefulUnit() {
        assertThat(LongStream.of(0, 1023, 1536, -20 << 20, 200L << 30, Long.MAX_VALUE)
                        .mapToObj(Text::bytes))
                .containsExactly("0 B", "1023 B", "1.50 KiB", "-20.0 MiB", "200 GiB", "8.00 EiB");
        assertThat(LongStream.of(0, 250, 1500, 2000, 90_400, 300_000, 10_800_000)
                        .mapToObj(Duration::ofMillis)
                        .map(Text::duration))
                .containsExactly("0 ms", "250 ms", "1.5 s", "2 s", "90 s", "5 min", "3 h");
    }

    @Test
    void longTimesHaveTwoUnits() {
        assertThat(LongStream.of(0, 59, 60, 179, 3600, 48_780, -48_780, 259_200)
                        .mapToObj(Duration::ofSeconds)
                        .map(Text::elapsed))
                .containsExactly("0 s", "59 s", "1 min", "2 min 59 s", "1 h", "13 h 33 min", "-13 h 33 min", "72 h");
        assertThat(Text.duration(Duration.ofSeconds(48_790))).isEqualTo("13 h 33 min");
        assertThat(Text.elapsedTenths(Duration.ofSeconds(48_790))).isEqualTo("13 h 33 min");
        assertThat(Text.elapsedTenths(Duration.ofMillis(12_460))).isEqualTo("12.5 s");
    }

    @Test
    void sizesAreToldInTheLargestUsefulUnit() {
        assertThat(List.of(0L, 1023L, 1024L, 1536L, 5L << 40, Long.MAX_VALUE))
                .extracting(Text::bytesWithOneDecimal)
                .containsExactly("0 B", "1023 B", "1.0 KiB", "1.5 KiB", "5.0 TiB", "8.0 EiB");
    }
}
