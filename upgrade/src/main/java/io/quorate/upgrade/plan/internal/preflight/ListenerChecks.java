// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.internal.config.ListenerEntry;
import io.quorate.internal.text.Hosts;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.internal.Changes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds listener changes that would give several nodes one address, remove the listener that this Admin client uses, or leave a broker
 * without its inter-broker listener. Such a change would cut off clients or the run itself, or keep a broker from starting.
 *
 * <p>{@link ConfigChecks} uses it during the preflight, and each problem fails the {@code CONFIGS} check. The constructor runs the checks.
 * {@link ListenerValues} checks the settings of single listeners, such as their keystores.
 */
final class ListenerChecks {
    private static final String LISTENERS = "listeners";
    private static final String ADVERTISED = "advertised.listeners";
    private static final String INTER_BROKER = "inter.broker.listener.name";

    private final ClusterState state;
    private final Map<Integer, ConfigChange> changes;
    private final List<String> problems = new ArrayList<>();

    /** {@code changes} has an entry for every node. */
    ListenerChecks(ClusterState state, Map<Integer, ConfigChange> changes) {
        this.state = state;
        this.changes = changes;
        // The last two were removed in Kafka 3.0.
        List.of(ADVERTISED, LISTENERS, "advertised.host.name", "host.name").forEach(this::checkAddressesAreUnique);
        checkAdminListenerStays();
        checkInterBrokerListenerExists();
    }

    List<String> problems() {
        return problems;
    }

    private Optional<String> currentValue(int node, String key) {
        return Optional.ofNullable(state.brokerConfigs().orElse(Map.of()).get(node))
                .flatMap(configs -> configs.value(key));
    }

    private Optional<String> plannedValue(int node, String key) {
        ConfigChange change = changes.getOrDefault(node, ConfigChange.NONE);
        return change.unset().contains(key)
                ? Optional.empty()
                : Optional.ofNullable(change.set().get(key)).or(() -> currentValue(node, key));
    }

    /** Reports each address in this key that several nodes would have. An address that all of them have already is not reported. */
    private void checkAddressesAreUnique(String key) {
        Map<String, Set<Integer>> nodesByAddress = new TreeMap<>();
        Set<String> newAddresses = new TreeSet<>();
        for (int node : changes.keySet()) {
            List<String> before = addressesThatMustBeUnique(key, currentValue(node, key));
            for (String address : addressesThatMustBeUnique(key, plannedValue(node, key))) {
                nodesByAddress.computeIfAbsent(address, _ -> new TreeSet<>()).add(node);
                if (!before.contains(address)) {
                    newAddresses.add(address);
                }
            }
        }
        nodesByAddress.forEach((address, nodes) -> {
            if (nodes.size() > 1 && newAddresses.contains(address)) {
                problems.add(Text.named("node", nodes) + " would have the same address " + address + " in " + key
                        + ". Give each node its own with change(nodeId, ...)");
            }
        });
    }

    /**
     * Returns the addresses in a value that must be unique. Omits those that each node resolves for itself: an empty host, a reference to a
     * config provider, and a loopback or wildcard host that is not advertised.
     */
    private static List<String> addressesThatMustBeUnique(String key, Optional<String> value) {
        record Address(String host, String text) {}
        Stream<Address> all = key.endsWith(LISTENERS)
                ? parseListeners(value)
                        .map(ListenerEntry::address)
                        .map(at -> new Address(at.hostWithoutBrackets(), at.hostWithoutBrackets() + ":" + at.port()))
                : value.stream().map(String::strip).map(host -> new Address(host, host));
        return all.filter(entry -> !entry.host().isEmpty() && !entry.host().contains("${"))
                // Every machine can bind to these hosts, so nodes may share them unless they advertise them.
                .filter(entry -> key.startsWith("advertised") || !Hosts.isLoopbackOrWildcard(entry.host()))
                .map(entry -> entry.text().toLowerCase(Locale.ROOT))
                .toList();
    }

    private static Stream<ListenerEntry> parseListeners(Optional<String> value) {
        return value.stream()
                .flatMap(text -> ListenerEntry.parseAll(text).stream())
                .filter(entry -> entry.isComplete() && entry.address().port().matches("\\d+"));
    }

    /**
     * Reports brokers that would lose the listener which this Admin client uses. Kafka gives a client the addresses of the listener that it
     * connected to, so the broker's observed endpoint identifies that listener.
     */
    private void checkAdminListenerStays() {
        Map<String, Set<Integer>> brokersByLostListener = new TreeMap<>();
        for (Broker broker : state.brokers().orElse(List.of())) {
            int node = broker.nodeId();
            parseListeners(currentValue(node, ADVERTISED).or(() -> currentValue(node, LISTENERS)))
                    .filter(listener -> listener.address().mayBe(broker.endpoint()))
                    .map(ListenerEntry::nameAsWritten)
                    .filter(name -> willLackListener(node, name))
                    .forEach(name -> brokersByLostListener
                            .computeIfAbsent(name, _ -> new TreeSet<>())
                            .add(node));
        }
        brokersByLostListener.forEach(
                (name, nodes) -> problems.add(Text.named("broker", nodes) + " would lose the listener " + name
                        + ", which this Admin uses. Plan and run with an Admin on a listener that stays"));
    }

    /** Reports brokers whose {@code inter.broker.listener.name} would name a missing listener. Kafka does not start without that listener. */
    private void checkInterBrokerListenerExists() {
        Map<String, Set<Integer>> brokersByMissingListener = new TreeMap<>();
        changes.forEach((node, change) -> {
            if (state.broker(node).isPresent()
                    && !Collections.disjoint(Changes.keys(change), Set.of(INTER_BROKER, LISTENERS, ADVERTISED))) {
                plannedValue(node, INTER_BROKER)
                        .map(String::strip)
                        .filter(name -> !name.isEmpty() && !name.contains("${") && willLackListener(node, name))
                        .ifPresent(name -> brokersByMissingListener
                                .computeIfAbsent(name, _ -> new TreeSet<>())
                                .add(node));
            }
        });
        brokersByMissingListener.forEach(
                (name, nodes) -> problems.add(Text.named("broker", nodes) + " would have " + INTER_BROKER + "="
                        + name + ", but no such listener. It must be in " + LISTENERS + " and " + ADVERTISED
                        + " of every broker before any broker uses it"));
    }

    private boolean willLackListener(int node, String name) {
        return lacksListener(plannedValue(node, LISTENERS), name)
                || lacksListener(plannedValue(node, ADVERTISED), name);
    }

    /** Whether a list certainly lacks the listener. That is not certain if the list is unset or blank, or refers to a config provider. */
    private static boolean lacksListener(Optional<String> value, String name) {
        return value.filter(text -> !text.isBlank() && !text.contains("${")).isPresent()
                && parseListeners(value).noneMatch(listener -> listener.name().equalsIgnoreCase(name));
    }
}
