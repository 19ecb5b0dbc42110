// SPDX-License-Identifier: Apache-2.0
package io.quorate.problem;

import io.quorate.internal.text.Text;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.security.auth.login.LoginException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.SaslAuthenticationException;

/**
 * A problem that has no details beyond those of every {@link Problem}.
 *
 * <p>{@code of}, {@code needsConsent} and {@code outdated} make the message one line: they write line breaks and other control characters,
 * which a name in it may have, as Unicode escapes. The constructor, {@link #withMessage} and {@link #causedBy} take a finished text as it is.
 *
 * @param kind what went wrong
 * @param subject what it is about
 * @param message what was seen, and what to do
 * @param errorType the type of Kafka's exception for it, if there is one
 */
public record Reason(Kind kind, Subject subject, String message, Optional<Class<? extends Throwable>> errorType)
        implements Problem {
    /** A chain of causes can be circular. */
    private static final int MAX_CAUSES = 10;

    /**
     * {@return a problem for which Kafka has no exception}
     *
     * @param kind what went wrong
     * @param subject what it is about
     * @param message what was seen, and what to do
     */
    public static Reason of(Kind kind, Subject subject, String message) {
        return new Reason(kind, subject, Text.printable(message), Optional.empty());
    }

    /**
     * {@return the problem for which Kafka throws this type of exception}
     *
     * @param errorType that type, from which the kind follows
     * @param subject what it is about
     * @param message what was seen, and what to do
     */
    public static Reason of(Class<? extends Throwable> errorType, Subject subject, String message) {
        return new Reason(ErrorKinds.of(errorType), subject, Text.printable(message), Optional.of(errorType));
    }

    /**
     * {@return a problem of the kind {@link Kind#NEEDS_CONSENT}}
     *
     * @param subject what it is about
     * @param message what was seen, and what to do
     */
    public static Reason needsConsent(Subject subject, String message) {
        return of(Kind.NEEDS_CONSENT, subject, message);
    }

    /**
     * {@return a problem of the kind {@link Kind#OUTDATED}}
     *
     * @param subject what it is about
     * @param message what was seen, and what to do
     */
    public static Reason outdated(Subject subject, String message) {
        return of(Kind.OUTDATED, subject, message);
    }

    /**
     * {@return the problem that an exception stands for} The first of Quorate's or Kafka's exceptions in the chain of causes decides.
     *
     * @param error the exception
     * @param subject what it is about
     * @param message what was seen, and what to do
     */
    public static Reason causedBy(Throwable error, Subject subject, String message) {
        List<Throwable> chain = Stream.iterate(error, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .toList();
        Optional<Reason> known = chain.stream()
                .flatMap(link -> switch (link) {
                    case HasProblems ours ->
                        ours
                                .decisiveProblem()
                                .map(problem -> problem.withMessage(message).about(subject))
                                .stream();
                    case ApiException _ -> Stream.of(of(link.getClass(), subject, message));
                    default -> Stream.<Reason>empty();
                })
                .findFirst();
        // A client whose login module gets no token or ticket cannot even be created, so Kafka has no API error for
        // that.
        if (chain.stream()
                .anyMatch(link ->
                        ErrorKinds.of(link.getClass()) == Kind.LOGIN_FAILED || link instanceof LoginException)) {
            return known.filter(reason -> reason.errorType.isPresent())
                    .orElseGet(() -> of(SaslAuthenticationException.class, subject, message))
                    .withKind(Kind.LOGIN_FAILED)
                    .withMessage(message);
        }
        return known.orElseGet(() ->
                        of(error instanceof IllegalArgumentException ? Kind.INVALID : Kind.FAILED, subject, message))
                .withMessage(message);
    }

    /**
     * {@return the same problem with another subject}
     *
     * @param otherSubject that subject
     */
    public Reason about(Subject otherSubject) {
        return new Reason(kind, otherSubject, message, errorType);
    }

    /**
     * {@return the same problem with another kind, such as {@link Kind#OUTCOME_UNKNOWN} for a timeout of a write}
     *
     * @param otherKind that kind
     */
    public Reason withKind(Kind otherKind) {
        return new Reason(otherKind, subject, message, errorType);
    }

    /** {@return the message} */
    @Override
    public String toString() {
        return message;
    }
}
