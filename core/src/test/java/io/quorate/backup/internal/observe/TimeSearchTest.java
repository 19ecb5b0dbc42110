// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.internal.observe;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

class TimeSearchTest {
    /** Kafka's clocks count milliseconds since 1970. */
    private static final long NOW = 1_800_000_000_000L;

    @Test
    void findsTheTimeOfTheRecord() {
        assertThat(search(List.of(NOW, NOW + 1, NOW + 60_000, NOW + 60_000), 2)).hasValue(NOW + 60_000);
        assertThat(search(List.of(NOW, NOW + 1, NOW + 60_000, NOW + 60_000), 1)).hasValue(NOW + 1);
        assertThat(search(List.of(0L), 0)).hasValue(0);
    }

    @Test
    void takesTheHighestBeforeWhereTimesGoBack() {
        assertThat(search(List.of(NOW + 9, NOW, NOW + 20), 1)).hasValue(NOW + 9);
    }

    @Property
    void findsTheHighestTimeUpToTheOffsetInFewRounds(
            @ForAll @Size(min = 1, max = 20) List<@IntRange(max = 100_000) Integer> times, @ForAll int any) {
        List<Long> log = times.stream().map(time -> NOW + time).toList();
        int offset = Math.floorMod(any, log.size());

        assertThat(search(log, offset))
                .hasValue(log.subList(0, offset + 1).stream()
                        .mapToLong(time -> time)
                        .max()
                        .orElseThrow());
    }

    @Test
    void steadyTrafficTakesAFewQuestions() {
        for (int millisPerTen : List.of(1, 10, 77, 600_000)) {
            List<Long> log = IntStream.range(0, 10_000)
                    .mapToObj(index -> NOW + (long) index * millisPerTen / 10)
                    .toList();
            for (int offset : List.of(0, 1, 4321, 9990, 9999)) {
                assertThat(search(log, offset, 6)).hasValue(log.get(offset));
            }
        }
    }

    @Test
    void outliersAndMissingTimesDoNotMisleadTheSearch() {
        assertThat(search(List.of(-1L, 1L, NOW, NOW, NOW + 1, Long.MAX_VALUE - 2), 3, TimeSearch.MOST_ROUNDS))
                .hasValue(NOW);
        assertThat(search(List.of(-1L, NOW), 0)).isEmpty();
    }

    private static OptionalLong search(List<Long> log, int offset) {
        return search(log, offset, 63);
    }

    private static OptionalLong search(List<Long> log, int offset, int rounds) {
        TimeSearch search = new TimeSearch(offset, firstNotOlder(log, Collections.max(log)));
        for (int round = 0; round < rounds; round++) {
            OptionalLong next = search.next();
            if (next.isEmpty()) {
                return search.found();
            }
            search.answered(next.getAsLong(), firstNotOlder(log, next.getAsLong()));
        }
        throw new AssertionError("not found within " + rounds + " rounds");
    }

    private static LogOffsets.Found firstNotOlder(List<Long> log, long time) {
        return IntStream.range(0, log.size())
                .filter(index -> log.get(index) >= time)
                .mapToObj(index -> new LogOffsets.Found(index, log.get(index)))
                .findFirst()
                .orElse(new LogOffsets.Found(-1, -1));
    }
}
