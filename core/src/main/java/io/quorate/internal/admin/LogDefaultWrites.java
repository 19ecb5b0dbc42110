// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.internal.BrokerSettings;
import io.quorate.internal.RetentionPins;
import io.quorate.internal.RetentionReset;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the brokers' log defaults together with their {@link RetentionPins}. ALTER_CONFIGS implies the right to read them first. */
final class LogDefaultWrites {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogDefaultWrites.class);

    private final AdminCalls calls;

    LogDefaultWrites(AdminCalls calls) {
        this.calls = calls;
    }

    /** Applies any config changes, and returns the failures. Brokers are read only if a log default changes. */
    Map<ConfigResource, KafkaException> apply(Map<ConfigResource, ? extends Collection<AlterConfigOp>> changes) {
        // The cluster's defaults come first, because a pin there makes one on a broker unnecessary.
        Map<ConfigResource, Map<String, Optional<String>>> defaults =
                new TreeMap<>(Comparator.comparing(ConfigResource::name));
        Map<ConfigResource, Collection<AlterConfigOp>> others = new HashMap<>();
        changes.forEach((resource, operations) -> {
            if (resource.type() == ConfigResource.Type.BROKER
                    && operations.stream()
                            .anyMatch(one ->
                                    RetentionReset.isTrigger(one.configEntry().name()))) {
                defaults.put(resource, edits(operations));
            } else {
                others.put(resource, operations);
            }
        });
        Map<ConfigResource, KafkaException> failures = new HashMap<>();
        Map<Integer, BrokerSettings> brokers = new TreeMap<>();
        Optional<KafkaException> error = defaults.isEmpty() ? Optional.empty() : read(defaults.keySet(), brokers);
        if (error.isEmpty() && !mayBeAffected(brokers)) {
            return calls.configs().send(changes, WriteMode.APPLY);
        }
        failures.putAll(calls.configs().send(others, WriteMode.APPLY));
        for (var change : defaults.entrySet()) {
            // After a failure the brokers' settings are unknown, so the remaining defaults fail too.
            if (error.isEmpty()) {
                RetentionPins pins =
                        RetentionPins.of(brokers, Map.of(change.getKey().name(), change.getValue()));
                error = apply(change.getKey(), change.getValue(), pins);
                brokers.putAll(pins.after());
            }
            error.ifPresent(cause -> failures.put(change.getKey(), cause));
        }
        return failures;
    }

    /** Applies the edits of one resource with its pins in the same request, after the pins of other resources. */
    Optional<KafkaException> apply(ConfigResource resource, Map<String, Optional<String>> edits, RetentionPins pins) {
        if (!pins.values().isEmpty()) {
            LOGGER.info("Pinning {} because of {}", pins, RetentionReset.BUG);
        }
        Map<ConfigResource, Collection<AlterConfigOp>> first = new HashMap<>();
        for (String name : pins.values().keySet()) {
            ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, name);
            first.put(broker, ConfigCalls.operations(pins.addTo(broker, Map.of())));
        }
        first.remove(resource);
        return send(first).or(() -> send(Map.of(resource, ConfigCalls.operations(pins.addTo(resource, edits)))));
    }

    private Optional<KafkaException> send(Map<ConfigResource, Collection<AlterConfigOp>> changes) {
        return calls.configs().send(changes, WriteMode.APPLY).values().stream().findFirst();
    }

    /** Returns an error if a running broker that may be affected could not be read. */
    private Optional<KafkaException> read(Set<ConfigResource> resources, Map<Integer, BrokerSettings> into) {
        List<Integer> nodeIds;
        try {
            nodeIds = resources.stream().anyMatch(ConfigResource::isDefault)
                    ? calls.cluster().describe().get().nodes().stream()
                            .map(Node::id)
                            .toList()
                    : resources.stream().map(one -> Integer.valueOf(one.name())).toList();
        } catch (KafkaException e) {
            return Optional.of(e);
        }
        Map<Integer, KafkaException> errors = new TreeMap<>();
        calls.configs().describeBrokersWithSynonyms(nodeIds).forEach((nodeId, reply) -> {
            try {
                into.put(nodeId, new BrokerSettings(ConfigCalls.bySource(reply.get())));
            } catch (KafkaException e) {
                errors.put(nodeId, e);
            }
        });
        return errors.values().stream().findFirst().filter(any -> into.isEmpty() || mayBeAffected(into));
    }

    private static boolean mayBeAffected(Map<Integer, BrokerSettings> brokers) {
        return brokers.values().stream().anyMatch(RetentionReset::mayAffect);
    }

    private static Map<String, Optional<String>> edits(Collection<AlterConfigOp> operations) {
        Map<String, Optional<String>> edits = new TreeMap<>();
        for (AlterConfigOp operation : operations) {
            ConfigEntry entry = operation.configEntry();
            edits.put(
                    entry.name(),
                    switch (operation.opType()) {
                        case SET -> Optional.of(entry.value());
                        case DELETE -> Optional.empty();
                        default -> throw new IllegalArgumentException("Expected SET or DELETE for " + entry.name());
                    });
        }
        return edits;
    }
}
