// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.internal.bugs.RetentionPins;
import io.quorate.internal.bugs.RetentionReset;
import io.quorate.internal.config.BrokerSettings;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies config changes so that they do not reset the brokers' retention. {@link ConfigCalls} passes every change that it applies through
 * this class.
 *
 * <p>A <i>log default</i> is a broker config that topics inherit, such as {@code log.segment.bytes}. When one is changed dynamically, a
 * broker with the bug that {@link RetentionReset} describes replaces a retention or roll time in hours or minutes with seven days, and so
 * may delete records. To prevent that, this class reads the brokers first, and also writes the {@link RetentionPins}: the same times in
 * milliseconds. The read needs no further ACL, because ALTER_CONFIGS implies DESCRIBE_CONFIGS.
 */
final class LogDefaultWrites {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogDefaultWrites.class);

    private final AdminCalls calls;

    LogDefaultWrites(AdminCalls calls) {
        this.calls = calls;
    }

    /**
     * Applies changes of any resources, and returns the error of each resource that failed. It reads the brokers only if a log default
     * changes.
     */
    Map<ConfigResource, KafkaException> applyAndPinIfNeeded(
            Map<ConfigResource, ? extends Collection<AlterConfigOp>> changes) {
        // Sorting by name puts the cluster's defaults (the empty name) first, because a pin there makes a pin on a
        // single broker unnecessary.
        Map<ConfigResource, Map<String, Optional<String>>> logDefaultEdits =
                new TreeMap<>(Comparator.comparing(ConfigResource::name));
        Map<ConfigResource, Collection<AlterConfigOp>> otherChanges = new HashMap<>();
        changes.forEach((resource, operations) -> {
            if (resource.type() == ConfigResource.Type.BROKER
                    && operations.stream()
                            .anyMatch(operation -> RetentionReset.isTrigger(
                                    operation.configEntry().name()))) {
                logDefaultEdits.put(resource, toEdits(operations));
            } else {
                otherChanges.put(resource, operations);
            }
        });
        Map<ConfigResource, KafkaException> failures = new HashMap<>();
        Map<Integer, BrokerSettings> brokers = new TreeMap<>();
        Optional<KafkaException> error =
                logDefaultEdits.isEmpty() ? Optional.empty() : readBrokerSettings(logDefaultEdits.keySet(), brokers);
        // No log default changes, or no broker can have the bug: no pins are needed.
        if (error.isEmpty() && !anyMayResetRetention(brokers)) {
            return calls.configs().alterWithoutPins(changes, WriteMode.APPLY);
        }
        failures.putAll(calls.configs().alterWithoutPins(otherChanges, WriteMode.APPLY));
        for (var change : logDefaultEdits.entrySet()) {
            // After a failed read or write the brokers' settings are unknown, so no pins can be computed. The
            // remaining changes of log defaults are not sent, and fail with the same error.
            if (error.isEmpty()) {
                RetentionPins pins =
                        RetentionPins.of(brokers, Map.of(change.getKey().name(), change.getValue()));
                error = applyWithPins(change.getKey(), change.getValue(), pins);
                // The pins of the next resource must take this write into account.
                brokers.putAll(pins.settingsAfter());
            }
            error.ifPresent(cause -> failures.put(change.getKey(), cause));
        }
        return failures;
    }

    /**
     * Writes the brokers' own pins of the retention, then the edits and the pins of this resource in one request, and last the pins of
     * brokers that need only their own roll time. Stops at the first error, and returns it.
     *
     * <p>A pin is itself a dynamic log default. If a broker got only its roll time first, that would trigger the bug, and reset its
     * retention until the cluster's pin arrives, or for good if that write fails. In this order, an error can only leave a broker with the
     * cluster's longer roll time, which deletes nothing early.
     */
    Optional<KafkaException> applyWithPins(
            ConfigResource resource, Map<String, Optional<String>> edits, RetentionPins pins) {
        if (!pins.byResource().isEmpty()) {
            LOGGER.info("Pinning {} because of {}", pins, RetentionReset.BUG);
        }
        Map<ConfigResource, Collection<AlterConfigOp>> pinsBeforeEdits = new HashMap<>();
        Map<ConfigResource, Collection<AlterConfigOp>> pinsAfterEdits = new HashMap<>();
        pins.byResource().forEach((name, pinned) -> {
            ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, name);
            if (!broker.equals(resource)) {
                (pinned.containsKey(RetentionReset.RETENTION_KEY) ? pinsBeforeEdits : pinsAfterEdits)
                        .put(broker, ConfigCalls.toAlterOperations(pins.editsWithPins(broker, Map.of())));
            }
        });
        return writeAndGetFirstError(pinsBeforeEdits)
                .or(() -> writeAndGetFirstError(
                        Map.of(resource, ConfigCalls.toAlterOperations(pins.editsWithPins(resource, edits)))))
                .or(() -> writeAndGetFirstError(pinsAfterEdits));
    }

    private Optional<KafkaException> writeAndGetFirstError(Map<ConfigResource, Collection<AlterConfigOp>> changes) {
        return calls.configs().alterWithoutPins(changes, WriteMode.APPLY).values().stream()
                .findFirst();
    }

    /**
     * Reads the settings of the brokers that the changes reach, and puts them into the map: all unfenced brokers if the cluster's defaults
     * change, and otherwise the named ones. Returns an error if the brokers cannot be listed, or if one cannot be read. The latter is
     * ignored if other brokers were read and none of those can have the bug.
     */
    private Optional<KafkaException> readBrokerSettings(
            Set<ConfigResource> resources, Map<Integer, BrokerSettings> settingsByBroker) {
        Map<Integer, Reply<Config>> replies;
        try {
            replies = resources.stream().anyMatch(ConfigResource::isDefault)
                    ? describeUnfencedBrokers()
                    : describeNamedBrokers(resources);
        } catch (KafkaException e) {
            return Optional.of(e);
        }
        Map<Integer, KafkaException> errors = new TreeMap<>();
        replies.forEach((nodeId, reply) -> {
            try {
                settingsByBroker.put(nodeId, new BrokerSettings(ConfigCalls.valuesByPrecedence(reply.get())));
            } catch (KafkaException e) {
                errors.put(nodeId, e);
            }
        });
        return errors.values().stream()
                .findFirst()
                .filter(_ -> settingsByBroker.isEmpty() || anyMayResetRetention(settingsByBroker));
    }

    private Map<Integer, Reply<Config>> describeUnfencedBrokers() {
        List<Integer> nodeIds =
                calls.cluster().describe().get().nodes().stream().map(Node::id).toList();
        return new OnlineBrokerConfigs(calls).read(nodeIds, config -> config);
    }

    /** A named broker is waited for even if it is not listed, because it may be starting. */
    private Map<Integer, Reply<Config>> describeNamedBrokers(Set<ConfigResource> brokers) {
        List<Integer> nodeIds =
                brokers.stream().map(broker -> Integer.valueOf(broker.name())).toList();
        Map<Integer, Reply<Config>> replies = new HashMap<>();
        calls.configs().describeBrokersWithSynonyms(nodeIds).forEach(replies::put);
        return replies;
    }

    private static boolean anyMayResetRetention(Map<Integer, BrokerSettings> brokers) {
        return brokers.values().stream().anyMatch(RetentionReset::mayAffect);
    }

    private static Map<String, Optional<String>> toEdits(Collection<AlterConfigOp> operations) {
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
