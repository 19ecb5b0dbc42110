// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.spec;

/** How clients and other nodes reach a node's listeners. */
public enum Wiring {
    /** They connect directly. */
    DIRECT,
    /** They connect through a proxy in this JVM, which can inject network faults. */
    PROXIED
}
