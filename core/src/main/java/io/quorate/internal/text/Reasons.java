// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.text;

import io.quorate.error.Causes;
import io.quorate.problem.HasProblems;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which type of exception the reason for a failure stands for. Records hold reasons as strings,
 * so the type is weakly attached to the identity of a private copy of the string. The text
 * is never parsed. Concatenation loses the type: use {@link #from} or {@link #concat}.
 *
 * <p>Only the type is kept. A cause repeats the start of the message that is thrown, so it cannot show what was redacted from that.
 */
public final class Reasons {
    private static final Map<Key, Function<String, Throwable>> TYPES = new ConcurrentHashMap<>();
    private static final ReferenceQueue<String> COLLECTED = new ReferenceQueue<>();

    private static final Function<String, Throwable> NOT_ALLOWED = PolicyViolationException::new;

    private Reasons() {}

    /** The reason for a change that the mode leaves out. Any other type wins in {@link #from}, because it is more specific. */
    public static String notAllowed(String text) {
        return typed(text, NOT_ALLOWED);
    }

    /** The text with this type, unless it already has one. */
    public static String typed(String text, Function<String, Throwable> type) {
        if (text == null || TYPES.containsKey(new Key(text))) {
            return text;
        }
        for (Object key = COLLECTED.poll(); key != null; key = COLLECTED.poll()) {
            TYPES.remove(key);
        }
        String copy = new String(text);
        TYPES.put(new Key(copy), type);
        return copy;
    }

    /**
     * Marks a reason as a failed login, so that layers that do not classify errors can ask {@link #isOfFailedLogin}. The reason keeps its
     * type, or else gets the given one.
     */
    public static String ofFailedLogin(String text, Function<String, Throwable> otherwise) {
        return typed(new String(text), new FailedLogin(TYPES.getOrDefault(new Key(text), otherwise)));
    }

    public static boolean isOfFailedLogin(String text) {
        var type = TYPES.get(new Key(text));
        return type instanceof FailedLogin
                || (type instanceof Carried carried && carried.problem().kind() == Problem.Kind.LOGIN_FAILED);
    }

    private record FailedLogin(Function<String, Throwable> type) implements Function<String, Throwable> {
        @Override
        public Throwable apply(String message) {
            return type.apply(message);
        }
    }

    /** The text with the type of the first Kafka API error in the chain of causes. */
    public static String causedBy(String text, Throwable error) {
        return Stream.iterate(error, Objects::nonNull, Throwable::getCause)
                .limit(10) // a chain can be circular
                .filter(ApiException.class::isInstance)
                .map(Throwable::getClass)
                .findFirst()
                .map(type -> typed(text, message -> create(type, message)))
                .orElseGet(() -> from(text, String.valueOf(error.getMessage())));
    }

    /** The text with the type of the first source that has one, unless it has its own. */
    public static String from(String text, Stream<String> sources) {
        return sources.flatMap(source -> Stream.ofNullable(TYPES.get(new Key(source))))
                .reduce((first, next) -> first.equals(NOT_ALLOWED) ? next : first)
                .map(type -> typed(text, type))
                .orElse(text);
    }

    public static String from(String text, String... sources) {
        return from(text, Stream.of(sources));
    }

    public static String concat(String... parts) {
        return from(String.join("", parts), parts);
    }

    public static String join(String separator, Collection<String> parts) {
        return from(String.join(separator, parts), parts.stream());
    }

    /** The exception that the message stands for, if any. Its own message is an untyped copy of the first line, which ends the chain. */
    public static @Nullable Throwable cause(String message) {
        Function<String, Throwable> type = TYPES.get(new Key(message));
        return type == null ? null : type.apply(new String(headline(message)));
    }

    /** A first line that ends in a colon says nothing without the next. */
    private static String headline(String message) {
        return message.replaceFirst("\\A(.*:)\\R\\s*", "$1 ")
                .lines()
                .findFirst()
                .orElse("");
    }

    private static Throwable create(Class<? extends Throwable> type, String message) {
        try {
            return type.getConstructor(String.class).newInstance(message);
        } catch (ReflectiveOperationException _) {
            return new ApiException(message);
        }
    }

    private static final class Key extends WeakReference<String> {
        private final int hash;

        Key(String text) {
            super(text, COLLECTED);
            this.hash = System.identityHashCode(text);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return this == other || (other instanceof Key key && !refersTo(null) && refersTo(key.get()));
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }

    /** A bridge: the problem that a typed string stands for. */
    public static Reason toProblem(Subject subject, String text) {
        if (TYPES.get(new Key(text)) instanceof Carried carried) {
            return carried.problem().withMessage(text).about(subject);
        }
        Throwable cause = cause(text);
        Reason reason = cause == null
                ? Reason.of(Problem.Kind.FAILED, subject, text)
                : cause instanceof HasProblems
                        ? Reason.causedBy(cause, subject, text)
                        : Reason.of(cause.getClass(), subject, text);
        return isOfFailedLogin(text) ? reason.withKind(Problem.Kind.LOGIN_FAILED) : reason;
    }

    /** A bridge: the message of a problem as a typed string. */
    public static String carry(Problem problem) {
        String text = new String(problem.message());
        return Causes.of(problem, "") == null ? text : typed(text, new Carried(problem));
    }

    private record Carried(Problem problem) implements Function<String, Throwable> {
        @Override
        public Throwable apply(String message) {
            return Objects.requireNonNull(Causes.of(problem, message));
        }
    }
}
