// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.presets;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What Kafka's clients logged on the main thread: the values that they report, and their warnings. */
final class ClientLog {
    private static final Pattern DUMP =
            Pattern.compile("(?m)^\\[main] INFO .* - (\\w+Config) values: *\\R((?:\\t.*\\R)+)");
    private static final Map<String, String> CLASSES_BY_PREFIX =
            Map.of("producer.", "ProducerConfig", "consumer.", "ConsumerConfig");

    private record Dump(String configClass, Map<String, String> values) {}

    private final String text;
    private final List<Dump> dumps;

    ClientLog(String text) {
        this.text = text;
        this.dumps = DUMP.matcher(text)
                .results()
                .map(dump -> new Dump(dump.group(1), values(dump.group(2))))
                .toList();
    }

    private static Map<String, String> values(String lines) {
        return lines.lines()
                .map(line -> line.substring(1).split(" = ", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }

    /** Other threads warn that nobody listens at the address. */
    List<String> warnings() {
        return text.lines()
                .filter(line -> line.matches("\\[main] (WARN|ERROR) .*"))
                .toList();
    }

    /** Returns a line for each setting that no client reports, or that one reports with another value. */
    List<String> differencesFrom(Map<String, Object> settings) {
        List<String> differences = new ArrayList<>();
        settings.forEach((key, value) -> {
            Set<String> reported = reportedValues(key);
            String expected = key.endsWith("acks") && value.equals("all") ? "-1" : normalized(value.toString());
            if (!reported.equals(Set.of(expected))) {
                differences.add(key + " is " + reported + " instead of " + expected);
            }
        });
        return differences;
    }

    private Set<String> reportedValues(String key) {
        String prefix = key.substring(0, key.indexOf('.') + 1);
        // Streams derives the ids of its clients from its own.
        boolean isIdOfStreams = key.equals("client.id") && text.contains("StreamsConfig values");
        String configClass = isIdOfStreams ? "StreamsConfig" : CLASSES_BY_PREFIX.get(prefix);
        String plain = CLASSES_BY_PREFIX.containsKey(prefix) ? key.substring(prefix.length()) : key;
        return dumps.stream()
                .filter(dump -> configClass == null || dump.configClass().equals(configClass))
                .flatMap(dump -> Stream.ofNullable(dump.values().get(plain)))
                .map(ClientLog::normalized)
                .collect(Collectors.toSet());
    }

    /** A list of classes and a comma-separated text of their names are the same value. */
    private static String normalized(String value) {
        return value.replace("class ", "").replaceAll("^\\[|]$", "").replace(", ", ",");
    }
}
