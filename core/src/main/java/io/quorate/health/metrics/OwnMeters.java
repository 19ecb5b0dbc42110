// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.quorate.health.HealthStatus;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The meters about the monitoring itself, which have values even if the cluster is unreachable: the health status, the age of the last
 * snapshot, and the count of polls by outcome.
 */
final class OwnMeters {
    static final String STATUS = "kafka.health.status";
    static final String AGE = "kafka.health.snapshot.age.seconds";
    static final String COLLECTIONS = "kafka.health.collections";

    /** How a poll ended: with everything read, with gaps, without a response, or without querying the cluster. */
    enum Outcome {
        COMPLETE,
        PARTIAL,
        UNANSWERED,
        NOT_ASKED
    }

    private final MeterRegistry registry;
    private final ScrapeConsistentGauges gauges;
    private final List<Meter.Id> shown = new ArrayList<>();
    private final Map<Outcome, Counter> collections = new EnumMap<>(Outcome.class);

    OwnMeters(MeterRegistry registry, ScrapeConsistentGauges gauges, Tags common, SnapshotFreshness freshness) {
        this.registry = registry;
        this.gauges = gauges;
        for (HealthStatus each : HealthStatus.values()) {
            shown.add(gauges.register(
                    STATUS,
                    "1 for the current health status; unknown if the last snapshot is too old",
                    common.and("status", name(each)),
                    blind -> (blind ? HealthStatus.UNKNOWN : freshness.status()) == each ? 1 : 0));
        }
        shown.add(gauges.register(
                AGE, "Time since the last snapshot was taken", common, blind -> freshness.ageSeconds()));
        for (Outcome outcome : Outcome.values()) {
            Counter counter = Counter.builder(COLLECTIONS)
                    .description("Polls of the cluster by outcome")
                    .tags(common.and("outcome", name(outcome)))
                    .register(registry);
            collections.put(outcome, counter);
        }
    }

    void count(Outcome outcome) {
        Counter counter = collections.get(outcome);
        if (counter != null) {
            counter.increment();
        }
    }

    void clear() {
        shown.forEach(gauges::remove);
        collections.values().forEach(registry::remove);
    }

    private static String name(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
