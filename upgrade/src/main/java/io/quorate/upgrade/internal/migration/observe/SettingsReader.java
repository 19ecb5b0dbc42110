// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration.observe;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.ConfigCalls;
import io.quorate.internal.admin.Reply;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.ControllerConfigs;
import io.quorate.upgrade.migration.plan.NodeSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;

/** Asks each broker for its own settings. One that does not answer leaves a gap. */
final class SettingsReader {
    private final AdminCalls calls;

    SettingsReader(Admin admin, Duration callTimeout) {
        this.calls = new AdminCalls(admin, callTimeout);
    }

    Observed<Map<Integer, NodeSettings>> read(Set<Integer> brokers) {
        return read(brokers, SettingsReader::settings);
    }

    <T> Observed<Map<Integer, T>> read(Set<Integer> brokers, Function<Config, T> convert) {
        // One request each: one that does not answer does not hold up the others.
        Map<Integer, Reply<Config>> replies = new TreeMap<>();
        brokers.forEach(
                node -> replies.put(node, calls.configs().describeWithSynonyms(ConfigCalls.brokerResource(node))));
        Map<Integer, T> found = new TreeMap<>();
        List<Gap> gaps = new ArrayList<>();
        replies.forEach((node, reply) -> {
            Observed<Config> config = reply.observed(() -> new Subject.Part("configs", new Subject.Broker(node)));
            config.value().ifPresent(value -> found.put(node, convert.apply(value)));
            gaps.addAll(config.gaps());
        });
        return Observed.of(found, gaps);
    }

    static NodeSettings settings(Config config) {
        Map<String, String> values = new HashMap<>();
        Set<String> inFile = new HashSet<>();
        for (ConfigEntry entry : config.entries()) {
            String value = ConfigCalls.configuredValue(entry);
            if (value != null && !entry.isSensitive()) {
                values.put(entry.name(), ownValue(entry, value));
            }
            boolean isStatic = entry.source() == ConfigEntry.ConfigSource.STATIC_BROKER_CONFIG
                    || entry.synonyms().stream()
                            .anyMatch(one -> one.source() == ConfigEntry.ConfigSource.STATIC_BROKER_CONFIG
                                    && one.name().equals(entry.name()));
            if (isStatic) {
                inFile.add(entry.name());
            }
        }
        return new NodeSettings(values, inFile);
    }

    /**
     * For a key that is copied to the controllers, replaces a cluster-wide dynamic value with the static or default value, or with "" if
     * there is none. The dynamic value is migrated with the metadata, and in a controller's file it would outlive its own deletion.
     */
    private static String ownValue(ConfigEntry entry, String value) {
        if (entry.source() != ConfigEntry.ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG
                || !ControllerConfigs.isCopiedToControllers(entry.name())) {
            return value;
        }
        return entry.synonyms().stream()
                .filter(one -> one.name().equals(entry.name()) && one.value() != null)
                .filter(one -> one.source() == ConfigEntry.ConfigSource.STATIC_BROKER_CONFIG
                        || one.source() == ConfigEntry.ConfigSource.DEFAULT_CONFIG)
                .map(one -> one.value().strip())
                .findFirst()
                .orElse("");
    }
}
