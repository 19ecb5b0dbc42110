// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.health.monitor.Gate.Permission;
import io.quorate.time.ManualTime;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class GateTest {
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private final ManualTime time = ManualTime.startingAt(Instant.EPOCH);
    private final Gate gate = new Gate(INTERVAL, time);

    @Test
    void aClusterThatGivesNoAnswerIsAskedSeldomAndThenWithOneCheapQuestion() {
        for (int i = 0; i < Gate.PATIENCE; i++) {
            assertThat(gate.ask()).isEqualTo(Permission.EVERYTHING);
            gate.silent(new IllegalStateException());
        }
        assertThat(gate.ask()).isEqualTo(Permission.ONLY_IF_IT_RESPONDS);

        time.advance(INTERVAL.multipliedBy(12).dividedBy(10));
        assertThat(gate.ask()).isEqualTo(Permission.ONE_CHEAP_QUESTION);
        gate.silent(new IllegalStateException());

        time.advance(INTERVAL.multipliedBy(12).dividedBy(10));
        assertThat(gate.ask()).as("the second pause is twice as long").isEqualTo(Permission.ONLY_IF_IT_RESPONDS);
        time.advance(INTERVAL.multipliedBy(12).dividedBy(10));
        assertThat(gate.ask()).isEqualTo(Permission.ONE_CHEAP_QUESTION);
    }

    @Test
    void oneAnswerOpensItAgainAndPausesBeginAnew() {
        silence();
        time.advance(INTERVAL.multipliedBy(2));
        assertThat(gate.ask()).isEqualTo(Permission.ONE_CHEAP_QUESTION);
        gate.answered();
        assertThat(gate.ask()).isEqualTo(Permission.EVERYTHING);
        gate.givenUp();

        silence();
        time.advance(INTERVAL.multipliedBy(12).dividedBy(10));
        assertThat(gate.ask()).isEqualTo(Permission.ONE_CHEAP_QUESTION);
    }

    @Test
    void theLongestPauseIsAFewIntervals() {
        silence();
        for (int i = 0; i < 20; i++) {
            time.advance(INTERVAL.multipliedBy(7));
            assertThat(gate.ask()).isEqualTo(Permission.ONE_CHEAP_QUESTION);
            gate.silent(new IllegalStateException());
        }
    }

    private void silence() {
        for (int i = 0; i < Gate.PATIENCE; i++) {
            gate.ask();
            gate.silent(new IllegalStateException());
        }
    }
}
