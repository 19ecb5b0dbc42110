// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

/** The severity of a problem that {@link ClientAudit} found in the configuration of a Kafka client. */
public enum Severity {
    /** The client will not start, will lose data or stall when a broker is lost, or is not known to meet a goal that forbids loss. */
    ERROR,
    /** The setting will eventually cause a problem. */
    WARNING,
    /** Informational only. */
    INFO
}
