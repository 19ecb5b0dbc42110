// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.version;

import static io.quorate.upgrade.version.ReleasedJars.get;

import io.quorate.upgrade.version.internal.SettingTable.Of;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongBinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Collects the settings of brokers, topics and clients from the {@code ConfigDef}s of releases, oldest release first. */
final class SettingRows {
    /** How Kafka's range validators describe themselves: {@code [1,...]} or {@code [1,...,10]}. */
    private static final Pattern RANGE = Pattern.compile("\\[(-?\\d+)(?:\\.0)?,\\.\\.\\.(?:,(-?\\d+)(?:\\.0)?)?]");

    private static final String REMOVED = "true,,,,";

    private final List<String> lines = new ArrayList<>();
    private final Map<String, String> topicTypes = new TreeMap<>();
    private final Map<String, String> brokerTypes = new TreeMap<>();
    private final Map<String, List<ReleaseLine>> brokerLines = new TreeMap<>();

    /** For each broker setting, its least and its greatest value in each release that has it. An empty text stands for no limit. */
    private final Map<String, List<String[]>> brokerLimits = new TreeMap<>();

    /** For each setting, its cells in each release that changed them. */
    private final Map<String, NavigableMap<ReleaseLine, String>> history = new TreeMap<>();

    void add(ReleaseLine line, ReleasedJars jars) throws ReflectiveOperationException {
        lines.add(line.toString());
        Map<String, String> now = new TreeMap<>();
        history.keySet().forEach(setting -> now.put(setting, REMOVED));
        for (Of of : Of.values()) {
            for (Object key : ((Map<?, ?>) get(ReleasedJars.configDef(owner(of, jars)), "configKeys")).values()) {
                String name = get(key, "name").toString();
                now.put(of + "," + name, "false," + limits(key) + ",\"" + defaultValue(key) + "\"");
                if (of == Of.BROKER) {
                    brokerTypes.put(name, get(key, "type").toString());
                    brokerLines.computeIfAbsent(name, _ -> new ArrayList<>()).add(line);
                    brokerLimits
                            .computeIfAbsent(name, _ -> new ArrayList<>())
                            .add(limits(key).split(",", -1));
                } else if (of == Of.TOPIC && !(Boolean) get(key, "internalConfig")) {
                    topicTypes.put(name, configType(get(key, "type").toString()));
                }
            }
        }
        now.forEach((setting, cells) -> {
            NavigableMap<ReleaseLine, String> changes = history.computeIfAbsent(setting, _ -> new TreeMap<>());
            if (changes.isEmpty() || !changes.lastEntry().getValue().equals(cells)) {
                changes.put(line, cells);
            }
        });
    }

    private static Class<?> owner(Of of, ReleasedJars jars) {
        return switch (of) {
            case BROKER -> jars.type("kafka.server.KafkaConfig$");
            case TOPIC -> jars.type("org.apache.kafka.storage.internals.log.LogConfig", "kafka.log.LogConfig$");
            case PRODUCER -> jars.type("org.apache.kafka.clients.producer.ProducerConfig");
            case CONSUMER -> jars.type("org.apache.kafka.clients.consumer.ConsumerConfig");
            case ADMIN -> jars.type("org.apache.kafka.clients.admin.AdminClientConfig");
        };
    }

    private static String limits(Object key) throws ReflectiveOperationException {
        Optional<Object> validator = ReleasedJars.find(key, "validator");
        Matcher range = RANGE.matcher(validator.map(Object::toString).orElse(""));
        if (range.matches()) {
            return range.group(1) + "," + Objects.requireNonNullElse(range.group(2), "") + ",";
        }
        boolean isList = get(key, "type").toString().equals("LIST");
        return isList && validator.isPresent() && refusesEmptyList(validator.get()) ? ",,true" : ",,";
    }

    private static boolean refusesEmptyList(Object validator) throws ReflectiveOperationException {
        Method check = validator.getClass().getMethod("ensureValid", String.class, Object.class);
        check.setAccessible(true);
        try {
            check.invoke(validator, "key", List.of());
            return false;
        } catch (InvocationTargetException refused) {
            return true;
        }
    }

    private static String defaultValue(Object key) {
        return ReleasedJars.find(key, "defaultValue").map(SettingRows::text).orElse("");
    }

    private static String text(Object value) {
        if (value.getClass() == Object.class) { // ConfigDef.NO_DEFAULT_VALUE
            return "";
        }
        if (value instanceof Class<?> type) {
            return type.getName();
        }
        if (value instanceof List<?> list) {
            return list.stream().map(SettingRows::text).collect(Collectors.joining(","));
        }
        // Kafka builds some defaults from a map, in any order.
        List<String> entries = List.of(value.toString().split(",", -1));
        return entries.stream().allMatch(entry -> entry.matches("\\w+:\\w+"))
                ? entries.stream().sorted().collect(Collectors.joining(","))
                : value.toString();
    }

    private static String configType(String kafkas) {
        return switch (kafkas) {
            case "SHORT", "INT", "LONG" -> "INTEGER";
            case "DOUBLE" -> "DECIMAL";
            case "BOOLEAN" -> "BOOLEAN";
            case "LIST" -> "SET";
            default -> "TEXT";
        };
    }

    List<String> topicKeys() {
        List<String> rows = new ArrayList<>();
        rows.add("# The topic configs of all releases, each with its ConfigType. Written by ReleaseTables.");
        topicTypes.forEach((key, type) -> rows.add(key + "=" + type));
        return rows;
    }

    List<String> brokerKeys() {
        List<String> rows = new ArrayList<>();
        rows.add(
                "# The properties of brokers: key, type, first and last release line that has it, and the least and the greatest"
                        + " value that any release accepts, or * for no limit. Written by ReleaseTables.");
        rows.add("lines " + String.join(" ", lines));
        brokerLines.forEach((key, in) -> rows.add(key + " " + brokerTypes.get(key) + " " + in.getFirst() + " "
                + in.getLast() + " " + widestLimit(key, 0, Math::min) + " " + widestLimit(key, 1, Math::max)));
        return rows;
    }

    private String widestLimit(String key, int column, LongBinaryOperator wider) {
        List<String> limits = brokerLimits.getOrDefault(key, List.of()).stream()
                .map(cells -> cells[column])
                .toList();
        return limits.contains("")
                ? "*"
                : String.valueOf(
                        limits.stream().mapToLong(Long::parseLong).reduce(wider).orElseThrow());
    }

    List<String> settings() {
        List<String> rows = new ArrayList<>(List.of("of,key,line,removed,least,most,notEmpty,default"));
        history.forEach(
                (setting, changes) -> changes.forEach((line, cells) -> rows.add(setting + "," + line + "," + cells)));
        return rows;
    }
}
