// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

/**
 * The result of a liveness or readiness check, for an application's health endpoint.
 *
 * @param ok whether the check passed
 * @param reason a human-readable reason
 */
public record ProbeAnswer(boolean ok, String reason) {
    static ProbeAnswer yes(String reason) {
        return new ProbeAnswer(true, reason);
    }

    static ProbeAnswer no(String reason) {
        return new ProbeAnswer(false, reason);
    }
}
