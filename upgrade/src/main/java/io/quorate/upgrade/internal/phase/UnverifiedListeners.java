// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.internal.BrokerSettings;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal.Action;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.internal.BrokerListeners;
import io.quorate.upgrade.plan.internal.Changes;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Finds the TLS listeners of brokers that a roll has changed, and to which it saw nobody connect. It sees its own client, the followers of a
 * broker, and those of the active controller.
 */
record UnverifiedListeners(RunContext context, Roll roll) {
    private static final Set<String> LISTS =
            Set.of(BrokerListeners.LISTENERS, BrokerListeners.ADVERTISED, BrokerListeners.PROTOCOLS);

    void report(BiConsumer<Integer, String> doubt) {
        List<Integer> nodes = roll.steps().stream()
                .filter(step -> step.role().isBroker())
                .map(NodeStep::nodeId)
                .filter(node -> keys(node).stream().anyMatch(key -> key.contains("ssl.") || LISTS.contains(key)))
                .toList();
        if (nodes.isEmpty()) {
            return;
        }
        Map<Integer, BrokerSettings> brokers =
                RequiredReads.attempt(context.gateway()::brokerSettings).orElse(Map.of());
        Optional<ClusterState> state = RequiredReads.attempt(
                        () -> Observed.present(context.gateway().observeReplicas()))
                .value();
        for (int node : nodes) {
            BrokerSettings settings = brokers.get(node);
            if (settings == null) {
                doubt.accept(node, "the listeners, because their settings could not be read");
                continue;
            }
            BrokerListeners listeners = new BrokerListeners(settings);
            listeners.entries(BrokerListeners.LISTENERS).keySet().stream()
                    .filter(name -> listeners.usesTls(name) && isChanged(node, listeners, name))
                    .filter(name -> state.filter(seen -> wasReached(seen, node, listeners, name))
                            .isEmpty())
                    .forEach(name -> doubt.accept(
                            node,
                            "the TLS listener " + name
                                    + ", because the run saw no connection to it. Test it with a new client"));
        }
    }

    private Set<String> keys(int node) {
        return Changes.keys(context.plan().change(roll, node));
    }

    private boolean isChanged(int node, BrokerListeners listeners, String name) {
        return keys(node).stream().anyMatch(key -> {
            if (LISTS.contains(key)) {
                String before = context.plan().previousSettings().getOrDefault(Changes.prefix(node) + key, "");
                return !Objects.equals(
                        BrokerListeners.parse(before).get(name),
                        listeners.entries(key).get(name));
            }
            return key.startsWith("ssl.") || key.startsWith(BrokerListeners.prefixed(name, "ssl."));
        });
    }

    private boolean wasReached(ClusterState state, int node, BrokerListeners listeners, String name) {
        return state.broker(node)
                        .filter(broker -> listeners.isAdvertisedAt(name, broker.endpoint()))
                        .isPresent()
                || (listeners.isForReplication(name)
                        && context.journal().isDone(Action.FOLLOWERS, String.valueOf(node)))
                || (listeners.isForQuorum(name)
                        && state.quorum()
                                .value()
                                .filter(quorum -> quorum.leadership().leaderId() == node)
                                .isPresent());
    }
}
