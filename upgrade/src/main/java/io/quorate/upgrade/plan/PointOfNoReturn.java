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
        /** There is no point of no return: every step can be rolled back. */
        NOWHERE,
        /** The upgrade becomes irreversible when the first broker starts without the old {@code inter.broker.protocol.version}. */
        PROTOCOL_ROLL,
        /** The upgrade becomes irreversible when the first irreversible feature level is finalized. */
        FINALIZATION
    }
}
