// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.health;

import io.quorate.health.ClusterHealth;
import io.quorate.health.HealthStatus;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.health.monitor.HealthSnapshot;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.time.Time;
import java.io.PrintStream;
import java.time.Duration;
import java.util.function.Predicate;

/** Runs {@code health --fault}: kills a broker of the embedded cluster, restarts it, and checks that the monitor reports each state. */
final class FaultStory {
    private static final int VICTIM = 3;
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final PrintStream out;
    private final Time time;
    private final HealthMonitor monitor;

    FaultStory(PrintStream out, Time time, HealthMonitor monitor) {
        this.out = out;
        this.time = time;
        this.monitor = monitor;
    }

    /** Returns whether the monitor reported every expected state in time. */
    boolean run(TestCluster cluster, Duration pause) throws InterruptedException {
        boolean good = await("The cluster is healthy", health -> health.status() == HealthStatus.HEALTHY);
        time.sleep(pause);
        out.println("\n== Broker " + VICTIM + " is killed");
        cluster.kill(VICTIM);
        good &= await(
                "The quorum is reported as degraded",
                health -> health.findingIds().contains("quorum-degraded"));
        good &= await(
                "The broker is reported as missing",
                health -> health.findingIds().contains("brokers-missing"));
        monitor.latest()
                .ifPresent(snapshot ->
                        out.println(snapshot.health().describe().indent(2).stripTrailing()));
        time.sleep(pause);
        out.println("\n== Broker " + VICTIM + " is restarted");
        cluster.start(VICTIM);
        good &= await("The cluster is healthy again", health -> health.status() == HealthStatus.HEALTHY);
        time.sleep(pause);
        return good;
    }

    private boolean await(String what, Predicate<ClusterHealth> condition) throws InterruptedException {
        long begin = time.nanos();
        // Only a snapshot that is taken after this call counts.
        long first = monitor.latest().map(HealthSnapshot::number).orElse(0L);
        while (time.nanos() - begin < PATIENCE.toNanos()) {
            boolean seen = monitor.latest()
                    .filter(snapshot -> snapshot.number() > first)
                    .map(HealthSnapshot::health)
                    .filter(condition)
                    .isPresent();
            if (seen) {
                out.printf("[x] %s, after %d ms%n", what, (time.nanos() - begin) / 1_000_000);
                return true;
            }
            time.sleep(POLL_INTERVAL);
        }
        out.printf(
                "[ ] %s: not observed within %d s. Last: %s%n",
                what,
                PATIENCE.toSeconds(),
                monitor.latest().map(HealthSnapshot::toString).orElse("nothing"));
        return false;
    }
}
