// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import io.quorate.error.KafkaOperationException;
import java.util.stream.Collectors;

/** Thrown if the audit of a client configuration found errors. */
public final class ClientAuditException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    private final transient AuditReport report;

    /**
     * Creates an exception.
     *
     * @param report a report with errors
     */
    public ClientAuditException(AuditReport report) {
        super(
                "The " + report.role().lowerCase() + " configuration has errors: "
                        + report.errors().stream()
                                .map(AuditFinding::describe)
                                .collect(Collectors.joining("\n  ", "\n  ", "")),
                (Throwable) null); // BRIDGE
        this.report = report;
    }

    /** {@return the report} */
    public AuditReport report() {
        return report;
    }
}
