// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.state;

import java.util.Locale;

/** Where a broker gets its metadata: from ZooKeeper or from the KRaft quorum. */
public enum BrokerMode {
    /** The broker uses ZooKeeper and has no KRaft quorum configured. */
    ZOOKEEPER,
    /** The broker uses ZooKeeper and accepts a KRaft controller ({@code zookeeper.metadata.migration.enable}). */
    MIGRATION,
    /** The broker uses the KRaft quorum ({@code process.roles}). */
    KRAFT;

    /** {@return the mode as human-readable text, for example {@code migration mode}} */
    public String describe() {
        return switch (this) {
            case ZOOKEEPER -> "ZooKeeper mode";
            case MIGRATION -> name().toLowerCase(Locale.ROOT) + " mode";
            case KRAFT -> "KRaft mode";
        };
    }
}
