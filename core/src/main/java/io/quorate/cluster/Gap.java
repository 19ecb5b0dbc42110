// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Something that could not be read from the cluster, and why.
 *
 * <p>If Quorate throws an exception because of a gap, the cause is a new exception of the same type as the Kafka error that prevented the
 * read. Some gaps have no Kafka error, such as those that you construct yourself. The type is then {@code AuthorizationException} for a
 * {@code DENIED} gap, and {@code TimeoutException} for an {@code UNREACHABLE} gap.
 *
 * @param category the category of the failure, such as a missing resource, denied access or a timeout
 * @param reason the subject, the kind and the type of the error, with the error's own message
 * @param diagnosis why the client cannot connect, if that was found out; the {@link #cause()} ends with it
 * @param needsNewerClient whether only the kafka-clients on the class path is too old, so that the cluster may have data that was not
 *     read. If instead the cluster lacks the feature, the requested data does not exist
 */
public record Gap(Category category, Reason reason, Optional<Diagnosis> diagnosis, boolean needsNewerClient)
        implements Problem {
    /**
     * Why a client cannot connect.
     *
     * @param summary what was found
     * @param remedy what to change
     */
    public record Diagnosis(String summary, String remedy) {
        /**
         * {@return a message, followed by this diagnosis}
         *
         * @param message the message of an error
         */
        public String addTo(String message) {
            return message + " Diagnosis: " + summary + " Remedy: " + remedy;
        }
    }

    /** Why something could not be read. */
    public enum Category {
        /** The principal is not authorized to read the data. */
        DENIED,
        /** No response arrived in time. */
        UNREACHABLE,
        /**
         * The brokers are too old to support the request, the feature is disabled, or the kafka-clients on the class path is too old to
         * send the request (see {@link Gap#needsNewerClient()}).
         */
        UNSUPPORTED,
        /** The resource was not found, for example because it was deleted after it was listed. */
        VANISHED,
        /** Any other error. */
        FAILED,
        /** The data was not requested. */
        NOT_ASKED
    }

    /**
     * Creates a gap.
     *
     * @param category why it could not be read
     * @param problem its subject, kind and error
     */
    public Gap(Category category, Problem problem) {
        this(
                category,
                problem.withMessage(problem instanceof Gap gap ? gap.cause() : problem.message()),
                Optional.empty(),
                false);
    }

    /**
     * Creates a gap without an error of Kafka.
     *
     * @param subject the requested data, for example the configs of a topic
     * @param category why it could not be read
     * @param cause what was seen
     */
    public Gap(Subject subject, Category category, String cause) {
        this(
                category,
                switch (category) {
                    case DENIED -> Reason.of(AuthorizationException.class, subject, cause);
                    case UNREACHABLE -> Reason.of(TimeoutException.class, subject, cause);
                    case UNSUPPORTED -> Reason.of(Kind.UNSUPPORTED, subject, cause);
                    case VANISHED -> Reason.of(Kind.NOT_FOUND, subject, cause);
                    case FAILED, NOT_ASKED -> Reason.of(Kind.FAILED, subject, cause);
                });
    }

    /**
     * Creates a gap whose subject is only words, as a {@link Subject.Other}.
     *
     * @param subject the requested data, for example {@code quorum}
     * @param category why it could not be read
     * @param cause what was seen
     */
    public Gap(String subject, Category category, String cause) {
        this(new Subject.Other(subject), category, cause);
    }

    @Override
    public Kind kind() {
        return reason.kind();
    }

    @Override
    public Subject subject() {
        return reason.subject();
    }

    @Override
    public Optional<Class<? extends Throwable>> errorType() {
        return reason.errorType();
    }

    /** {@return the error's message, followed by any diagnosis} */
    public String cause() {
        return diagnosis.map(found -> found.addTo(reason.message())).orElse(reason.message());
    }

    /** {@return the same text as {@link #describe()}} */
    @Override
    public String message() {
        return describe();
    }

    /**
     * {@return the same failure as a gap in other data}
     *
     * @param otherSubject that data
     */
    public Gap about(Subject otherSubject) {
        return new Gap(category, reason.about(otherSubject), diagnosis, needsNewerClient);
    }

    /**
     * {@return the same gap with another error message}
     *
     * @param change makes the new message from the present one, which lacks the diagnosis
     */
    public Gap reworded(UnaryOperator<String> change) {
        return new Gap(category, reason.withMessage(change.apply(reason.message())), diagnosis, needsNewerClient);
    }

    /**
     * {@return the same gap with this diagnosis in place of any earlier one}
     *
     * @param found the diagnosis, or empty for the gap as Kafka reported it
     */
    public Gap withDiagnosis(Optional<Diagnosis> found) {
        return new Gap(category, reason, found, needsNewerClient);
    }

    /**
     * Returns the {@link #subject()} of a gap for a topic that could not be read.
     *
     * @param name the topic
     * @return the subject
     */
    public static Subject topicSubject(String name) {
        return new Subject.Topic(name);
    }

    /**
     * Returns the {@link #subject()} of a gap for topic configs that could not be read.
     *
     * @param name the topic
     * @return the subject
     */
    public static Subject topicConfigsSubject(String name) {
        return new Subject.Part("configs", topicSubject(name));
    }

    /**
     * Returns a gap for a request that the kafka-clients on the class path is too old to send.
     *
     * @param subject the requested data
     * @param needed the first kafka-clients version that supports the request
     * @param present the version on the class path
     * @return an {@code UNSUPPORTED} gap
     */
    public static Gap ofOldClient(Subject subject, String needed, String present) {
        String cause = "needs kafka-clients " + needed + " or newer; " + present + " is on the class path";
        return new Gap(Category.UNSUPPORTED, Reason.of(Kind.UNSUPPORTED, subject, cause), Optional.empty(), true);
    }

    /** {@return a human-readable description, for example {@code quorum: UNREACHABLE (TimeoutException: ...)}} */
    public String describe() {
        String cause = cause();
        Subject subject = subject();
        // What is not found may never have existed, as after a typo.
        if (category == Category.VANISHED) {
            return Text.printable(
                    subject + ": " + (cause.startsWith("not found") ? cause : "not found (" + cause + ")"));
        }
        return Text.printable(subject + ": " + category + " (" + cause + ")");
    }

    /** {@return the same text as {@link #describe()}} */
    @Override
    public String toString() {
        return describe();
    }
}
