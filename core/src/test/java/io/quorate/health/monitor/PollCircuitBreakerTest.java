// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.health.monitor.PollCircuitBreaker.Permission;
import io.quorate.time.internal.ManualTime;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class PollCircuitBreakerTest {
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private final ManualTime time = ManualTime.startingAt(Instant.EPOCH);
    private final PollCircuitBreaker gate = new PollCircuitBreaker(INTERVAL, time);

    @Test
    void aClusterThatGivesNoAnswerIsAskedSeldomAndThenWithOneCheapQuestion() {
        for (int i = 0; i < PollCircuitBreaker.FAILURES_TO_OPEN; i++) {
            assertThat(gate.acquirePermission()).isEqualTo(Permission.EVERYTHING);
            gate.recordFailure(new IllegalStateException());
        }
        assertThat(gate.acquirePermission()).isEqualTo(Permission.ONLY_IF_IT_RESPONDS);

        time.advance(INTERVAL.multipliedBy(12).dividedBy(10));
        assertThat(gate.acquirePermission()).isEqualTo(Permission.ONE_CHEAP_QUESTION);
        gate.recordFailure(new IllegalStateException());

        time.advance(INTERVAL.multipliedBy(12).dividedBy(10));
        assertThat(gate.acquirePermission())
                .as("the second pause is twice as long")
                .isEqualTo(Permission.ONLY_IF_IT_RESPONDS);
        time.advance(INTERVAL.multipliedBy(12).dividedBy(10));
        assertThat(gate.acquirePermission()).isEqualTo(Permission.ONE_CHEAP_QUESTION);
    }

    @Test
    void oneAnswerOpensItAgainAndPausesBeginAnew() {
        silence();
        time.advance(INTERVAL.multipliedBy(2));
        assertThat(gate.acquirePermission()).isEqualTo(Permission.ONE_CHEAP_QUESTION);
        gate.recordSuccess();
        assertThat(gate.acquirePermission()).isEqualTo(Permission.EVERYTHING);
        gate.releasePermission();

        silence();
        time.advance(INTERVAL.multipliedBy(12).dividedBy(10));
        assertThat(gate.acquirePermission()).isEqualTo(Permission.ONE_CHEAP_QUESTION);
    }

    @Test
    void theLongestPauseIsAFewIntervals() {
        silence();
        for (int i = 0; i < 20; i++) {
            time.advance(INTERVAL.multipliedBy(7));
            assertThat(gate.acquirePermission()).isEqualTo(Permission.ONE_CHEAP_QUESTION);
            gate.recordFailure(new IllegalStateException());
        }
    }

    private void silence() {
        for (int i = 0; i < PollCircuitBreaker.FAILURES_TO_OPEN; i++) {
            gate.acquirePermission();
            gate.recordFailure(new IllegalStateException());
        }
    }
}
