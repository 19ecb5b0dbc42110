// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.internal.text.Reasons;
import io.quorate.result.OperationResult;
import org.apache.kafka.common.KafkaException;

/** The result that a feature returns for a simple write, such as deleting a password, which has no details beyond its text. */
public record WriteOutcome(boolean isSuccess, String describe) implements OperationResult {
    public static WriteOutcome done(String text) {
        return new WriteOutcome(true, text);
    }

    /** Nothing was written. {@code what} is a verb phrase, such as "delete the password of user shop". */
    public static WriteOutcome refused(String what, String reason) {
        return new WriteOutcome(false, Reasons.from("Did not " + what + ": " + reason, reason));
    }

    /**
     * The outcome of a write that ended with this error. If there was no response, the text says that the write may have been applied;
     * otherwise it is {@link #refused}.
     */
    public static WriteOutcome failed(String what, KafkaException error) {
        return AdminErrors.classify(error) == AdminErrors.Kind.OUTCOME_UNKNOWN
                ? new WriteOutcome(
                        false,
                        Reasons.causedBy(
                                "Outcome unknown: the request to " + what + " may have been applied ("
                                        + AdminErrors.reason(error) + "). Read the state before you try again.",
                                error))
                : refused(what, AdminErrors.reason(error));
    }
}
