// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import io.quorate.internal.topic.InternalTopics;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/** One topic's name, or a pattern of names. */
final class TopicNames {
    private static final Pattern LEGAL = Pattern.compile("[a-zA-Z0-9._-]+");
    /** Kafka's Topic.MAX_NAME_LENGTH: the name of a directory, with room for the partition and a suffix. */
    private static final int LONGEST = 249;

    private final @Nullable String name;
    private final Pattern pattern;

    private TopicNames(@Nullable String name, Pattern pattern) {
        this.name = name;
        this.pattern = pattern;
    }

    static TopicNames exactly(String name) {
        List<String> problems = problems(name);
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException(
                    "Invalid topic name '" + name + "': " + String.join("; ", problems) + ".");
        }
        return new TopicNames(name, Pattern.compile(Pattern.quote(name)));
    }

    static TopicNames matching(String pattern) {
        try {
            return new TopicNames(null, Pattern.compile(pattern));
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(
                    "Invalid topic pattern '" + pattern + "': not a regular expression (" + e.getDescription()
                            + " at index " + e.getIndex() + ").",
                    e);
        }
    }

    /** Checks Kafka's rules for topic names, and that the name is not that of an internal topic, which cannot be declared. */
    private static List<String> problems(String name) {
        List<String> problems = new ArrayList<>();
        if (name.length() > LONGEST) {
            problems.add("it has " + name.length() + " characters, but Kafka allows at most " + LONGEST);
        }
        if (!LEGAL.matcher(name).matches() || name.equals(".") || name.equals("..")) {
            problems.add("a name may contain only letters, digits, '.', '_' and '-', and must not be '.' or '..'");
        }
        if (InternalTopics.contains(name)) {
            problems.add("it is one of Kafka's internal topics; use TopicRules to check it");
        }
        return problems;
    }

    /** Returns the name as it appears in metrics. Brokers refuse two topics whose names are equal in this form. */
    static String folded(String topic) {
        return topic.replace('.', '_');
    }

    boolean contains(String topic) {
        return name != null ? name.equals(topic) : pattern.matcher(topic).matches();
    }

    Optional<String> name() {
        return Optional.ofNullable(name);
    }

    @Override
    public String toString() {
        return name != null ? name : "/" + pattern + "/";
    }
}
