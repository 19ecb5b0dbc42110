// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.planning;

import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/**
 * Words the outcome of validating a planned change of topics, configs or access that brokers would reject, or could not validate.
 */
public final class Rejections {
    private static final String PREFIX = "brokers would reject the change: ";

    private Rejections() {}

    /** Returns the problem of a change that brokers would reject for this cause. It has the cause's kind, subject and error type. */
    public static Reason rejection(Problem cause) {
        return cause.withMessage(PREFIX + cause.message());
    }

    /** Returns the problem of a change that brokers would reject with an {@link InvalidConfigurationException}. */
    public static Reason rejection(Subject subject, String cause) {
        return rejection(Reason.of(InvalidConfigurationException.class, subject, cause));
    }

    /** Returns what is unverified about a change that stays in the plan although brokers could not validate it. */
    public static Reason unvalidated(Problem cause) {
        return cause.withMessage(unvalidatedNote(cause.message()));
    }

    /** Returns the note for a change that stays in the plan although brokers could not validate it. */
    public static String unvalidatedNote(String cause) {
        return "not validated by brokers: " + cause;
    }
}
