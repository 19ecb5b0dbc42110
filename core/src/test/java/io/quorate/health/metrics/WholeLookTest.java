// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.metrics;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.health.group.GroupStatus;
import io.quorate.health.monitor.HealthSnapshot;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Registries read meter by meter, and a monitor looks whenever it wants. */
@Timeout(value = 1, unit = TimeUnit.MINUTES)
@Tag("sweep")
class WholeLookTest {
    private final HealthSnapshot well =
            Faults.none().groups(Faults.group("billing", GroupStatus.OK, 1)).snapshot();
    private final HealthSnapshot broken = Faults.none()
            .dead(3)
            .groups(Faults.group("nightly", GroupStatus.STALLED, 7))
            .snapshot();

    @Test
    void scrapesOfPrometheusSeeOneLookWhateverComesAndGoesMeanwhile() throws Exception {
        Scrapes metrics = new Scrapes();
        Set<String> looks = new TreeSet<>();
        for (HealthSnapshot look : List.of(well, broken)) {
            metrics.see(look);
            looks.add(gauges(metrics.scrape()));
        }
        AtomicBoolean done = new AtomicBoolean();
        Thread monitor = new Thread(() -> {
            for (int look = 0; !done.get(); look++) {
                metrics.see(look % 2 == 0 ? well : broken);
            }
        });
        monitor.start();
        Set<String> seen = new TreeSet<>();
        try {
            for (int scrape = 0; scrape < 2000; scrape++) {
                seen.add(gauges(metrics.scrape()));
            }
        } finally {
            done.set(true);
            monitor.join();
        }

        assertThat(seen).isEqualTo(looks);
    }

    @Test
    void aLookThatComesInTheMiddleOfAScrapeWaitsForItsEnd() throws Exception {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        Scrapes metrics = new Scrapes();
        metrics.bindTo(registry);
        metrics.see(well);
        List<Gauge> gauges = List.copyOf(registry.getMeters().stream()
                .filter(Gauge.class::isInstance)
                .map(Gauge.class::cast)
                .toList());
        List<Double> before = gauges.stream().map(Gauge::value).toList();

        gauges.getFirst().value();
        Thread monitor = new Thread(() -> metrics.see(broken));
        monitor.start();
        while (monitor.getState() != Thread.State.TIMED_WAITING && monitor.isAlive()) {
            Thread.onSpinWait();
        }
        List<Double> rest = gauges.stream().skip(1).map(Gauge::value).toList();
        monitor.join();

        assertThat(rest).isEqualTo(before.subList(1, before.size()));
        assertThat(registry.get("kafka.cluster.brokers").gauge().value()).isEqualTo(2);
    }

    @Test
    void whoReadsOneMeterAloneHoldsNobodyUpForLong() throws Exception {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        Scrapes metrics = new Scrapes();
        metrics.bindTo(registry);
        Thread reader =
                new Thread(() -> registry.get("kafka.cluster.brokers").gauge().value());
        reader.start();
        reader.join();

        metrics.see(well);

        assertThat(registry.get("kafka.cluster.brokers").gauge().value()).isEqualTo(3);
    }

    /** Counters go on from look to look. */
    private static String gauges(String scrape) {
        return scrape.lines()
                .filter(line -> !line.startsWith("#") && !line.contains("_total{"))
                .sorted()
                .collect(joining("\n"));
    }
}
