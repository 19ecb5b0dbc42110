// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

/**
 * The first step after which the old binaries can never run again.
 *
 * @param where the kind of step
 * @param description a sentence that names the exact step and the reason
 */
public record PointOfNoReturn(Where where, String description) {
    /** The kind of step that makes an upgrade irreversible. */
    public enum Where {
        /** There is none: every step can be rolled back. */
        NOWHERE,
        /** When the first broker starts without its {@code inter.broker.protocol.version} pin. */
        PROTOCOL_ROLL,
        /** When the first irreversible feature level is finalized. */
        FINALIZATION
    }
}
