// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.fault;

import io.quorate.testkit.link.Traffic;

/** The kinds of peer at the other end of a node's links. */
public enum Peers {
    /** The other brokers: replication, other inter-broker requests and, in ZooKeeper mode, requests from the controller. */
    BROKERS(Traffic.BROKER),
    /**
     * The controllers and, if the node is a controller, the brokers that connect to it: heartbeats, metadata and votes. In ZooKeeper mode
     * this means ZooKeeper: sessions, metadata and controller election.
     *
     * <p>A broker that is cut off from the controllers keeps serving outdated metadata, in which it is online and still a leader. If the
     * admin client of an assertion is connected to that broker, the assertion sees the outdated metadata. To prevent this, also cut the
     * broker off from {@link #CLIENTS}.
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
