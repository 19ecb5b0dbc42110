// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.version;

/** A cluster's metadata mode, ZooKeeper or KRaft, which determines how it is upgraded. */
public enum Era {
    /** ZooKeeper mode: {@code inter.broker.protocol.version} is pinned for a first roll and raised in a second. */
    ZOOKEEPER,
    /** KRaft mode: binaries are rolled once, then feature levels are finalized. */
    KRAFT
}
