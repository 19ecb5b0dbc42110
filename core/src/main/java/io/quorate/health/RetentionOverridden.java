// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.internal.bugs.IgnoredDefaults;
import io.quorate.internal.bugs.RetentionReset;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * A dynamic retention is shorter than the one in a broker's file, or a broker's own dynamic retention is shorter than the cluster's dynamic
 * default. A pin that hides a later edit of the file looks the same as a deliberate override.
 *
 * @param brokers the broker ids, grouped by their effective and overridden times
 */
record RetentionOverridden(Map<Times, List<Integer>> brokers) implements SettingFinding {
    private static final String KEY = RetentionReset.RETENTION_KEY;
    private static final ConfigSet NONE = new ConfigSet(Map.of());

    enum Kind {
        CLUSTER_BELOW_FILE,
        BROKER_BELOW_FILE,
        BROKER_BELOW_CLUSTER
    }

    /** In milliseconds, and -1 if unlimited. */
    record Times(long dynamic, long overridden, Kind kind) {
        String update() {
            String set = ".set(\"" + KEY + "\", \"" + overridden + "\")";
            return switch (kind) {
                case CLUSTER_BELOW_FILE -> "ConfigUpdate.of(Configs.cluster())" + set + ".keepBrokerOverrides()";
                case BROKER_BELOW_FILE -> "ConfigUpdate.of(Configs.broker(id))" + set;
                case BROKER_BELOW_CLUSTER -> "ConfigUpdate.of(Configs.broker(id)).remove(\"" + KEY + "\")";
            };
        }
    }

    static Optional<RetentionOverridden> find(ClusterState state) {
        // A broker that ignores the cluster's defaults might not fall back to them. It has a finding of its own.
        Set<Integer> ignoring = IgnoredDefaults.ignoredKeysByBroker(state).keySet();
        Map<Times, List<Integer>> brokers = new LinkedHashMap<>();
        BrokerSettings.byBroker(state).forEach((nodeId, broker) -> {
            ConfigSet file = state.staticLogDefaults().getOrDefault(nodeId, NONE);
            ConfigSet cluster =
                    ignoring.contains(nodeId) ? NONE : state.clusterDefaults().orElse(NONE);
            longestOverridden(broker, BrokerSettings.of(file), BrokerSettings.of(cluster))
                    .ifPresent(times -> brokers.computeIfAbsent(times, _ -> new ArrayList<>())
                            .add(nodeId));
        });
        return brokers.isEmpty() ? Optional.empty() : Optional.of(new RetentionOverridden(brokers));
    }

    /**
     * Finds a longer retention that the broker's effective, dynamic one hides. If it hides both the cluster's dynamic default and the time
     * in the broker's file, returns the longer of the two; on a tie, the cluster's.
     */
    private static Optional<Times> longestOverridden(
            BrokerSettings broker, BrokerSettings file, BrokerSettings cluster) {
        boolean isOwn = broker.valueFrom(ConfigValue.Source.DYNAMIC_BROKER, KEY).isPresent();
        if (isOwn && cluster.isDynamic(KEY) && isShorter(broker, cluster) && !isShorter(cluster, file)) {
            return Optional.of(times(broker, cluster, Kind.BROKER_BELOW_CLUSTER));
        }
        return broker.isDynamic(KEY) && isShorter(broker, file)
                ? Optional.of(times(broker, file, isOwn ? Kind.BROKER_BELOW_FILE : Kind.CLUSTER_BELOW_FILE))
                : Optional.empty();
    }

    private static boolean isShorter(BrokerSettings one, BrokerSettings other) {
        return other.effectiveValue(KEY).isPresent() && RetentionReset.retainsShorterThan(one, other);
    }

    private static Times times(BrokerSettings broker, BrokerSettings overridden, Kind kind) {
        return new Times(
                RetentionReset.configuredMillis(broker, KEY).orElseThrow(),
                RetentionReset.configuredMillis(overridden, KEY).orElseThrow(),
                kind);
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
    public String message() {
        return "A dynamic log.retention.ms overrides a longer retention: "
                + clauses((times, ids) -> RetentionReset.describeRetention(times.dynamic()) + " instead of "
                        + (times.kind() == Kind.BROKER_BELOW_CLUSTER ? "the cluster's " : "the file's ")
                        + RetentionReset.describeRetention(times.overridden()) + " on " + ids)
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
        long clusterUpdates = brokers.keySet().stream()
                .filter(times -> times.kind() == Kind.CLUSTER_BELOW_FILE)
                .count();
        return "No action needed if that is intended. Otherwise apply the longer time with quorate.configs(): "
                + clauses((times, ids) -> times.update() + " for " + ids)
                + (clusterUpdates > 1 ? ". Of several times for the cluster, set only the longest" : "")
                + ". Do not delete the value with another tool, which may reset the retention to seven days ("
                + RetentionReset.BUG + ").";
    }
}
