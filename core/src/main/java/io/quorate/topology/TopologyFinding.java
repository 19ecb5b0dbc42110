// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import io.quorate.result.Finding;

/** Something that works now and will cause trouble later. */
public sealed interface TopologyFinding extends Finding permits QuorumFinding, DurabilityFinding, NodeFinding {
    /** How bad it is. The worst comes first. */
    enum Severity {
        /** Records or the cluster are at risk in ordinary operation. */
        ERROR,
        /** A single failure does more harm than it must. */
        WARNING,
        /** Good to know. */
        INFO
    }

    /** {@return how bad it is} */
    Severity severity();

    /** {@return what is unwise, with the values} */
    String reason();

    /** {@return what to do about it} */
    @Override
    String remedy();

    /** {@return the level with the same name as the severity} */
    @Override
    default Level level() {
        return Level.valueOf(severity().name());
    }

    /** {@return the same as {@link #reason()}} */
    @Override
    default String message() {
        return reason();
    }

    /** {@return the finding on one line} */
    default String describe() {
        return severity() + ": " + reason() + ". " + remedy();
    }
}
