// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.ClusterState;
import io.quorate.internal.bugs.RetentionReset;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Brokers have different default retention times. The map has their ids by the time in milliseconds, which is -1 if unlimited. */
record RetentionDiffers(Map<Long, List<Integer>> brokers) implements SettingFinding {
    static Optional<RetentionDiffers> find(ClusterState state) {
        Map<Long, List<Integer>> brokers = new TreeMap<>();
        BrokerSettings.byBroker(state)
                .forEach((nodeId, broker) -> RetentionReset.configuredMillis(broker, RetentionReset.RETENTION_KEY)
                        .ifPresent(time -> brokers.computeIfAbsent(time, _ -> new ArrayList<>())
                                .add(nodeId)));
        return brokers.size() < 2 ? Optional.empty() : Optional.of(new RetentionDiffers(brokers));
    }

    @Override
    public String id() {
        return "retention-differs";
    }

    @Override
    public HealthSeverity severity() {
        return HealthSeverity.INFO;
    }

    @Override
    public String message() {
        List<String> times = new ArrayList<>();
        brokers.forEach(
                (time, ids) -> times.add(RetentionReset.describeRetention(time) + " on " + Text.named("broker", ids)));
        return "The default retention differs between brokers: " + Text.clauses(times, 5) + ".";
    }

    @Override
    public String producerImpact() {
        return "Unaffected.";
    }

    @Override
    public String consumerImpact() {
        return "Topics without their own retention.ms may lose records after the shortest time of their brokers.";
    }

    @Override
    public String remedy() {
        return "Unless that is intended, give every broker the longest time, if its disks have room (docs/configs.md)."
                + " Until then, let an administrator set retention.ms on topics: an application sees only one"
                + " broker's default, so a change that looks safe to it may delete records.";
    }
}
