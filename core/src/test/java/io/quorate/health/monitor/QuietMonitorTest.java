// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.health.ClusterHealth;
import io.quorate.health.HealthPolicy;
import io.quorate.health.HealthStatus;
import io.quorate.time.internal.ManualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** False alarms, each beside the real fault that must still be reported. */
class QuietMonitorTest {
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final List<Integer> ALL = List.of(1, 2, 3);

    private final ManualTime time = ManualTime.startingAt(Instant.EPOCH);
    private final FakeSource source = new FakeSource(time);
    private final List<HealthEvent> events = new ArrayList<>();
    private final MonitorCycle cycle = new MonitorCycle(
            source,
            new MonitorSettings(
                    INTERVAL,
                    INTERVAL,
                    Duration.ofHours(1),
                    Duration.ofMinutes(1),
                    HealthPolicy.defaults(),
                    true,
                    1,
                    time));

    @Test
    void aThrottleThatEndsWithItsMoveIsNotReported() {
        finishThrottledMove();
        source.throttled = false;

        assertThat(poll(1).findingIds()).doesNotContain("throttles-left-behind");
    }

    @Test
    void aThrottleThatIsRemovedAPollLaterIsNoLongerReported() {
        finishThrottledMove();
        assertThat(poll(1).status()).isEqualTo(HealthStatus.DEGRADED);
        source.throttled = false;

        assertThat(poll(1).status()).isEqualTo(HealthStatus.HEALTHY);
    }

    @Test
    void aThrottleThatStaysIsReportedAndSeldomRead() {
        finishThrottledMove();
        source.calls.clear();

        assertThat(poll(100).findingIds()).contains("throttles-left-behind");
        assertThat(source.calls).filteredOn(call -> call.contains("CONFIGS")).hasSizeLessThan(10);
    }

    @Test
    void onlyAReplicaThatIsStillAssignedShrinksTheIsr() {
        place(List.of(1, 2), List.of(1, 2));
        place(List.of(1, 3), List.of(1, 3));
        assertThat(events).noneMatch(HealthEvent.IsrShrank.class::isInstance);

        place(List.of(1, 3), List.of(1));
        assertThat(events).filteredOn(HealthEvent.IsrShrank.class::isInstance).hasSize(1);
    }

    @Test
    void aRejectedLoginIsRetriedSeldomUntilItWorks() {
        source.rejects = true;
        assertThat(poll(40).status()).isEqualTo(HealthStatus.CRITICAL);
        assertThat(cycle.counters(0).newClients()).isBetween(4L, 10L);

        source.rejects = false;
        assertThat(poll(7).status()).isEqualTo(HealthStatus.HEALTHY);
    }

    @Test
    void theFirstPollAfterAnOutageReadsTheClusterEvenIfLoginsFailedBefore() {
        source.rejects = true;
        poll(20);
        source.rejects = false;
        source.silent = true;
        poll(1);
        source.silent = false;

        assertThat(poll(1).status()).isEqualTo(HealthStatus.HEALTHY);
    }

    @Test
    void groupsThatAreAllDeniedAreSeldomReadUntilTheyArePermitted() {
        source.groups = Observed.unavailable(new Gap("groups", Gap.Category.DENIED, "Missing ACL"));
        poll(100);
        assertThat(source.calls).filteredOn("groups"::equals).hasSizeLessThan(10);
        assertThat(cycle.poll().snapshot().groups().gaps()).isEqualTo(source.groups.gaps());

        source.groups = Observed.present(Map.of());
        poll(100);
        source.calls.clear();
        poll(5);
        assertThat(source.calls).filteredOn("groups"::equals).hasSize(5);
    }

    private void finishThrottledMove() {
        source.throttled = true;
        source.moves = List.of(new OngoingReassignment(new TopicPartition("orders", 0), ALL, List.of(3), List.of()));
        place(ALL, ALL);
        source.moves = List.of();
    }

    private void place(List<Integer> replicas, List<Integer> isr) {
        source.topics = List.of(Clusters.topic("orders", Clusters.partition(0, replicas, isr)));
        poll(2);
    }

    @CanIgnoreReturnValue
    private ClusterHealth poll(int count) {
        MonitorCycle.PollResult look = cycle.poll();
        events.addAll(look.events());
        time.advance(INTERVAL);
        return count == 1 ? look.snapshot().health() : poll(count - 1);
    }
}
