// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

/** The role of a node. The constants are in upgrade order. */
public enum NodeRole {
    /** A dedicated KRaft controller. */
    CONTROLLER,
    /** A controller and a broker in one process. */
    COMBINED,
    /** A broker without the KRaft controller role. In ZooKeeper mode every node has this role, including the elected controller. */
    BROKER;

    /**
     * Returns whether such a node votes in, or could lead, the metadata quorum.
     *
     * @return {@code true} for a controller, combined or not
     */
    public boolean isController() {
        return this != BROKER;
    }

    /**
     * Returns whether such a node holds replicas of topics.
     *
     * @return {@code true} for a broker, combined or not
     */
    public boolean isBroker() {
        return this != CONTROLLER;
    }
}
