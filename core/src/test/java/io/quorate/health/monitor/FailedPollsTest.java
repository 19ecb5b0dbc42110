// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.health.HealthPolicy;
import io.quorate.time.Time;
import io.quorate.time.internal.ManualTime;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FailedPollsTest {
    private final FakeSource source = new FakeSource(Time.system());
    private final Listeners listeners = new Listeners();
    private final BlockingQueue<HealthSnapshot> seen = new ArrayBlockingQueue<>(1);
    private final HealthMonitor monitor = monitor(Time.system());

    @AfterEach
    void closeMonitor() {
        monitor.close();
    }

    @Test
    void whatTheProbeAndTheGroupsEndInIsToldAndTheRestOfTheLookIsThere() {
        source.beforeGroups = () -> {
            throw new StackOverflowError("too deep");
        };
        source.beforeProbe = () -> {
            throw new NoClassDefFoundError("com/example/Serializer");
        };
        try (HealthMonitor still = monitor(ManualTime.startingAt(Instant.EPOCH))) {
            still.pollOnce();

            HealthSnapshot snapshot = still.latest().orElseThrow();
            assertThat(snapshot.state()).isPresent();
            assertThat(snapshot.groups().gaps()).singleElement().asString().contains("StackOverflowError: too deep");
            assertThat(snapshot.probe().orElseThrow().describe())
                    .contains("Could not run the probe", "NoClassDefFoundError: com/example/Serializer");
        }
    }

    @Test
    void theThreadOutlivesWhatNobodyDeclaredAndSaysTheCauseUntilALookSucceeds() throws Exception {
        BlockingQueue<Thread> failing = new ArrayBlockingQueue<>(1);
        source.beforeProbe = () -> {
            var _ = failing.offer(Thread.currentThread());
            FailedPollsTest.<RuntimeException>undeclared(new IOException("disk on fire"));
        };
        listeners.add(new HealthListener() {
            @Override
            public void onEvent(HealthEvent event) {}

            @Override
            public void onSnapshot(HealthSnapshot snapshot) {
                var _ = seen.offer(snapshot);
                FailedPollsTest.<RuntimeException>undeclared(new IOException("a listener in another language"));
            }
        });

        monitor.startThread();
        assertThat(failing.poll(30, TimeUnit.SECONDS)).isNotNull();
        // The second begins when the first is over.
        assertThat(failing.poll(30, TimeUnit.SECONDS)).isNotNull();
        assertThat(monitor.readiness().reason()).contains("a poll failed with java.io.IOException: disk on fire");

        source.beforeProbe = () -> {};
        assertThat(seen.poll(30, TimeUnit.SECONDS)).isNotNull();
        assertThat(seen.poll(30, TimeUnit.SECONDS)).isNotNull();
        assertThat(monitor.liveness().ok()).isTrue();
    }

    private HealthMonitor monitor(Time time) {
        Duration often = Duration.ofMillis(20);
        Duration minute = Duration.ofMinutes(1);
        MonitorSettings settings =
                new MonitorSettings(often, minute, minute, minute, HealthPolicy.defaults(), true, 1, time);
        return new HealthMonitor(source, settings, listeners, health -> true);
    }

    @SuppressWarnings("unchecked")
    private static <E extends Exception> void undeclared(Exception e) throws E {
        throw (E) e;
    }
}
