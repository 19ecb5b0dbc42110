// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster;

/** How the voters of the metadata quorum are configured. */
public enum Quorum {
    /** Voters are fixed by {@code controller.quorum.voters}, which is the same on every node. */
    STATIC,
    /** Voters are stored in the metadata log, and can be added and removed (KIP-853, Kafka 3.9 and later). */
    DYNAMIC
}
