// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Notifies {@link ScrapeConsistentGauges} when Prometheus begins to scrape a registry, by registering a {@link Collector} that returns no metrics.
 * {@code PrometheusRegistry.scrape} of client 1.x calls each {@code Collector} before it lists the {@code MultiCollector}s, and
 * Micrometer's meters are {@code MultiCollector}s.
 */
final class PrometheusScrapes {
    private final Set<PrometheusRegistry> registries;
    private final Collector scrapeDetector;

    private PrometheusScrapes(Set<PrometheusRegistry> registries, Collector scrapeDetector) {
        this.registries = registries;
        this.scrapeDetector = scrapeDetector;
    }

    /**
     * Runs the callback at the start of each scrape. Does nothing unless the registry is or contains a Prometheus registry.
     *
     * @return an action that removes the callback
     */
    static Runnable onScrapeStart(MeterRegistry registry, Runnable callback) {
        try {
            Class.forName(
                    "io.micrometer.prometheusmetrics.PrometheusMeterRegistry",
                    false,
                    PrometheusScrapes.class.getClassLoader());
        } catch (ClassNotFoundException _) {
            return () -> {};
        }
        PrometheusScrapes scrapes = new PrometheusScrapes(
                prometheusRegistriesIn(registry)
                        .map(PrometheusMeterRegistry::getPrometheusRegistry)
                        .collect(Collectors.toSet()),
                () -> {
                    callback.run();
                    return null;
                });
        scrapes.registries.forEach(each -> each.register(scrapes.scrapeDetector));
        return scrapes::unregister;
    }

    private void unregister() {
        registries.forEach(each -> each.unregister(scrapeDetector));
    }

    private static Stream<PrometheusMeterRegistry> prometheusRegistriesIn(MeterRegistry registry) {
        if (registry instanceof CompositeMeterRegistry composite) {
            return composite.getRegistries().stream().flatMap(PrometheusScrapes::prometheusRegistriesIn);
        }
        return registry instanceof PrometheusMeterRegistry prometheus ? Stream.of(prometheus) : Stream.empty();
    }
}
