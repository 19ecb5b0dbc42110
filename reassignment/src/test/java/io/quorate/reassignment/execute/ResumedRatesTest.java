// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.internal.throttle.ThrottleGateway;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.States;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.reassignment.throttle.TimeWindow;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A run with a throttle of 10 MB/s is detached an hour before its window, and another process continues it. */
@Tag("sweep")
class ResumedRatesTest {
    private static final Instant OPENS = States.NOW.plusSeconds(3600);

    private final ControllerModel cluster =
            new ControllerModel(Rules.FROM_4_3, 1, 2, 3).topic("orders", 1, List.of(List.of(1, 2)));
    private final ReassignmentPlan plan = Plans.observed(cluster, ReassignmentGoal.moveTopics(Set.of("orders"), 1, 3));
    private final Rig first = new Rig().with(builder -> builder.window(from(OPENS)));
    private final Rig next = new Rig(first.journal);
    private final List<String> rates = new ArrayList<>();

    @BeforeEach
    void watchTheNextProcess() {
        next.throttle = Optional.empty();
        next.atFirstFlight(() -> rates.add(cluster.throttles
                .set()
                .getOrDefault(new ConfigResource(ConfigResource.Type.BROKER, "3"), Map.of())
                .getOrDefault(ThrottleGateway.FOLLOWER_RATE, "none")));
    }

    @Test
    void keepsBoth() {
        detach(() -> {});
        next.resume(cluster).orElseThrow().requireSuccess();

        assertThat(next.time.now()).isAfter(OPENS);
        assertThat(rates).containsExactly("10000000");
    }

    @Test
    void keepsAThrottleThatWasChangedDuringTheRunAlsoBelowTheDefaultMinimum() {
        first.with(builder -> builder.window(from(OPENS)).lowestThrottle(DataRate.ofBytesPerSecond(100)));
        detach(() -> first.handle().throttle(DataRate.ofBytesPerSecond(500)));
        next.resume(cluster).orElseThrow().requireSuccess();

        assertThat(rates).containsExactly("500");
    }

    @Test
    void takesTheResumersThrottleAndKeepsTheWindow() {
        detach(() -> {});
        next.throttle = Optional.of(DataRate.ofMegabytesPerSecond(20));
        next.resume(cluster).orElseThrow().requireSuccess();

        assertThat(next.time.now()).isAfter(OPENS);
        assertThat(rates).containsExactly("20000000");
    }

    @Test
    void takesTheResumersWindowAndKeepsTheThrottle() {
        detach(() -> {});
        next.with(builder -> builder.window(from(States.NOW)));
        assertThat(next.resume(cluster).orElseThrow().facts()).isEmpty();

        assertThat(next.time.now()).isBefore(OPENS);
        assertThat(rates).containsExactly("10000000");
    }

    @Test
    void startingTheSamePlanUsesOnlyTheCallersSettingsAndSaysSo() {
        detach(() -> {});
        assertThat(next.run(cluster, plan).describe())
                .contains("without its throttle of", "its time window", "call resume()");

        assertThat(next.time.now()).isBefore(OPENS);
        assertThat(rates).containsExactly("none");
    }

    private void detach(Runnable before) {
        first.on(event -> {
            if (event instanceof ReassignmentEvent.Holding) {
                before.run();
                first.detach();
            }
        });
        assertThat(first.run(cluster, plan).outcome()).isEqualTo(Outcome.DETACHED);
    }

    private static TimeWindow from(Instant start) {
        ZoneId zone = ZoneId.of("Asia/Kolkata");
        LocalTime time = LocalTime.ofInstant(start, zone);
        return TimeWindow.daily(time, time.plusHours(1), zone);
    }
}
