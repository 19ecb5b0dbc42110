// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import io.quorate.error.KafkaOperationException;
import io.quorate.internal.text.Lines;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;

/** Thrown if the audit of a client configuration found errors. */
public final class ClientAuditException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    private final transient AuditReport report;

    /**
     * Creates an exception.
     *
     * @param report a report with errors
     */
    ClientAuditException(AuditReport report) {
        super(
                Lines.under(
                        "The " + report.role().lowerCase() + " configuration has errors: ",
                        "  ",
                        report.errors().stream().map(AuditFinding::describe).toList()),
                report.errors().stream()
                        .map(error -> Reason.of(
                                Problem.Kind.INVALID,
                                new Subject.Other(report.role().lowerCase() + " configuration"),
                                error.describe()))
                        .toList());
        this.report = report;
    }

    /** {@return the report} */
    public AuditReport report() {
        return report;
    }
}
