// SPDX-License-Identifier: Apache-2.0
package io.quorate.access.apply;

import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.result.ChangeResult;
import io.quorate.result.OperationResult;
import java.util.List;
import org.apache.kafka.common.KafkaException;

/** Makes the results of single changes of access, for {@link Passwords} and {@link AccessReconciler}. */
final class AccessOutcomes {
    private AccessOutcomes() {}

    /** Nothing was written. {@code what} is a verb phrase, such as "delete the password of user shop". */
    static ChangeResult refused(String what, Reason reason) {
        String text = "Did not " + what + ": " + reason.message();
        return ChangeResult.notMade(text, reason.withMessage(Text.printable(text)));
    }

    /** A write ended with this error. If there was no response, the text says that the write may have been applied. */
    static ChangeResult failed(String what, Subject subject, KafkaException error) {
        Reason problem = AdminErrors.writeProblem(subject, error);
        if (problem.kind() != Problem.Kind.OUTCOME_UNKNOWN) {
            return refused(what, problem);
        }
        String text = "Outcome unknown: the request to " + what + " may have been applied (" + problem.message()
                + "). Read the state before you try again.";
        return ChangeResult.notMade(text, problem.withMessage(Text.printable(text)));
    }

    /** A write was accepted, but brokers did not report its effect in time. */
    static ChangeResult unconfirmed(Subject subject, String text) {
        return new ChangeResult(
                subject,
                OperationResult.Changed.ALL,
                text,
                List.of(Reason.of(Problem.Kind.UNREACHABLE, subject, text)),
                List.of());
    }
}
