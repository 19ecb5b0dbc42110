// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Reads typed values (text, numbers, durations, mappings) from {@link Declared} nodes. An invalid value does not throw: it is recorded as a
 * problem with its place, so that one error can list all problems of a file. The parameter {@code what} names the value in messages.
 */
final class DeclarationReader {
    private static final int MOST_PROBLEMS = 1_000;

    private final List<String> problems = new ArrayList<>();
    private final Verbatim verbatim = new Verbatim();

    Verbatim verbatim() {
        return verbatim;
    }

    List<String> problems() {
        return problems;
    }

    void addProblem(Declared at, String text) {
        if (problems.size() < MOST_PROBLEMS) {
            problems.add(at.place() + ": " + text);
        } else if (problems.size() == MOST_PROBLEMS) {
            problems.add(at.place() + ": there are more problems; the first " + MOST_PROBLEMS + " are listed");
        }
    }

    /**
     * Returns the entries of a mapping. A key that is not in {@code known} is skipped and recorded as a problem, unless it begins with
     * {@code x-}: such keys hold values that a file reuses in several places. An empty {@code known} allows every key.
     */
    Map<String, Declared> mapping(Declared value, String what, Set<String> known) {
        Map<String, Declared> entries = new LinkedHashMap<>();
        Optional<List<Declared.Member>> members = value.members();
        if (members.isEmpty()) {
            addProblem(value, what + " must be a mapping of keys to values");
            return entries;
        }
        for (Declared.Member member : members.get()) {
            Optional<String> key = member.key().text();
            if (key.isEmpty()) {
                addProblem(member.key(), "a key of " + what + " must be text");
            } else if (!known.isEmpty() && !known.contains(key.get())) {
                if (!key.get().startsWith("x-")) {
                    addProblem(
                            member.key(),
                            what + " has unknown key '" + key.get() + "'; expected one of " + new TreeSet<>(known));
                }
            } else if (entries.putIfAbsent(key.get(), member.value()) != null) {
                addProblem(member.key(), what + " has '" + key.get() + "' twice; keep one");
            }
        }
        return entries;
    }

    Optional<String> text(Declared value, String what) {
        Optional<String> text = value.text();
        if (text.isEmpty()) {
            addProblem(value, what + " must be a single value");
        }
        return text;
    }

    /**
     * Returns the text of a value. If {@code findMistake} returns a reason, the value is also recorded as a likely mistake in
     * {@link Verbatim}.
     */
    Optional<String> text(Declared value, String what, Function<String, Optional<String>> findMistake) {
        Optional<String> text = text(value, what);
        text.ifPresent(
                found -> findMistake.apply(found).ifPresent(why -> verbatim.addLikelyMistake(value, what, found, why)));
        return text;
    }

    /**
     * The value of a topic config. Only for the cleanup policy does Kafka give a blank a meaning other than the default. The policy
     * refuses a blank number or boolean, and brokers refuse a blank codec or timestamp type.
     */
    Optional<String> config(Declared value, String key) {
        if (!key.equals("cleanup.policy")) {
            return text(value, key);
        }
        if (value.isBlank()) {
            addProblem(
                    value,
                    key + " has no value, so Kafka would never delete or compact records; write delete or compact, or"
                            + " remove the key. If an empty policy is meant, write '[]' with the quotes");
            return Optional.empty();
        }
        boolean isEmptyList = value.items().filter(List::isEmpty).isPresent()
                || value.text().filter("[]"::equals).isPresent();
        return isEmptyList ? Optional.of("") : text(value, key);
    }

    OptionalInt number(Declared value, String what) {
        Optional<String> text = text(value, what);
        try {
            return text.isPresent() ? OptionalInt.of(Integer.parseInt(text.get())) : OptionalInt.empty();
        } catch (NumberFormatException _) {
            addProblem(value, what + " must be an integer, not '" + text.orElse("") + "'");
            return OptionalInt.empty();
        }
    }

    /** Reads a boolean. Anything but true or false is recorded as a problem, and counts as false. */
    boolean readBoolean(Declared value, String what) {
        String text = text(value, what).orElse("false").toLowerCase(Locale.ROOT);
        if (!text.equals("true") && !text.equals("false")) {
            addProblem(value, what + " must be true or false, not '" + text + "'");
        }
        return text.equals("true");
    }

    /** Reads a duration such as 7d, 12h, 30m, 15s or 200ms, or one in ISO 8601 such as P7D. */
    Optional<Duration> duration(Declared value, String what) {
        Optional<String> text = text(value, what);
        if (reportIfAmbiguousTime(value, what)) {
            return Optional.empty();
        }
        try {
            return text.map(DurationText::parse);
        } catch (DateTimeParseException | ArithmeticException _) {
            addProblem(
                    value, what + " must be a duration such as 7d, 12h, 30m or PT36H, not '" + text.orElse("") + "'");
            return Optional.empty();
        }
    }

    /** Records a problem and returns true for a time such as 6M, which could mean months or minutes. */
    boolean reportIfAmbiguousTime(Declared value, String what) {
        Optional<String> why = value.text().flatMap(DurationText::ambiguity);
        why.ifPresent(text -> addProblem(value, what + " " + text));
        return why.isPresent();
    }

    /**
     * Passes the value to the setter. If that throws an {@link IllegalArgumentException}, records its message as a problem at the node's
     * place.
     */
    <T> void applyOrReport(Declared at, T value, Consumer<T> setter) {
        try {
            setter.accept(value);
        } catch (IllegalArgumentException e) {
            addProblem(at, String.valueOf(e.getMessage()));
        }
    }
}
