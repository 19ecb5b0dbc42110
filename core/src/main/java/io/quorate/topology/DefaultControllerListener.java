// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import io.quorate.internal.config.OpenControllerListeners;
import io.quorate.internal.text.Text;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * The controller listener of a topology that declares none, and the rule that it must not bypass the clients' login unasked. The default
 * cannot become SSL, because nodes with regenerated files could then no longer reach the running ones. So files are refused until the user
 * declares the listener, unless a change shows that the cluster already runs that way.
 *
 * <p>Clients must log in if every client listener of some network requires SASL or a certificate. Unlike
 * {@link OpenControllerListeners#find}, this rule ignores the replication listener and the listeners of other networks, because declaring
 * those as PLAINTEXT is no decision about the controllers' port.
 */
final class DefaultControllerListener {
    static final Listener LISTENER = Listener.controller("CONTROLLER", 9093, SecurityProtocol.PLAINTEXT);

    private DefaultControllerListener() {}

    /** Refuses to generate files in which the default listener bypasses the login on a controller where it did not before. */
    static void requireNoNewBypass(ClusterTopology topology) {
        List<Integer> controllers = bypassingLogin(topology)
                .filter(id -> !topology.controllersBypassingLoginBefore.contains(id))
                .toList();
        if (!controllers.isEmpty()) {
            throw new IllegalArgumentException(
                    "Cannot generate files for " + topology.name() + ": " + describeRefusal(controllers));
        }
    }

    /** Returns a problem if a change opens the default listener on a node where it was not open, such as an added controller. */
    static Optional<String> findProblemOfChange(Predecessor before, ClusterTopology after) {
        List<Integer> controllers =
                bypassingLogin(after).filter(id -> !wasOpen(before, id)).toList();
        return controllers.isEmpty() ? Optional.empty() : Optional.of(describeRefusal(controllers));
    }

    /** Returns the controllers of a topology on which the default listener already bypassed a login in the predecessor. */
    static Set<Integer> bypassingLoginBefore(Predecessor before, ClusterTopology declared) {
        boolean requiredLogin = clientsMustLogIn(
                declared,
                before.nodes().values().stream()
                        .map(FormerNode::effectiveSettings)
                        .toList());
        return bypassingLogin(declared)
                .filter(id -> requiredLogin && wasOpen(before, id))
                .collect(Collectors.toUnmodifiableSet());
    }

    private static Stream<Integer> bypassingLogin(ClusterTopology topology) {
        if (!topology.hasDefaultControllerListener
                || topology.security().isEmpty()
                || !clientsMustLogIn(topology, topology.settingsOfNodes())) {
            return Stream.empty();
        }
        return topology.controllers().stream()
                .map(TopologyNode::nodeId)
                .filter(id -> OpenControllerListeners.isOpen(topology.nodeProperties(id), LISTENER.name()));
    }

    private static boolean clientsMustLogIn(ClusterTopology topology, List<Map<String, String>> settingsOfNodes) {
        Set<String> withLogin = new HashSet<>();
        Set<String> withoutLogin = new HashSet<>();
        for (Map<String, String> settings : settingsOfNodes) {
            withLogin.addAll(OpenControllerListeners.brokerListenersWithLogin(settings));
            withoutLogin.addAll(OpenControllerListeners.brokerListenersWithoutLogin(settings));
        }
        return !clientNetworks(topology, withoutLogin).containsAll(clientNetworks(topology, withLogin));
    }

    private static Set<String> clientNetworks(ClusterTopology topology, Set<String> listenerNames) {
        return topology.listeners().stream()
                .filter(listener -> listener.use() == Listener.Use.CLIENTS && listenerNames.contains(listener.name()))
                .map(Listener::network)
                .collect(Collectors.toSet());
    }

    /**
     * A dedicated controller and a node that is down report no settings. They count as open, so that their files can be regenerated;
     * {@link RemainingNode} refuses the change if a broker knows the listener with another protocol.
     */
    private static boolean wasOpen(Predecessor before, int nodeId) {
        FormerNode former = before.nodes().get(nodeId);
        return former != null
                && (!former.hasKnownProperties()
                        || OpenControllerListeners.isOpen(former.effectiveSettings(), LISTENER.name()));
    }

    private static String describeRefusal(List<Integer> controllers) {
        return "clients must log in, but the controller listener is not declared. The default one is PLAINTEXT, so anyone"
                + " who reaches its port on " + Text.named("node", controllers) + " could bypass the login."
                + " Add one of these calls to the topology's builder.\n"
                + "For a new cluster:\n"
                + declaration(SecurityProtocol.SSL)
                + "Each node then needs " + TopologySecurity.KEY_STORE + ", " + TopologySecurity.TRUST_STORE + " and "
                + TopologySecurity.STORE_PASSWORD
                + " in its secrets directory, with a certificate that names its host and is"
                + " valid for both server and client authentication. If you call superUser(...), also name the"
                + " principals of those certificates.\n"
                + "For a cluster that already runs:\n"
                + declaration(SecurityProtocol.PLAINTEXT)
                + "That changes no file. Let only the cluster's nodes reach that port with a firewall. Do not declare SSL"
                + " for such a cluster, because a restarted node could no longer reach the others"
                + " (docs/controller-security.md#protect-the-controller-listener).";
    }

    private static String declaration(SecurityProtocol protocol) {
        return "    .listener(Listener.controller(\"" + LISTENER.name() + "\", " + LISTENER.port()
                + ", SecurityProtocol." + protocol + "))\n";
    }
}
