// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static java.util.Objects.requireNonNull;

import io.quorate.internal.poll.Poller;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Changes configs that a run sets and later restores. A broker applies a change a moment after the controller has acknowledged it. A run
 * that starts in that moment would read the value of the run before it, take it for the operator's, and restore it at its own end.
 */
public final class VisibleConfigWrites {
    private static final Duration INTERVAL = Duration.ofMillis(20);
    /** The wait lasts this long only if a broker lags that far behind, or another client overwrites the value at once. */
    private static final Duration LIMIT = Duration.ofSeconds(10);

    private VisibleConfigWrites() {}

    /** Sets or deletes values, then waits until each changed broker reports them or cannot be read. Returns the failed writes. */
    public static Map<ConfigResource, KafkaException> alter(
            ConfigCalls configs, Map<ConfigResource, Collection<AlterConfigOp>> changes) {
        Map<ConfigResource, KafkaException> failed = configs.alter(changes, WriteMode.APPLY);
        Set<ConfigResource> behind = new LinkedHashSet<>(changes.keySet());
        behind.removeIf(resource ->
                resource.type() != ConfigResource.Type.BROKER || resource.isDefault() || failed.containsKey(resource));
        if (!behind.isEmpty()) {
            Poller.every(INTERVAL, Time.system())
                    .timeout(LIMIT)
                    .until("brokers to apply a config", () -> poll(configs, changes, behind), Set::isEmpty);
        }
        return failed;
    }

    private static Set<ConfigResource> poll(
            ConfigCalls configs, Map<ConfigResource, Collection<AlterConfigOp>> changes, Set<ConfigResource> behind) {
        var replies = configs.describe(Set.copyOf(behind), broker -> broker, (broker, config) -> config);
        behind.clear();
        replies.collect(ConfigResource::name, (broker, config) -> {
            if (!requireNonNull(changes.get(broker)).stream().allMatch(change -> isApplied(change, config))) {
                behind.add(broker);
            }
        });
        return behind;
    }

    private static boolean isApplied(AlterConfigOp change, Config config) {
        ConfigEntry found = config.get(change.configEntry().name());
        if (found == null || found.source() != ConfigEntry.ConfigSource.DYNAMIC_BROKER_CONFIG) {
            return change.opType() == AlterConfigOp.OpType.DELETE;
        }
        return change.opType() != AlterConfigOp.OpType.DELETE
                && Objects.equals(found.value(), change.configEntry().value());
    }
}
