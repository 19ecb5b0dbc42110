// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.quorate.health.monitor.HealthEvent;
import io.quorate.health.monitor.HealthSnapshot;
import java.util.List;

/**
 * All meters of a {@link ClusterMetrics} in one registry. They are updated with one snapshot and its events at a time, between scrapes.
 * Used by one thread at a time.
 */
final class RegistryMeters {
    private final MeterRegistry registry;
    private final SnapshotFreshness freshness;
    private final ScrapeConsistentGauges gauges;
    private final GaugeTable table;
    private final IsrCounters isr;
    private final OwnMeters own;

    /**
     * Registers the meters.
     *
     * @param freshness this registry's own copy, which is updated together with its meters
     * @param last the values to report until the next snapshot
     */
    RegistryMeters(MeterRegistry registry, Tags common, Limits limits, SnapshotFreshness freshness, Samples last) {
        this.registry = registry;
        this.freshness = freshness;
        this.gauges = new ScrapeConsistentGauges(registry, freshness.time(), freshness::isBlind);
        this.table = new GaugeTable(gauges, common);
        this.isr = new IsrCounters(registry, common, limits.partitions());
        this.own = new OwnMeters(registry, gauges, common, freshness);
        gauges.change(() -> table.publish(last));
    }

    @SuppressWarnings("ReferenceEquality") // meters belong to one instance of a registry
    boolean isOf(MeterRegistry other) {
        return registry == other;
    }

    void publish(HealthSnapshot snapshot, Samples samples, List<HealthEvent> events) {
        gauges.change(() -> {
            freshness.update(snapshot);
            table.publish(samples);
            own.count(outcome(snapshot));
            events.forEach(this::count);
            snapshot.state()
                    .flatMap(state -> state.topics().value())
                    .ifPresent(topics -> isr.retainTopics(topics.keySet()));
        });
    }

    private void count(HealthEvent event) {
        if (event instanceof HealthEvent.IsrShrank shrank) {
            isr.count(IsrCounters.SHRANK, shrank.partition());
        } else if (event instanceof HealthEvent.IsrExpanded expanded) {
            isr.count(IsrCounters.EXPANDED, expanded.partition());
        }
    }

    void clear() {
        gauges.change(() -> {
            table.clear();
            isr.clear();
            own.clear();
        });
        gauges.close();
    }

    private static OwnMeters.Outcome outcome(HealthSnapshot snapshot) {
        if (snapshot.state().isEmpty()) {
            return snapshot.collectedIn().isZero() ? OwnMeters.Outcome.NOT_ASKED : OwnMeters.Outcome.UNANSWERED;
        }
        boolean partial = snapshot.health().findingIds().stream()
                .anyMatch(id -> id.equals("not-observed") || id.equals("quorum-unreadable"));
        return partial ? OwnMeters.Outcome.PARTIAL : OwnMeters.Outcome.COMPLETE;
    }
}
