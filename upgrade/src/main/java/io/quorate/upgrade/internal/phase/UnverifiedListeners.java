// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.config.NodeListeners;
import io.quorate.upgrade.internal.run.ClusterGateway;
import io.quorate.upgrade.internal.run.JournalKey;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.internal.BrokerListeners;
import io.quorate.upgrade.plan.internal.Changes;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Finds the brokers' TLS listeners that a roll has changed and to which the run has observed no connection. {@link ReadBack} calls it at
 * the end of a start, and turns each into a warning. Without that, a listener with a bad certificate could lock its clients out while the
 * run reports a plain success.
 *
 * <p>The run can observe three kinds of connection: those of its own client, of a broker's followers, and of the quorum to the active
 * controller.
 */
record UnverifiedListeners(UpgradePlan plan, ClusterGateway gateway, RunJournal journal, Roll roll) {
    /** The settings whose value is a list with an entry for each listener. */
    private static final Set<String> LISTENER_LIST_KEYS =
            Set.of(NodeListeners.LISTENERS, NodeListeners.ADVERTISED, NodeListeners.PROTOCOL_MAP);

    /** Passes each unverified listener to the consumer, as the broker's id and the text for a warning. */
    void reportTo(BiConsumer<Integer, String> noteUnverified) {
        List<Integer> nodes = roll.steps().stream()
                .filter(step -> step.role().isBroker())
                .map(NodeStep::nodeId)
                .filter(node -> changedKeys(node).stream()
                        .anyMatch(key -> key.contains("ssl.") || LISTENER_LIST_KEYS.contains(key)))
                .toList();
        if (nodes.isEmpty()) {
            return;
        }
        Map<Integer, BrokerSettings> brokers =
                RequiredReads.tryOnce(gateway::brokerSettings).orElse(Map.of());
        Optional<ClusterState> state = RequiredReads.tryOnce(() -> Observed.present(gateway.observeReplicas()))
                .value();
        for (int node : nodes) {
            BrokerSettings settings = brokers.get(node);
            if (settings == null) {
                noteUnverified.accept(node, "the listeners, because their settings could not be read");
                continue;
            }
            BrokerListeners listeners = new BrokerListeners(settings);
            listeners.parsed().addresses(NodeListeners.LISTENERS).keySet().stream()
                    .filter(listenerName -> listeners.usesTls(listenerName) && isChanged(node, listeners, listenerName))
                    .filter(listenerName -> state.filter(
                                    observed -> wasConnectionObserved(observed, node, listeners, listenerName))
                            .isEmpty())
                    .forEach(listenerName -> noteUnverified.accept(
                            node,
                            "the TLS listener " + listenerName
                                    + ", because the run saw no connection to it. Test it with a new client"));
        }
    }

    private Set<String> changedKeys(int node) {
        return Changes.keys(plan.change(roll, node));
    }

    /** Whether the roll changes this listener's entry in one of the lists, a TLS setting of all listeners, or a TLS setting of this one. */
    private boolean isChanged(int node, BrokerListeners listeners, String listenerName) {
        return changedKeys(node).stream().anyMatch(key -> {
            if (LISTENER_LIST_KEYS.contains(key)) {
                String previousList = plan.previousSettings().getOrDefault(Changes.scopePrefix(node) + key, "");
                NodeListeners previous = NodeListeners.of(Map.of(key, previousList));
                return key.equals(NodeListeners.PROTOCOL_MAP)
                        ? !previous.protocol(listenerName)
                                .equals(listeners.parsed().protocol(listenerName))
                        : !Objects.equals(
                                previous.addresses(key).get(listenerName),
                                listeners.parsed().addresses(key).get(listenerName));
            }
            return key.startsWith("ssl.") || key.startsWith(BrokerListeners.listenerKey(listenerName, "ssl."));
        });
    }

    /**
     * Whether a connection to the listener is evident. It is the one that the run's client uses, or it serves replication and the followers
     * were observed to fetch, or it serves the quorum and this node is the active controller.
     */
    private boolean wasConnectionObserved(
            ClusterState state, int node, BrokerListeners listeners, String listenerName) {
        return state.broker(node)
                        .filter(broker -> listeners.isAdvertisedAt(listenerName, broker.endpoint()))
                        .isPresent()
                || (listeners.isForReplication(listenerName) && journal.hasResult(JournalKey.followers(node)))
                || (listeners.isForQuorum(listenerName)
                        && state.quorum()
                                .value()
                                .filter(quorum -> quorum.leadership().leaderId() == node)
                                .isPresent());
    }
}
