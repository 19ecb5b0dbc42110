// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import static io.quorate.upgrade.plan.internal.BrokerListeners.ADVERTISED;
import static io.quorate.upgrade.plan.internal.BrokerListeners.CONTROLLERS;
import static io.quorate.upgrade.plan.internal.BrokerListeners.LISTENERS;
import static io.quorate.upgrade.plan.internal.BrokerListeners.PROTOCOLS;

import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.ConfigValue.Source;
import io.quorate.internal.BrokerSettings;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Compares a broker's listeners with those of its file. With ZooKeeper, a broker reads its dynamic configs before it opens its listeners.
 * With KRaft, it opens and registers them first.
 */
record DynamicListeners(BrokerSettings broker) {
    private static final Pattern SECURITY =
            Pattern.compile("(listener\\.name\\..+\\.)?(ssl\\..+|sasl\\..+|principal\\.builder\\.class)");

    /** The dynamic listener configs, as lines for the file. Empty if the broker serves the same clients with KRaft as it is. */
    List<String> rejected() {
        BrokerListeners used = new BrokerListeners(broker);
        BrokerListeners file = new BrokerListeners(file());
        boolean keepsAddresses = used.advertised().equals(file.advertised())
                && used.advertised().keySet().stream()
                        .allMatch(name -> Objects.equals(
                                used.entries(LISTENERS).get(name),
                                file.entries(LISTENERS).get(name)));
        // A dynamic map hides the entry for the controllers that the migration adds to the file.
        boolean findsControllers = !broker.isDynamic(PROTOCOLS)
                || used.entries(PROTOCOLS)
                        .keySet()
                        .containsAll(used.entries(CONTROLLERS).keySet());
        return keepsAddresses && findsControllers
                ? List.of()
                : Stream.of(LISTENERS, ADVERTISED, PROTOCOLS)
                        .flatMap(key ->
                                broker.at(Source.DYNAMIC_BROKER, key).map(own -> key + "=" + own.value()).stream())
                        .toList();
    }

    /** The dynamic TLS and SASL keys for which the file has no value or another. Secrets cannot be compared. */
    List<String> securityKeys() {
        BrokerSettings file = file();
        return broker.values().keySet().stream()
                .filter(SECURITY.asMatchPredicate())
                .filter(key -> broker.at(Source.DYNAMIC_BROKER, key)
                        .filter(own -> !matches(own, file.effective(key)))
                        .isPresent())
                .sorted()
                .toList();
    }

    private static boolean matches(ConfigValue dynamic, Optional<ConfigValue> inFile) {
        return inFile.filter(value -> dynamic.isHidden() || BrokerSettings.same(dynamic.value(), value.value()))
                .isPresent();
    }

    /** Kafka allows no cluster-wide default for these configs. */
    private BrokerSettings file() {
        return StartHazards.without(
                broker, Source.DYNAMIC_BROKER, broker.values().keySet());
    }
}
