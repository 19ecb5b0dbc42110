// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The arguments of one {@code kafka-topics} command.
 *
 * @param options the values of each option, by its full name without dashes
 * @param others the words that are neither an option nor its value
 */
record TopicsCommand(Map<String, List<String>> options, List<String> others) {
    private static final Set<String> CONNECTION = Set.of("bootstrap-server", "zookeeper", "command-config");
    private static final Set<String> DECLARING =
            Set.of("topic", "partitions", "replication-factor", "config", "replica-assignment");
    private static final Set<String> FLAGS = Set.of(
            "create",
            "alter",
            "delete",
            "list",
            "describe",
            "help",
            "version",
            "if-not-exists",
            "if-exists",
            "force",
            "disable-rack-aware");
    private static final List<String> ALL =
            Stream.of(CONNECTION, DECLARING, FLAGS).flatMap(Set::stream).toList();
    private static final Pattern OPTION = Pattern.compile("(?s)--?([a-z-]+)(?:=(.*))?");
    private static final Pattern EXPANDED = Pattern.compile("[$`{]");

    static TopicsCommand of(List<String> arguments) {
        Map<String, List<String>> options = new TreeMap<>();
        List<String> others = new ArrayList<>();
        Deque<String> rest = new ArrayDeque<>(arguments);
        while (!rest.isEmpty()) {
            String word = rest.remove();
            Matcher option = OPTION.matcher(word);
            Optional<String> name = option.matches() ? fullName(option.group(1)) : Optional.empty();
            if (name.isEmpty()) {
                others.add(word);
                continue;
            }
            String value = option.group(2);
            if (value == null
                    && !FLAGS.contains(name.get())
                    && !rest.isEmpty()
                    && !rest.element().startsWith("--")) {
                value = rest.remove();
            }
            options.computeIfAbsent(name.get(), _ -> new ArrayList<>()).add(value == null ? "" : value);
        }
        // Connection options say nothing about a topic, so they are dropped and may contain variables.
        options.keySet().removeAll(CONNECTION);
        return new TopicsCommand(options, others);
    }

    /** Kafka's parser accepts every unambiguous abbreviation, and {@code --partition} is common. */
    private static Optional<String> fullName(String written) {
        List<String> names =
                ALL.stream().filter(name -> name.startsWith(written)).toList();
        return names.contains(written)
                ? Optional.of(written)
                : names.stream().filter(name -> names.size() == 1).findAny();
    }

    static boolean needsShell(String word) {
        return EXPANDED.matcher(word).find();
    }

    boolean has(String option) {
        return options.containsKey(option);
    }

    List<String> values(String option) {
        return options.getOrDefault(option, List.of());
    }

    /** The words that only a shell or a template engine can evaluate. */
    List<String> expansions() {
        return Stream.concat(DECLARING.stream().sorted().flatMap(option -> values(option).stream()), others.stream())
                .filter(TopicsCommand::needsShell)
                .toList();
    }

    /** Why a literal {@code --create} cannot be declared. */
    Optional<String> problem() {
        if (!others.isEmpty()) {
            return Optional.of("cannot read the argument '" + others.getFirst() + "' of kafka-topics --create");
        }
        if (has("replica-assignment")) {
            return Optional.of(
                    "a policy cannot place replicas; use --partitions and --replication-factor in place of --replica-assignment");
        }
        if (values("topic").size() != 1
                || values("partitions").size() > 1
                || values("replication-factor").size() > 1) {
            return Optional.of(
                    "kafka-topics --create needs one --topic, and takes --partitions and --replication-factor once");
        }
        return values("config").stream()
                .filter(config -> config.indexOf('=') < 1)
                .findFirst()
                .map(config -> "--config needs key=value, not '" + config + "'");
    }

    /** The topic that a {@code --create} without {@link #problem} declares. */
    Declared topic(String place) {
        List<Declared.Member> words = new ArrayList<>();
        words.add(member(place, "name", values("topic").getFirst()));
        values("partitions").forEach(count -> words.add(member(place, "partitions", count)));
        // Kafka leaves an omitted factor to the brokers.
        words.add(member(
                place,
                "replicationFactor",
                values("replication-factor").stream().findFirst().orElse("default")));
        words.add(Translated.member(
                "configs",
                Translated.mapping(
                        place,
                        values("config").stream()
                                .map(config -> config.split("=", 2))
                                .map(pair -> member(place, pair[0].strip(), pair[1].strip()))
                                .toList())));
        return Translated.mapping(place, words);
    }

    /** Returns a key that is equal for two commands that declare the same topic with the same settings. */
    List<List<String>> declaration() {
        return DECLARING.stream()
                .sorted()
                .map(option -> values(option).stream().sorted().toList())
                .toList();
    }

    private static Declared.Member member(String place, String key, String text) {
        return Translated.member(key, Translated.text(place, text));
    }
}
