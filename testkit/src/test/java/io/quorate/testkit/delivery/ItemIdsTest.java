// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ItemIdsTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    @Test
    void aNewClusterGetsTheLowestRangeThatNeitherACheckNorTheOutputHas() {
        ItemIds ids = new ItemIds();

        assertThat(ids.reserveLowest(Set.of(7L))).isEqualTo(100_001);
        assertThat(ids.reserveLowest(Set.of(250_000L))).isEqualTo(300_001);
        assertThat(ids.reserveLowest(Set.of())).isEqualTo(200_001);
    }

    @Test
    void aLaterBuildStartsBehindWhatAnEarlierOneCouldSendAtTheHighestRate() {
        int first = new ItemIds().reserveByClock(NOW, Set.of());

        assertThat(new ItemIds().reserveByClock(NOW.plusSeconds(20), Set.of())).isEqualTo(first + 20_000);
    }

    @Test
    void hourlyBuildsOfTwoChecksShareNoIdForThreeWeeksAndNoneOverflows() {
        int[] firstIds = IntStream.range(0, 21 * 24)
                .mapToObj(hour -> NOW.plus(Duration.ofHours(hour)))
                .flatMapToInt(start -> {
                    ItemIds build = new ItemIds();
                    return IntStream.of(build.reserveByClock(start, Set.of()), build.reserveByClock(start, Set.of()));
                })
                .sorted()
                .toArray();

        assertThat(firstIds[0]).isGreaterThan(100_000_000);
        assertThat(firstIds[firstIds.length - 1]).isLessThanOrEqualTo(Integer.MAX_VALUE - Ledger.IDS);
        for (int i = 1; i < firstIds.length; i++) {
            assertThat(firstIds[i] - firstIds[i - 1]).isGreaterThanOrEqualTo(Ledger.IDS);
        }
    }

    @Test
    void theClockGivesWayToAnIdInTheOutput() {
        long taken = new ItemIds().reserveByClock(NOW, Set.of()) + 5L;

        long first = new ItemIds().reserveByClock(NOW, Set.of(taken));

        assertThat(Math.abs(first - taken)).isGreaterThan(Ledger.IDS);
    }
}
