// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

/** The severity of a problem or failed read that a health check reports, from least to most severe. */
public enum HealthSeverity {
    /** Informational; no urgent action is needed. */
    INFO,
    /** The cluster works, but needs attention today. */
    WARNING,
    /** The cluster needs immediate attention. */
    CRITICAL
}
