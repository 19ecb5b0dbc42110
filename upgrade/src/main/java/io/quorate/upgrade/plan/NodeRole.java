// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

/** The role of a node. The constants are in upgrade order. */
public enum NodeRole {
    /** A dedicated KRaft controller. */
    CONTROLLER,
    /** A controller and a broker in one process. */
    COMBINED,
    /**
     * A broker without the KRaft controller role. In ZooKeeper mode, every node, including the elected controller, has the role
     * {@code BROKER}.
     */
    BROKER;

    /** {@return whether a node with this role is a KRaft controller, either dedicated or combined} */
    public boolean isController() {
        return this != BROKER;
    }

    /** {@return whether a node with this role is a broker, either dedicated or combined, and can therefore host replicas} */
    public boolean isBroker() {
        return this != CONTROLLER;
    }
}
