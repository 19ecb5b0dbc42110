// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.link;

/** The kind of traffic on a link. */
public enum Traffic {
    /** From clients to a node. */
    CLIENT,
    /** Between brokers, mainly replication. */
    BROKER,
    /** From a broker or a controller to a controller. In ZooKeeper mode, from a broker to ZooKeeper. */
    CONTROLLER
}
