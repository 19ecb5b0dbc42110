// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.ClusterState;
import io.quorate.internal.bugs.RetentionReset;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Brokers may have lost a retention or roll time ({@link RetentionReset}). That cannot be confirmed: they report neither their patch
 * release nor the time in use.
 *
 * @param brokers their ids, by the times that they should have
 * @param isClusterWide whether every broker was read and should have the same times
 * @param isAccepted whether the policy accepts the finding
 */
record RetentionAtRisk(Map<Map<String, Long>, List<Integer>> brokers, boolean isClusterWide, boolean isAccepted)
        implements SettingFinding {
    static Optional<RetentionAtRisk> find(ClusterState state, Set<Integer> replicaHolders, HealthPolicy policy) {
        Map<Map<String, Long>, List<Integer>> brokers = new LinkedHashMap<>();
        BrokerSettings.byBroker(state).forEach((nodeId, broker) -> {
            Map<String, Long> lost = RetentionReset.lostTimes(broker);
            if (!lost.isEmpty() && RetentionReset.mayAffect(broker)) {
                brokers.computeIfAbsent(lost, _ -> new ArrayList<>()).add(nodeId);
            }
        });
        return brokers.values().stream()
                .findFirst()
                .map(first -> new RetentionAtRisk(
                        brokers,
                        first.containsAll(replicaHolders) && first.containsAll(state.onlineBrokers()),
                        policy.acceptsRetentionAtRisk()));
    }

    @Override
    public String id() {
        return "retention-at-risk";
    }

    @Override
    public HealthSeverity severity() {
        return isAccepted ? HealthSeverity.INFO : HealthSeverity.WARNING;
    }

    @Override
    public String message() {
        return "A dynamic log setting may have made "
                + Text.named(
                        "broker",
                        brokers.values().stream().flatMap(List::stream).sorted().toList())
                + " use seven days instead of a retention or roll time that is set in hours or minutes ("
                + RetentionReset.BUG + "). Brokers report neither their patch release nor the time in use.";
    }

    @Override
    public String producerImpact() {
        return "Unaffected, unless a disk fills with records that should have been deleted.";
    }

    @Override
    public String consumerImpact() {
        return "Topics that inherit a longer retention may lose their records after seven days.";
    }

    @Override
    public String remedy() {
        List<String> updates = new ArrayList<>();
        brokers.forEach((times, ids) -> {
            String sets = times.entrySet().stream()
                    .map(time -> ".set(\"" + time.getKey() + "\", \"" + time.getValue() + "\")")
                    .collect(Collectors.joining());
            updates.add(
                    isClusterWide
                            ? "ConfigUpdate.of(Configs.cluster())" + sets
                            : "ConfigUpdate.of(Configs.broker(id))" + sets + " for " + Text.named("broker", ids));
        });
        return "Set the same time in milliseconds with quorate.configs(), which needs no restart: "
                + String.join("; ", updates) + ". Removing the dynamic log setting does not restore the time."
                + (brokers.keySet().stream().anyMatch(RetentionReset::hasRetentionBelowSevenDays)
                        ? " Records that were kept beyond the configured retention are then deleted."
                        : "")
                + (isAccepted
                        ? ""
                        : " If every broker runs a fixed release, use acceptRetentionAtRisk() in the HealthPolicy instead.");
    }
}
