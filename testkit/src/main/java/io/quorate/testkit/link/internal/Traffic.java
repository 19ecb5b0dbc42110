// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.link.internal;

/** The kind of traffic on a network link of a test cluster. */
public enum Traffic {
    /** Traffic from clients to a node. */
    CLIENT,
    /** Traffic between brokers, mainly replication. */
    BROKER,
    /** Traffic from a broker or a controller to a controller. In ZooKeeper mode, this is the traffic from a broker to ZooKeeper. */
    CONTROLLER
}
