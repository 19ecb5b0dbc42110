// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

import io.quorate.internal.text.Hosts;
import io.quorate.internal.text.Text;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds controller listeners that accept anyone from the network, in a cluster whose broker listeners all authenticate. A topology's
 * {@code check()}, the durability plan, the plan of a migration and the lint share this rule.
 *
 * <p>A controller serves Admin requests, such as the creation of ACLs, so such a listener bypasses the brokers' login. The result is only
 * ever a warning, because no setting shows whether a firewall protects the port. A setting that is unknown causes no warning.
 */
public final class OpenControllerListeners {
    /** Stands for a value that is set but cannot be read. It has the form of a reference, which is unknown too. */
    public static final String UNKNOWN_VALUE = "${unknown}";

    /** The remedy, without a final period. It is safe for a running cluster, because the guide has the order of the steps. */
    public static final String REMEDY =
            "Let only the cluster's nodes reach that port with a firewall, or require a login there as in"
                    + " docs/controller-security.md#protect-the-controller-listener";

    private OpenControllerListeners() {}

    /**
     * Returns the names of the open controller listeners, in upper case and sorted.
     *
     * @param settingsOfNodes the settings of each known node of one cluster; dedicated controllers may be missing
     */
    public static Set<String> find(Collection<Map<String, String>> settingsOfNodes) {
        return findOn(settingsOfNodes, settingsOfNodes);
    }

    /** Like {@link #find}, but returns only the listeners that the settings of the selected nodes leave open. */
    public static Set<String> findOn(
            Collection<Map<String, String>> selected, Collection<Map<String, String>> settingsOfNodes) {
        List<NodeAccess> nodes = settingsOfNodes.stream().map(NodeAccess::new).toList();
        Set<String> open = new TreeSet<>();
        // There is no login to bypass unless some node is a broker and every broker listener authenticates.
        if (nodes.stream().allMatch(node -> node.brokerListeners().isEmpty())
                || !nodes.stream().allMatch(NodeAccess::authenticatesOnEveryBrokerListener)) {
            return open;
        }
        // Judge the controllers' own listeners if any controller is among the nodes. Otherwise only the listener
        // through which the brokers reach them is known.
        boolean includesController =
                nodes.stream().anyMatch(node -> !node.boundControllerListeners().isEmpty());
        for (Map<String, String> settings : selected) {
            NodeAccess node = new NodeAccess(settings);
            if (includesController) {
                node.boundControllerListeners().stream().filter(node::isOpen).forEach(open::add);
            } else {
                node.plaintextListenerOfRemoteControllers().ifPresent(open::add);
            }
        }
        return open;
    }

    /**
     * Returns the names of a node's broker listeners that are not known to require a login or a certificate, in upper case and sorted.
     * Their clients are {@code User:ANONYMOUS}, also in the requests that the broker forwards to the controllers.
     */
    public static List<String> brokerListenersWithoutLogin(Map<String, String> settingsOfNode) {
        NodeAccess node = new NodeAccess(settingsOfNode);
        return node.brokerListeners().stream()
                .filter(listener -> !node.authenticates(listener))
                .sorted()
                .toList();
    }

    /** Returns the names of a node's broker listeners that are known to require a login or a certificate, in upper case. */
    public static List<String> brokerListenersWithLogin(Map<String, String> settingsOfNode) {
        NodeAccess node = new NodeAccess(settingsOfNode);
        return node.brokerListeners().stream().filter(node::authenticates).toList();
    }

    /** Returns whether a node binds this listener, and accepts clients on it from other hosts without a login or a certificate. */
    public static boolean isOpen(Map<String, String> settingsOfNode, String listener) {
        NodeAccess node = new NodeAccess(settingsOfNode);
        return node.bound().containsKey(listener) && node.isOpen(listener);
    }

    /** Describes the risk of these listeners, starting in lower case and without a final period. */
    public static String describe(Collection<String> names) {
        return "controller " + Text.plural(names.size(), "listener ", "listeners ") + Text.and(List.copyOf(names))
                + Text.plural(names.size(), " does", " do")
                + " not authenticate, although every broker listener does: anyone who reaches a controller's port acts as"
                + " User:ANONYMOUS, and may be able to change ACLs and configs or delete topics";
    }

    private static boolean isKnownAndNotLoopback(String host) {
        return !host.contains("$") && !Hosts.isLoopback(host);
    }

    /** Whom the listeners of one node let in. Listener names are in upper case, because Kafka ignores their case. */
    private record NodeAccess(Map<String, String> settings) {
        List<String> brokerListeners() {
            return bound().keySet().stream()
                    .filter(name -> !listeners().controllerNames().contains(name))
                    .toList();
        }

        List<String> boundControllerListeners() {
            return listeners().controllerNames().stream()
                    .filter(bound()::containsKey)
                    .toList();
        }

        /** False if the node's listeners are unknown or not set, because Kafka's default listener is PLAINTEXT. */
        boolean authenticatesOnEveryBrokerListener() {
            return !bound().isEmpty() && brokerListeners().stream().allMatch(this::authenticates);
        }

        /** Returns whether a listener accepts clients without a login or a certificate, on an address that other hosts may reach. */
        boolean isOpen(String listener) {
            boolean acceptsAnyone = protocol(listener).equals("PLAINTEXT")
                    || (protocol(listener).equals("SSL") && clientAuth(listener).matches("none|requested"));
            return acceptsAnyone
                    && isKnownAndNotLoopback(
                            Objects.requireNonNull(bound().get(listener)).host());
        }

        /**
         * Returns the listener through which this broker reaches controllers on other hosts, if it is PLAINTEXT. With SSL, only the
         * controllers' own settings would show whether they require certificates.
         */
        Optional<String> plaintextListenerOfRemoteControllers() {
            boolean controllersAreRemote = Stream.of("controller.quorum.voters", "controller.quorum.bootstrap.servers")
                    .flatMap(key -> VoterEntry.parseAll(settings.getOrDefault(key, "")).stream())
                    .filter(voter -> !voter.text().contains("$")
                            || voter.address().endpoint().isPresent())
                    .map(voter -> voter.address().host())
                    .anyMatch(OpenControllerListeners::isKnownAndNotLoopback);
            return listeners().controllerNames().stream()
                    .findFirst()
                    .filter(name -> controllersAreRemote && protocol(name).equals("PLAINTEXT"));
        }

        private boolean authenticates(String listener) {
            return protocol(listener).startsWith("SASL_")
                    || (protocol(listener).equals("SSL") && clientAuth(listener).equals("required"));
        }

        private String protocol(String listener) {
            return listeners().protocol(listener).orElse(UNKNOWN_VALUE);
        }

        private String clientAuth(String listener) {
            String ownKey = "listener.name." + listener.toLowerCase(Locale.ROOT) + ".ssl.client.auth";
            return settings.getOrDefault(ownKey, settings.getOrDefault("ssl.client.auth", "none"))
                    .strip()
                    .toLowerCase(Locale.ROOT);
        }

        private Map<String, WrittenAddress> bound() {
            return listeners().addresses(NodeListeners.LISTENERS);
        }

        private NodeListeners listeners() {
            return NodeListeners.of(settings);
        }
    }
}
