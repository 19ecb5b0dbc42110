// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.fault;

import io.quorate.testkit.link.internal.Traffic;

/** The kinds of peer at the other end of a node's connections, for use with {@link LinkFaults}. */
public enum Peers {
    /**
     * The other brokers. These connections carry replication and other inter-broker requests. In ZooKeeper mode, they also carry requests
     * from the controller.
     */
    BROKERS(Traffic.BROKER),
    /**
     * The controllers. If the node is itself a controller, its peers also include the brokers that connect to it. These connections carry
     * heartbeats, metadata and votes. In ZooKeeper mode, this constant selects the connections to ZooKeeper, which are used for sessions,
     * metadata and controller election.
     *
     * <p>A broker that is cut off from the controllers keeps serving outdated metadata, in which it is online and still a leader. If your
     * test checks the cluster's state with an admin client, that client may get the outdated metadata from this broker. To prevent this,
     * also cut the broker off from {@link #CLIENTS}.
     */
    CONTROLLERS(Traffic.CONTROLLER),
    /** Producers, consumers and admin clients. */
    CLIENTS(Traffic.CLIENT);

    private final Traffic traffic;

    Peers(Traffic traffic) {
        this.traffic = traffic;
    }

    Traffic traffic() {
        return traffic;
    }
}
