// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.link;

/** Names the ends of a test cluster's network links that are no Kafka nodes. */
public final class Link {
    /** The pseudo node id that represents ZooKeeper. */
    public static final int ZOOKEEPER = -1;

    private Link() {}
}
