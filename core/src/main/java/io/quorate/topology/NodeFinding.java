// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import io.quorate.internal.text.Text;
import java.util.List;

/** A risk in a topology, which is the layout of a cluster. The risk concerns the nodes, their addresses or their properties. */
public sealed interface NodeFinding extends TopologyFinding
        permits NodeFinding.RackMissing,
                NodeFinding.EphemeralStorage,
                NodeFinding.UnencryptedListener,
                NodeFinding.UnreachableBrokers,
                NodesShareAddress,
                OpenControllerListener,
                PropertyFinding,
                UnknownControllerRacks {
    /**
     * Some brokers have a rack and some have none.
     *
     * @param nodeIds the brokers without a rack
     */
    record RackMissing(List<Integer> nodeIds) implements NodeFinding {
        /** Copies the list. */
        public RackMissing {
            nodeIds = List.copyOf(nodeIds);
        }

        @Override
        public Severity severity() {
            return Severity.WARNING;
        }

        @Override
        public String message() {
            return "no rack is set on " + Text.named("broker", nodeIds)
                    + ", unlike the others: replicas of a partition can then share a rack";
        }

        @Override
        public String remedy() {
            return "Set a rack on every broker. Existing topics change only with a reassignment.";
        }
    }

    /**
     * Nodes use ephemeral storage, which is lost when they are moved or recreated.
     *
     * @param nodeIds the nodes
     */
    record EphemeralStorage(List<Integer> nodeIds) implements NodeFinding {
        /** Copies the list. */
        public EphemeralStorage {
            nodeIds = List.copyOf(nodeIds);
        }

        @Override
        public Severity severity() {
            return Severity.ERROR;
        }

        @Override
        public String message() {
            return "storage is ephemeral on " + Text.named("node", nodeIds)
                    + ": acknowledged records and quorum state are lost when a node is moved" + " or recreated";
        }

        @Override
        public String remedy() {
            return "For a new cluster, use persistent storage. A running node would lose its data with a new volume:"
                    + " add a persistent node under a new id, and empty and retire the old one (docs/one-to-three.md).";
        }
    }

    /**
     * A listener outside the internal network is not encrypted. The internal network is the one in which the nodes reach each other.
     *
     * @param listener its name
     * @param network the network
     */
    record UnencryptedListener(String listener, String network) implements NodeFinding {
        @Override
        public Severity severity() {
            return Severity.WARNING;
        }

        @Override
        public String message() {
            return "listener " + listener + " for network " + network + " is not encrypted";
        }

        @Override
        public String remedy() {
            return "For a new cluster, use SSL or SASL_SSL outside the internal network. In a running one, add such a"
                    + " listener, move the clients to it, and then remove this one (docs/upgrades/tls.md).";
        }
    }

    /**
     * Clients in a network can reach only some of the brokers.
     *
     * @param network the network
     * @param nodeIds the brokers that have no host name in that network
     */
    record UnreachableBrokers(String network, List<Integer> nodeIds) implements NodeFinding {
        /** Copies the list. */
        public UnreachableBrokers {
            nodeIds = List.copyOf(nodeIds);
        }

        @Override
        public Severity severity() {
            return Severity.ERROR;
        }

        @Override
        public String message() {
            return Text.named("broker", nodeIds) + Text.plural(nodeIds.size(), " is", " are")
                    + " not reachable from network " + network
                    + ", but others are: clients in that network fail on every partition that these brokers lead";
        }

        @Override
        public String remedy() {
            return "Give every broker a host in that network.";
        }
    }
}
