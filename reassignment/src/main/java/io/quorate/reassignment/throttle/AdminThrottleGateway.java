// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.throttle;

import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.ConfigCalls;
import io.quorate.internal.admin.VisibleConfigWrites;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;

/** The throttle configs of real brokers. */
final class AdminThrottleGateway implements ThrottleGateway {
    private static final Set<String> KEYS =
            Set.of(LEADER_REPLICAS, FOLLOWER_REPLICAS, LEADER_RATE, FOLLOWER_RATE, LOG_DIR_RATE);

    private final ConfigCalls configs;
    private final Consumer<String> warnings;

    AdminThrottleGateway(Admin admin, Duration callTimeout) {
        this(new AdminCalls(admin, callTimeout).configs(), logged -> {});
    }

    private AdminThrottleGateway(ConfigCalls configs, Consumer<String> warnings) {
        this.configs = configs;
        this.warnings = warnings;
    }

    @Override
    public ThrottleGateway reportingTo(Consumer<String> warnings) {
        return new AdminThrottleGateway(configs, warnings);
    }

    @Override
    public Reading read(Collection<ConfigResource> resources) {
        var replies = configs.describe(resources, resource -> resource, AdminThrottleGateway::own);
        Map<ConfigResource, Map<String, String>> found = new HashMap<>();
        replies.collect(Texts::name, found::put);
        return new Reading(found, replies.failures());
    }

    /** A value that comes from anywhere else would not be there if the resource's own was deleted. */
    private static Map<String, String> own(ConfigResource resource, Config config) {
        Map<String, String> values = new HashMap<>();
        for (ConfigEntry entry : config.entries()) {
            if (KEYS.contains(entry.name()) && entry.value() != null && entry.source() == source(resource)) {
                values.put(entry.name(), entry.value());
            }
        }
        return values;
    }

    private static ConfigEntry.ConfigSource source(ConfigResource resource) {
        if (resource.type() == ConfigResource.Type.TOPIC) {
            return ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG;
        }
        return resource.name().isEmpty()
                ? ConfigEntry.ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG
                : ConfigEntry.ConfigSource.DYNAMIC_BROKER_CONFIG;
    }

    @Override
    public Map<ConfigResource, KafkaException> alter(Map<ConfigResource, Map<String, ConfigChange>> changes) {
        changes.forEach(AdminThrottleGateway::refuseLongValues);
        // Brokers come last, so that one that is down holds up no batch of topics.
        Map<ConfigResource, Collection<AlterConfigOp>> request = new LinkedHashMap<>();
        changes.entrySet().stream()
                .sorted(Comparator.comparing(entry -> entry.getKey().type() == ConfigResource.Type.BROKER))
                .forEachOrdered(entry -> request.put(entry.getKey(), ops(entry.getValue())));
        Map<ConfigResource, KafkaException> failed = VisibleConfigWrites.alter(configs, request, warnings);
        if (!failed.isEmpty()
                && failed.size() == changes.size()
                && failed.values().stream()
                        .allMatch(error -> AdminErrors.classify(error) == AdminErrors.Kind.UNSUPPORTED)) {
            throw new ThrottleUnsupportedException(failed.values().iterator().next());
        }
        return failed;
    }

    private static Collection<AlterConfigOp> ops(Map<String, ConfigChange> values) {
        List<AlterConfigOp> ops = new ArrayList<>();
        values.forEach((key, change) -> ops.add(new AlterConfigOp(
                new ConfigEntry(key, change.value()),
                AlterConfigOp.OpType.valueOf(change.kind().name()))));
        return ops;
    }

    private static void refuseLongValues(ConfigResource resource, Map<String, ConfigChange> values) {
        values.forEach((key, value) -> {
            int length = value.length();
            if (length > LONGEST_VALUE) {
                throw new IllegalArgumentException("No config was changed: " + key + " of " + Texts.name(resource)
                        + " would be " + length + " bytes long, but a request allows at most " + LONGEST_VALUE
                        + ". List fewer replicas, or all of them as *.");
            }
        });
    }
}
