// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.internal.text.Hosts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * One node in a topology, which is the description of a cluster. A node has an id, roles, a rack, addresses and disks. Clients connect from
 * named networks, and the node can advertise a different host in each network. Immutable.
 */
public final class TopologyNode {
    private final int nodeId;
    private final Set<ProcessRole> roles;
    private final Optional<String> rack;
    private final Map<String, String> hosts;
    private final Map<String, Integer> ports;
    private final String bindAddress;
    private final List<String> logDirs;
    private final Storage storage;
    private final Optional<Uuid> directoryId;
    final Origin origin;

    private TopologyNode(Builder builder) {
        this.nodeId = builder.nodeId;
        this.roles = Collections.unmodifiableSet(EnumSet.copyOf(builder.roles));
        this.rack = builder.rack;
        Map<String, String> named = new TreeMap<>(builder.hosts);
        named.putIfAbsent(Listener.INTERNAL, "kafka-" + nodeId);
        this.hosts = Collections.unmodifiableMap(named);
        this.ports = Collections.unmodifiableMap(new TreeMap<>(builder.ports));
        this.bindAddress = builder.bindAddress;
        this.logDirs = builder.logDirs.isEmpty() ? List.of("/var/lib/kafka/data") : List.copyOf(builder.logDirs);
        this.storage = builder.storage;
        this.directoryId = builder.directoryId;
        this.origin = builder.origin;
    }

    /**
     * Returns a builder for a broker.
     *
     * @param nodeId the node id
     * @return the builder
     */
    public static Builder broker(int nodeId) {
        return new Builder(nodeId, EnumSet.of(ProcessRole.BROKER));
    }

    /**
     * Returns a builder for a controller.
     *
     * @param nodeId the node id
     * @return the builder
     */
    public static Builder controller(int nodeId) {
        return new Builder(nodeId, EnumSet.of(ProcessRole.CONTROLLER));
    }

    /**
     * Returns a builder for a node with both roles.
     *
     * @param nodeId the node id
     * @return the builder
     */
    public static Builder combined(int nodeId) {
        return new Builder(nodeId, EnumSet.allOf(ProcessRole.class));
    }

    /** {@return the node id} */
    public int nodeId() {
        return nodeId;
    }

    /** {@return the node's roles: broker, controller or both} */
    public Set<ProcessRole> roles() {
        return roles;
    }

    /** {@return whether the node has the broker role} */
    public boolean isBroker() {
        return roles.contains(ProcessRole.BROKER);
    }

    /** {@return whether the node has the controller role} */
    public boolean isController() {
        return roles.contains(ProcessRole.CONTROLLER);
    }

    /** {@return the node's rack, or empty if it has none} */
    public Optional<String> rack() {
        return rack;
    }

    /**
     * Returns the node's advertised host in a network.
     *
     * @param network the network
     * @return the host, or empty if the node has none in that network
     */
    public Optional<String> host(String network) {
        return Optional.ofNullable(hosts.get(network));
    }

    /** {@return the node's advertised host in the internal network} */
    public String host() {
        return hosts.getOrDefault(Listener.INTERNAL, "kafka-" + nodeId);
    }

    /**
     * Returns this node's port override for a listener.
     *
     * @param listener the listener's name
     * @return the port, or empty if the node uses the listener's port
     */
    public OptionalInt port(String listener) {
        Integer port = ports.get(listener);
        return port == null ? OptionalInt.empty() : OptionalInt.of(port);
    }

    /** {@return the bind address, or an empty string for all interfaces} */
    public String bindAddress() {
        return bindAddress;
    }

    /** {@return the node's log dirs} */
    public List<String> logDirs() {
        return logDirs;
    }

    /** {@return whether the node's storage is persistent or ephemeral} */
    public Storage storage() {
        return storage;
    }

    /**
     * {@return the id of the node's metadata log dir, or empty if none was set} If the node is an initial voter of a dynamic quorum, its
     * storage is formatted with this id.
     */
    public Optional<Uuid> directoryId() {
        return directoryId;
    }

    /** {@return a builder initialized with this node} */
    public Builder toBuilder() {
        Builder builder = new Builder(nodeId, EnumSet.copyOf(roles));
        builder.rack = rack;
        builder.hosts.putAll(hosts);
        builder.ports.putAll(ports);
        builder.bindAddress = bindAddress;
        builder.logDirs.addAll(logDirs);
        builder.storage = storage;
        builder.directoryId = directoryId;
        builder.origin = origin;
        return builder;
    }

    TopologyNode withOrigin(Origin newOrigin) {
        Builder builder = toBuilder();
        builder.origin = newOrigin;
        return builder.build();
    }

    @Override
    public String toString() {
        return "node " + nodeId + " " + roles
                + rack.map(name -> " in rack " + name).orElse("");
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TopologyNode that && values().equals(that.values());
    }

    @Override
    public int hashCode() {
        return values().hashCode();
    }

    private List<?> values() {
        return List.of(nodeId, roles, rack, hosts, ports, bindAddress, logDirs, storage, directoryId, origin);
    }

    /** Builds a {@link TopologyNode}. */
    @CanIgnoreReturnValue
    public static final class Builder {
        private final int nodeId;
        private final Set<ProcessRole> roles;
        private Optional<String> rack = Optional.empty();
        private final Map<String, String> hosts = new TreeMap<>();
        private final Map<String, Integer> ports = new TreeMap<>();
        private String bindAddress = "";
        private final List<String> logDirs = new ArrayList<>();
        private Storage storage = Storage.PERSISTENT;
        private Optional<Uuid> directoryId = Optional.empty();
        private Origin origin = Origin.DECLARED;

        private Builder(int nodeId, Set<ProcessRole> roles) {
            if (nodeId < 0) {
                throw new IllegalArgumentException("Node id " + nodeId + ": must be 0 or more");
            }
            this.nodeId = nodeId;
            this.roles = roles;
        }

        /**
         * Sets the rack. If not set, the node has no rack.
         *
         * @param name a rack, zone or data hall
         * @return this builder
         */
        public Builder rack(String name) {
            if (name.isBlank()) {
                throw new IllegalArgumentException("Node " + nodeId
                        + ": the rack must not be blank, because Kafka treats an empty name as a separate rack."
                        + " Omit it instead.");
            }
            this.rack = Optional.of(name);
            return this;
        }

        /**
         * Sets the host advertised to other nodes and to clients in the internal network. The default is {@code kafka-<id>}.
         *
         * @param host a name or an address
         * @return this builder
         */
        public Builder host(String host) {
            return host(Listener.INTERNAL, host);
        }

        /**
         * Sets the host advertised to clients in a network. If not set, the node has no listeners in that network.
         *
         * @param network the network
         * @param host a name or an address
         * @return this builder
         */
        public Builder host(String network, String host) {
            if (host.isBlank() || Hosts.isRefusedAsAdvertised(host)) {
                throw new IllegalArgumentException("Node " + nodeId + ": host \"" + host
                        + "\" is not a connectable address. Use the name by which other nodes and clients reach it.");
            }
            hosts.put(network, host);
            return this;
        }

        /**
         * Overrides the port of a listener on this node. If not set, the listener's port is used.
         *
         * @param listener the listener's name
         * @param port the port
         * @return this builder
         */
        public Builder port(String listener, int port) {
            ports.put(listener, port);
            return this;
        }

        /**
         * Sets the bind address. If not set, the node binds to all interfaces.
         *
         * @param address an address of the machine
         * @return this builder
         */
        public Builder bindAddress(String address) {
            this.bindAddress = address;
            return this;
        }

        /**
         * Adds a log dir. If none is added, the node uses {@code /var/lib/kafka/data}.
         *
         * @param path the path of the log dir
         * @return this builder
         */
        public Builder logDir(String path) {
            logDirs.add(path);
            return this;
        }

        /**
         * Sets whether the node's storage is persistent or ephemeral. The default is persistent.
         *
         * @param kind the kind of its storage
         * @return this builder
         */
        public Builder storage(Storage kind) {
            this.storage = kind;
            return this;
        }

        /**
         * Sets the id of the node's metadata log dir. Each initial voter of a dynamic quorum needs this id. If not set, the topology
         * derives one from the cluster id and the node id.
         *
         * @param id the id
         * @return this builder
         */
        public Builder directoryId(Uuid id) {
            this.directoryId = Optional.of(id);
            return this;
        }

        /** {@return the node} */
        public TopologyNode build() {
            return new TopologyNode(this);
        }
    }
}
