// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.version;

/** A cluster's metadata mode, ZooKeeper or KRaft, which determines how it is upgraded. */
public enum Era {
    /**
     * ZooKeeper mode. A first rolling restart replaces the binaries and keeps the old {@code inter.broker.protocol.version}. A second
     * rolling restart raises the protocol version.
     */
    ZOOKEEPER,
    /** KRaft mode. One rolling restart replaces the binaries, and then feature levels are finalized. */
    KRAFT
}
