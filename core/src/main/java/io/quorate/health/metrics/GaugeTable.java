// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.metrics;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps the cluster's gauges in one registry equal to the latest {@link Samples}: registers new series, updates the values, and removes
 * series that are gone.
 *
 * <p>Changed only within {@link ScrapeConsistentGauges#change}; read by any thread.
 */
final class GaugeTable {
    private final ScrapeConsistentGauges gauges;
    private final Tags common;
    private final Map<Family, Map<List<String>, Cell>> cells = new EnumMap<>(Family.class);

    GaugeTable(ScrapeConsistentGauges gauges, Tags common) {
        this.gauges = gauges;
        this.common = common;
    }

    void publish(Samples samples) {
        for (Family family : Family.values()) {
            publish(family, samples.of(family));
        }
    }

    void clear() {
        publish(new Samples());
    }

    private void publish(Family family, Map<List<String>, Double> values) {
        Map<List<String>, Cell> known = cells.computeIfAbsent(family, _ -> new HashMap<>());
        known.entrySet().removeIf(entry -> {
            boolean gone = !values.containsKey(entry.getKey());
            if (gone) {
                gauges.remove(entry.getValue().id);
            }
            return gone;
        });
        values.forEach((tagValues, value) -> {
            Cell cell = known.get(tagValues);
            if (cell == null) {
                known.put(tagValues, new Cell(family, tagValues, value));
            } else {
                cell.value = value;
            }
        });
    }

    private Tags tags(Family family, List<String> tagValues) {
        List<String> keys = family.tagKeys();
        Tags tags = common;
        for (int i = 0; i < keys.size(); i++) {
            tags = tags.and(Tag.of(keys.get(i), tagValues.get(i)));
        }
        return tags;
    }

    /** The value of one series. Its gauge reports NaN while the last snapshot is too old. */
    private final class Cell {
        private final Meter.Id id;
        private volatile double value;

        private Cell(Family family, List<String> tagValues, double value) {
            this.value = value;
            this.id = gauges.register(
                    family.meter(),
                    family.help(),
                    tags(family, tagValues),
                    blind -> blind ? Samples.UNKNOWN : this.value);
        }
    }
}
