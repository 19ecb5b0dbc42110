// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.fault;

/**
 * Selects the connections of a fault by the side that opens them. TCP needs acknowledgements, so a connection cannot fail
 * in one direction only. A one-way fault means that one side cannot connect to the other.
 */
public enum Direction {
    /** Connections that the node opens to others: it cannot fetch, but can be fetched from. */
    OUTGOING,
    /** Connections that others open to the node: it cannot be fetched from, but can fetch. */
    INCOMING,
    /** Connections opened by either side. */
    BOTH
}
