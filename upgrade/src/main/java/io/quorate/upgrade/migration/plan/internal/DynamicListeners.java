// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.plan.internal;

import static io.quorate.internal.config.NodeListeners.ADVERTISED;
import static io.quorate.internal.config.NodeListeners.LISTENERS;
import static io.quorate.internal.config.NodeListeners.PROTOCOL_MAP;

import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.ConfigValue.Source;
import io.quorate.internal.bugs.StartSettings;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.config.NodeListeners;
import io.quorate.upgrade.plan.internal.BrokerListeners;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the dynamic listener configs that a broker would lose when it moves from ZooKeeper to KRaft. {@link KraftStart} calls it for each
 * broker that has yet to move.
 *
 * <p>With ZooKeeper, a broker reads its dynamic configs before it opens its listeners. With KRaft, it opens and registers them first, from
 * its file. So the clients of a listener that exists only as a dynamic config would be cut off.
 */
record DynamicListeners(BrokerSettings broker) {
    private static final Pattern SECURITY_KEYS =
            Pattern.compile("(listener\\.name\\..+\\.)?(ssl\\..+|sasl\\..+|principal\\.builder\\.class)");

    /**
     * Returns the dynamic listener configs, as lines to put into the file. Empty if the broker needs no such edit: its file gives it the
     * same addresses, and no dynamic protocol map lacks a controller listener.
     */
    List<String> listenerLinesForFile() {
        NodeListeners current = new BrokerListeners(broker).parsed();
        NodeListeners file = new BrokerListeners(settingsInFile()).parsed();
        boolean keepsAddresses = current.advertised().equals(file.advertised())
                && current.advertised().keySet().stream()
                        .allMatch(name -> Objects.equals(
                                current.addresses(LISTENERS).get(name),
                                file.addresses(LISTENERS).get(name)));
        // A dynamic map hides the entry for the controllers that the migration adds to the file.
        boolean findsControllers = !broker.isDynamic(PROTOCOL_MAP)
                || current.controllerNames().stream()
                        .allMatch(name -> current.protocol(name).isPresent());
        return keepsAddresses && findsControllers
                ? List.of()
                : Stream.of(LISTENERS, ADVERTISED, PROTOCOL_MAP)
                        .flatMap(key -> broker
                                .valueFrom(Source.DYNAMIC_BROKER, key)
                                .map(dynamicValue -> key + "=" + dynamicValue.value())
                                .stream())
                        .toList();
    }

    /**
     * Returns the dynamic TLS and SASL keys for which the file has no value, or a different one. A secret cannot be compared, so any value
     * in the file is accepted for it.
     */
    List<String> securityKeysNotInFile() {
        BrokerSettings file = settingsInFile();
        return broker.values().keySet().stream()
                .filter(SECURITY_KEYS.asMatchPredicate())
                .filter(key -> broker.valueFrom(Source.DYNAMIC_BROKER, key)
                        .filter(dynamicValue -> !matches(dynamicValue, file.effectiveValue(key)))
                        .isPresent())
                .sorted()
                .toList();
    }

    private static boolean matches(ConfigValue dynamic, Optional<ConfigValue> inFile) {
        return inFile.filter(value -> dynamic.isHidden() || BrokerSettings.isSameValue(dynamic.value(), value.value()))
                .isPresent();
    }

    /**
     * Returns the settings without the broker's own dynamic values. That leaves the file's, because Kafka allows no cluster-wide default
     * for these configs.
     */
    private BrokerSettings settingsInFile() {
        return StartSettings.withoutValuesAt(
                broker, Source.DYNAMIC_BROKER, broker.values().keySet());
    }
}
