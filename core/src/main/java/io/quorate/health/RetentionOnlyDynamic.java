// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.ClusterState;
import io.quorate.internal.bugs.SlowStart;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * KRaft brokers keep more records by their dynamic configs than by their files, which a {@linkplain SlowStart slow start} falls back to.
 *
 * @param brokers the broker ids, grouped by what they would keep less
 */
record RetentionOnlyDynamic(Map<String, List<Integer>> brokers) implements SettingFinding {
    static Optional<RetentionOnlyDynamic> find(ClusterState state) {
        Map<String, List<Integer>> brokers = new LinkedHashMap<>();
        BrokerSettings.byBroker(state)
                .forEach((nodeId, broker) -> Optional.ofNullable(
                                state.staticLogDefaults().get(nodeId))
                        .flatMap(file -> SlowStart.describeLoss(broker, BrokerSettings.of(file)))
                        .ifPresent(loss -> brokers.computeIfAbsent(loss, _ -> new ArrayList<>())
                                .add(nodeId)));
        return brokers.isEmpty() ? Optional.empty() : Optional.of(new RetentionOnlyDynamic(brokers));
    }

    @Override
    public String id() {
        return "retention-only-dynamic";
    }

    @Override
    public HealthSeverity severity() {
        return HealthSeverity.INFO;
    }

    @Override
    public String message() {
        return "A broker keeps fewer records without its dynamic configs: "
                + Text.clauses(
                        brokers.entrySet().stream()
                                .map(group -> "on " + Text.named("broker", group.getValue()) + ", " + group.getKey())
                                .toList(),
                        5)
                + ".";
    }

    @Override
    public String producerImpact() {
        return "Unaffected.";
    }

    @Override
    public String consumerImpact() {
        return "Topics that inherit the value may lose records when the broker starts.";
    }

    @Override
    public String remedy() {
        return "Put the dynamic value into the broker's file before its next start, because " + SlowStart.CAUSE + ".";
    }
}
