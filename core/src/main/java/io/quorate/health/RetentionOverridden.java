// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.internal.BrokerSettings;
import io.quorate.internal.RetentionReset;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * A dynamic retention is shorter than the one in a broker's file. A pin that hides an edit looks the same as a deliberate override.
 *
 * @param brokers their ids, by what they have
 */
record RetentionOverridden(Map<Times, List<Integer>> brokers) implements SettingFinding {
    /** In milliseconds, and -1 if unlimited. */
    record Times(long dynamic, long file, boolean perBroker) {}

    static Optional<RetentionOverridden> find(ClusterState state) {
        String key = RetentionReset.RETENTION;
        Map<Times, List<Integer>> brokers = new LinkedHashMap<>();
        BrokerSettings.byBroker(state).forEach((nodeId, broker) -> {
            BrokerSettings file =
                    BrokerSettings.of(state.staticLogDefaults().getOrDefault(nodeId, new ConfigSet(Map.of())));
            if (broker.isDynamic(key) && file.effective(key).isPresent() && RetentionReset.keepsLess(broker, file)) {
                Times times = new Times(
                        RetentionReset.millis(broker, key).orElseThrow(),
                        RetentionReset.millis(file, key).orElseThrow(),
                        broker.at(ConfigValue.Source.DYNAMIC_BROKER, key).isPresent());
                brokers.computeIfAbsent(times, any -> new ArrayList<>()).add(nodeId);
            }
        });
        return brokers.isEmpty() ? Optional.empty() : Optional.of(new RetentionOverridden(brokers));
    }

    private String clauses(BiFunction<Times, String, String> text) {
        return Text.clauses(
                brokers.entrySet().stream()
                        .map(group -> text.apply(group.getKey(), Text.named("broker", group.getValue())))
                        .toList(),
                5);
    }

    @Override
    public String id() {
        return "retention-overridden";
    }

    @Override
    public HealthSeverity severity() {
        return HealthSeverity.INFO;
    }

    @Override
    public String what() {
        return "A dynamic log.retention.ms is shorter than the retention in the broker's file: "
                + clauses((times, ids) -> RetentionReset.describe(times.dynamic()) + " instead of "
                        + RetentionReset.describe(times.file()) + " on " + ids)
                + ".";
    }

    @Override
    public String producerImpact() {
        return "Unaffected.";
    }

    @Override
    public String consumerImpact() {
        return "Topics without their own retention.ms lose their records after the shorter time.";
    }

    @Override
    public String remedy() {
        return "No action needed if that is intended. Otherwise set the file's time with quorate.configs(): "
                + clauses((times, ids) -> "ConfigUpdate.of(Configs." + (times.perBroker() ? "broker(id)" : "cluster()")
                        + ").set(\"log.retention.ms\", \"" + times.file() + "\")"
                        + (times.perBroker() ? "" : ".keepBrokerOverrides()") + " for " + ids)
                + (brokers.size() > 1 ? ". Of several times for the cluster, set only the longest" : "")
                + ". Do not delete the value with another tool, which may reset the retention to seven days ("
                + RetentionReset.BUG + ").";
    }
}
