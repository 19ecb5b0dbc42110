// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.poll;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.resilience4j.core.IntervalFunction;
import io.quorate.time.internal.ManualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PollerTest {
    private final ManualTime time = ManualTime.startingAt(Instant.EPOCH);
    private final Poller poller = Poller.every(Duration.ofSeconds(4), time);

    @Test
    void pollsOnceMoreAtTheDeadlineAndKeepsTheLastValue() {
        Poller.Result<Instant> result = poller.timeout(Duration.ofSeconds(10)).until("test", time::now, now -> false);

        assertThat(result.end()).isEqualTo(Poller.End.TIMED_OUT);
        assertThat(result.last()).isEqualTo(Instant.ofEpochSecond(10));
    }

    @Test
    void aPollThatDisagreesRestartsTheCount() {
        Iterator<Boolean> polls = List.of(true, false, true, true).iterator();

        assertThat(poller.inARow(2).until("test", polls::next, met -> met).isMet())
                .isTrue();
        assertThat(polls).isExhausted();
    }

    @Test
    void doesNotPollAfterACancellation() {
        AtomicInteger polls = new AtomicInteger();
        Poller.Result<Integer> result =
                poller.cancelWhen(() -> polls.get() == 2).until("test", polls::incrementAndGet, count -> false);

        assertThat(result.end()).isEqualTo(Poller.End.CANCELLED);
        assertThat(polls).hasValue(2);
    }

    @Test
    void backsOffUntilThePollsAreUsedUp() {
        Poller.withBackoff(IntervalFunction.ofExponentialBackoff(1000, 2), time)
                .maxPolls(4)
                .until("test", time::now, now -> false);

        assertThat(time.now()).isEqualTo(Instant.ofEpochSecond(1 + 2 + 4));
    }
}
