// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import java.util.regex.Pattern;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * A listener definition that nodes share. Each node has its own host and may override the port. The name, protocol, use and network are the
 * same on every node.
 *
 * @param name the listener name, in upper case
 * @param port the port, unless a node overrides it
 * @param protocol the security protocol
 * @param use the kind of traffic that it serves
 * @param network the network that its clients connect from; a node can advertise a different host in each network
 */
public record Listener(String name, int port, SecurityProtocol protocol, Use use, String network) {
    /** The name of the default network. */
    public static final String INTERNAL = "internal";

    private static final Pattern NAME = Pattern.compile("[A-Z][A-Z0-9_-]{0,30}");
    private static final int LAST_PORT = 65_535;

    /** The kind of traffic that a listener serves. */
    public enum Use {
        /** Client traffic. If there is no replication listener, the first client listener also serves inter-broker traffic. */
        CLIENTS,
        /** Inter-broker traffic: {@code inter.broker.listener.name}. */
        REPLICATION,
        /** Traffic to controllers, from brokers and other controllers: {@code controller.listener.names}. */
        CONTROLLER
    }

    /** Checks the name and the port. */
    public Listener {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "Listener \"" + name + "\": the name must match " + NAME
                            + ". Kafka accepts other names, but brokers, tools and environment variables spell them differently.");
        }
        if (port < 1 || port > LAST_PORT) {
            throw new IllegalArgumentException(
                    "Listener " + name + ": port " + port + " is not between 1 and " + LAST_PORT);
        }
    }

    /**
     * Returns a listener for clients.
     *
     * @param name its name
     * @param port its port
     * @param protocol the security protocol
     * @return the listener, in the default network, {@link #INTERNAL}
     */
    public static Listener clients(String name, int port, SecurityProtocol protocol) {
        return new Listener(name, port, protocol, Use.CLIENTS, INTERNAL);
    }

    /**
     * Returns a dedicated inter-broker listener.
     *
     * @param name its name
     * @param port its port
     * @param protocol the security protocol
     * @return the listener, in the default network, {@link #INTERNAL}
     */
    public static Listener replication(String name, int port, SecurityProtocol protocol) {
        return new Listener(name, port, protocol, Use.REPLICATION, INTERNAL);
    }

    /**
     * Returns a controller listener.
     *
     * @param name its name
     * @param port its port
     * @param protocol the security protocol
     * @return the listener, in the default network, {@link #INTERNAL}
     */
    public static Listener controller(String name, int port, SecurityProtocol protocol) {
        return new Listener(name, port, protocol, Use.CONTROLLER, INTERNAL);
    }

    /**
     * Returns a copy of this listener for clients in another network.
     *
     * @param name the network's name, such as {@code external}
     * @return the listener
     */
    public Listener inNetwork(String name) {
        return new Listener(this.name, port, protocol, use, name);
    }

    /** {@return whether connections must authenticate with SASL: the protocol is SASL_PLAINTEXT or SASL_SSL} */
    public boolean usesSasl() {
        return protocol == SecurityProtocol.SASL_PLAINTEXT || protocol == SecurityProtocol.SASL_SSL;
    }

    /** {@return whether connections are encrypted with TLS: the protocol is SSL or SASL_SSL} */
    public boolean usesTls() {
        return protocol == SecurityProtocol.SSL || protocol == SecurityProtocol.SASL_SSL;
    }
}
