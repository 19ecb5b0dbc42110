// SPDX-License-Identifier: Apache-2.0
package io.quorate.problem;

import java.util.Optional;
import java.util.logging.Level;

/**
 * Why something was refused, has failed, or could not be verified. Plans, results and exceptions all {@linkplain HasProblems list theirs}.
 * Act on the {@link #kind()}, which is the same for the same trouble in every feature, and show the {@link #message()}.
 */
public interface Problem extends Finding {
    /** What went wrong, as far as a program can act on it. */
    enum Kind {
        /** The principal lacks an ACL. */
        DENIED,
        /** The TLS handshake or the authentication has failed. */
        LOGIN_FAILED,
        /** A broker did not respond in time, or is not ready. The same call may succeed later. */
        UNREACHABLE,
        /** A topic, a group or another resource does not exist. */
        NOT_FOUND,
        /** The resource already exists, or somebody else uses it: a consumer, a reassignment, a claim or another run. */
        CONFLICT,
        /** The change has a risk that the caller has not accepted. */
        NEEDS_CONSENT,
        /** The cluster has changed since the plan was made, or the plan is for another cluster. Plan again. */
        OUTDATED,
        /** The request is wrong, or the brokers reject it. */
        INVALID,
        /** The change would do harm in the cluster's present state, or the mode does not allow it. No consent lifts this. */
        UNSAFE,
        /** The cluster, the client library or the lifecycle does not offer what is needed. */
        UNSUPPORTED,
        /** A write was not confirmed, and may have been applied. Read the state before you try again. */
        OUTCOME_UNKNOWN,
        /** Anything else, including a run that was stopped before it reached its goal. */
        FAILED
    }

    /** {@return what went wrong} */
    Kind kind();

    /** {@return what the problem is about} */
    Subject subject();

    /**
     * {@return the type of the exception that Kafka's client throws for this problem, if it has one} The type is the same if Quorate found
     * the problem before a broker did. The exception itself is not kept, because its message may quote a secret.
     */
    default Optional<Class<? extends Throwable>> errorType() {
        return Optional.empty();
    }

    /** {@return {@code ERROR}} */
    @Override
    default Level level() {
        return Level.ERROR;
    }

    /** {@return an empty string, for a problem whose message includes the remedy} */
    @Override
    default String remedy() {
        return "";
    }

    /**
     * {@return the same problem in other words}
     *
     * @param message the new message
     */
    default Reason withMessage(String message) {
        return new Reason(kind(), subject(), message, errorType());
    }
}
