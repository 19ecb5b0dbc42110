// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Clusters;
import io.quorate.health.HealthPolicy;
import io.quorate.health.TopicReadiness.Status;
import io.quorate.internal.poll.Poller;
import io.quorate.observe.Live;
import io.quorate.time.Time;
import io.quorate.time.internal.ManualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A read of groups ends only when the test lets it. */
class SlowGroupsTest {
    private static final Duration INTERVAL = Duration.ofMillis(100);

    private final ManualTime time = ManualTime.startingAt(Instant.EPOCH);
    private final FakeSource source = new FakeSource(time);
    private final Semaphore reads = new Semaphore(0);
    private final CountDownLatch interrupted = new CountDownLatch(1);
    private final HealthMonitor monitor;

    SlowGroupsTest() {
        source.topics = List.of(Clusters.topic("orders", Clusters.partition(0, List.of(1, 2), List.of(1, 2))));
        source.ownTopics = Optional.of(Set.of("orders"));
        Duration hour = Duration.ofHours(1);
        var settings = new MonitorSettings(
                INTERVAL, Duration.ofSeconds(10), hour, hour, HealthPolicy.defaults(), true, 1, time);
        monitor = new HealthMonitor(source, settings, new Listeners(), health -> true);
    }

    @AfterEach
    void close() {
        reads.release(1000);
        monitor.close();
    }

    @Test
    void theFirstSnapshotHasTheGroupsAndIsFresh() {
        source.beforeGroups = () -> time.advance(Duration.ofSeconds(5));

        assertThat(poll().groups().isComplete()).isTrue();
        assertThat(status()).isEqualTo(Status.UP);
        assertThat(source.calls).filteredOn(call -> call.contains("TOPICS")).hasSize(2);
    }

    @Test
    void withoutOwnTopicsTheFirstSnapshotWaitsLongerThanACallTimeout() {
        source.ownTopics = Optional.empty();
        source.beforeGroups = () -> Poller.pause(Time.system(), Duration.ofMillis(600), "a slow read");
        Duration hour = Duration.ofHours(1);
        var settings = new MonitorSettings(
                INTERVAL, Duration.ofMillis(500), hour, hour, HealthPolicy.defaults(), true, 1, time);
        try (HealthMonitor whole = new HealthMonitor(source, settings, new Listeners(), health -> true)) {
            whole.pollOnce();

            assertThat(whole.latest().orElseThrow().groups().isComplete()).isTrue();
        }
    }

    @Test
    void pollsGoOnWithThePreviousGroupsUntilTheReadEnds() {
        Optional<Instant> first = startSlowRead();
        for (int polls = 0; polls < 20; polls++) {
            assertThat(poll().groupsReadAt()).isPresent().isEqualTo(first);
            assertThat(status()).isEqualTo(Status.UP);
        }
        assertThat(source.calls).filteredOn("groups"::equals).hasSize(2);

        reads.release();
        assertThat(Live.until(() -> poll().groupsReadAt(), at -> !at.equals(first)))
                .contains(first.orElseThrow().plus(INTERVAL));
    }

    @Test
    void aReadThatHangsLeavesNoOldGroupsStanding() {
        assertThat(startSlowRead()).isPresent();
        time.advance(Duration.ofMinutes(3));

        assertThat(poll().groups().value()).isEmpty();
        assertThat(status()).isEqualTo(Status.UP);
    }

    @Test
    void aClusterThatDiesDuringTheReadIsDownAtTheNextPoll() throws InterruptedException {
        assertThat(startSlowRead()).isPresent();
        source.silent = true;

        assertThat(poll().state()).isEmpty();
        assertThat(status()).isEqualTo(Status.DOWN);
        assertThat(interrupted.await(30, TimeUnit.SECONDS)).isTrue();

        source.silent = false;
        assertThat(poll().groups().value())
                .as("the groups from before the outage")
                .isEmpty();
        assertThat(status()).isEqualTo(Status.UP);
    }

    /** Returns the time of the quick read that precedes it. */
    private Optional<Instant> startSlowRead() {
        monitor.pollOnce();
        source.beforeGroups = () -> {
            try {
                reads.acquire();
            } catch (InterruptedException _) {
                interrupted.countDown();
            }
        };
        HealthSnapshot snapshot = poll();
        Live.until(reads::hasQueuedThreads, waiting -> waiting);
        return snapshot.groupsReadAt();
    }

    private HealthSnapshot poll() {
        time.advance(INTERVAL);
        monitor.pollOnce();
        return monitor.latest().orElseThrow();
    }

    private Status status() {
        return monitor.topicReadiness().orElseThrow().status();
    }
}
