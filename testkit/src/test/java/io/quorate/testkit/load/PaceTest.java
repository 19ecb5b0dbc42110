// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.load.internal.client.Pace;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class PaceTest {
    private static final long MILLI = 1_000_000;

    private final StoppedClock clock = new StoppedClock();

    @Test
    void spacesRecordsEvenly() throws InterruptedException {
        Pace pace = new Pace(clock, 10);
        assertThat(pace.awaitNextDue(() -> false)).isZero();
        assertThat(pace.awaitNextDue(() -> false)).isEqualTo(100 * MILLI);
        assertThat(clock.nanos()).isEqualTo(100 * MILLI);
    }

    @Test
    void catchesUpAfterAStallAndSaysWhenTheRecordsWereDue() throws InterruptedException {
        Pace pace = new Pace(clock, 10);
        pace.awaitNextDue(() -> false);
        clock.sleep(Duration.ofSeconds(5));
        assertThat(pace.awaitNextDue(() -> false)).isEqualTo(100 * MILLI);
        assertThat(pace.awaitNextDue(() -> false)).isEqualTo(200 * MILLI);
        assertThat(clock.nanos()).as("nothing was waited for").isEqualTo(5000 * MILLI);
    }

    @Test
    void doesNotCountTheTimeBeforeTheFirstRecord() throws InterruptedException {
        Pace pace = new Pace(clock, 10);
        clock.sleep(Duration.ofSeconds(5));
        assertThat(pace.awaitNextDue(() -> false)).isEqualTo(5000 * MILLI);
    }

    @Test
    void stopsWaitingWhenItIsGivenUp() throws InterruptedException {
        Pace pace = new Pace(clock, 1);
        pace.awaitNextDue(() -> true);
        pace.awaitNextDue(() -> true);
        assertThat(clock.nanos()).isZero();
    }

    @Test
    void doesNotWaitFlatOut() throws InterruptedException {
        Pace pace = new Pace(clock, 0);
        pace.awaitNextDue(() -> false);
        assertThat(pace.awaitNextDue(() -> false)).isZero();
    }
}
