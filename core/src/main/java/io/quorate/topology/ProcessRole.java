// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import java.util.Locale;

/** The role of a node, as in {@code process.roles}. */
public enum ProcessRole {
    /** Stores records and serves clients. */
    BROKER,
    /** Votes in the metadata quorum. */
    CONTROLLER;

    /** {@return the role as Kafka spells it: {@code broker} or {@code controller}} */
    public String configValue() {
        return name().toLowerCase(Locale.ROOT);
    }
}
