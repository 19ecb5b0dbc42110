// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import io.quorate.problem.Finding;

/** A risk in a valid topology, which is the layout of a cluster's nodes, racks and listeners. See {@link ClusterTopology#check()}. */
public sealed interface TopologyFinding extends Finding permits ControllerFinding, DurabilityFinding, NodeFinding {
    /** The severity of a finding, from most to least severe. */
    enum Severity {
        /** Records or the cluster are at risk in ordinary operation. */
        ERROR,
        /** A single failure causes avoidable damage. */
        WARNING,
        /** Informational only. */
        INFO
    }

    /** {@return the severity} */
    Severity severity();

    /** {@return a description of the risk, with the relevant values} */
    @Override
    String message();

    /** {@return the remedy} */
    @Override
    String remedy();

    /** {@return the {@code Level} constant that has the same name as {@link #severity()}} */
    @Override
    default Level level() {
        return Level.valueOf(severity().name());
    }

    /** {@return the finding on one line} */
    default String describe() {
        return severity() + ": " + message() + ". " + remedy();
    }
}
