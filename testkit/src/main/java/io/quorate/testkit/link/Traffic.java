// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.link;

/** The kind of traffic on a link. */
public enum Traffic {
    /** From clients to a node. */
    CLIENT,
    /** Between brokers, mainly replication. */
    BROKER,
    /** To a controller, from brokers and from other controllers; to ZooKeeper, from brokers. */
    CONTROLLER
}
