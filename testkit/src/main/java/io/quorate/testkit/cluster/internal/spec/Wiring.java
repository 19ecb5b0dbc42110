// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.spec;

/** What is between a listener and those who connect to it. */
public enum Wiring {
    /** Nothing. */
    DIRECT,
    /** A proxy of this JVM. */
    PROXIED
}
