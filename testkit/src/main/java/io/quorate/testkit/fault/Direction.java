// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.fault;

/**
 * Selects the connections that a network fault affects, based on which side opened them. The fault affects both directions of traffic on
 * each selected connection, because TCP needs acknowledgements. A one-way cut therefore means that one side cannot connect to the other.
 */
public enum Direction {
    /** Connections that the node opens to its peers. If they are cut, the node cannot fetch, but peers can still fetch from the node. */
    OUTGOING,
    /** Connections that peers open to the node. If they are cut, peers cannot fetch from the node, but the node can still fetch. */
    INCOMING,
    /** Connections opened by either side. */
    BOTH
}
