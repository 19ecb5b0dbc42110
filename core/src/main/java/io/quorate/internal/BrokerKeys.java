// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The definitions of a broker's properties, by release line. They were read from the brokers' own jars; a line that
 * is newer than the table counts as the newest one in it.
 */
public final class BrokerKeys {
    public static final String PROVIDERS = "config.providers";

    private static final Pattern PROVIDER_CLASS = Pattern.compile("^config\\.providers\\.([^.]+)\\.class$");

    /** A reference to a config provider. A start script's {@code ${NAME:-default}} is none. */
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{([\\w-]+):(?![-=?+])[^}]*}");

    private static final List<String> LINES = new ArrayList<>();
    private static final Map<String, Key> KEYS = read();

    /** What brokers pass on without defining it. */
    private static final Pattern PASSED_ON = Pattern.compile(
            "(listener\\.name|config\\.providers)\\..+|super\\.users|allow\\.everyone\\.if\\.no\\.acl\\.found");

    private static final Pattern OF_LISTENER = Pattern.compile("listener\\.name\\.[^.]+\\.(.+)");
    private static final Pattern OF_MECHANISM = Pattern.compile("[^.]+\\.(sasl\\..+|connections\\.max\\.reauth\\.ms)");
    private static final int NEAR = 3;

    private BrokerKeys() {}

    private record Key(String type, int first, int last) {}

    /** What the table says about setting a key on a release. */
    public enum Verdict {
        /** Brokers of the release read it. */
        KNOWN,
        /** It belongs to other releases, or is a near miss of one of Kafka's keys. Refuse it. */
        MISTAKE,
        /** It resembles none of Kafka's keys, so only a plugin can read it. */
        PLUGIN,
        /** The release is newer than the table and may have added it, even if it resembles an older key. */
        NO_DATA
    }

    /** Judges a key that a user wants to set on brokers of a release. */
    public static Verdict judge(String key, int major, int minor) {
        if (isKnown(key, major, minor)) {
            return Verdict.KNOWN;
        }
        boolean isNewer = floor(major, minor) == LINES.size() - 1 && !LINES.contains(major + "." + minor);
        if (isNewer && !isKnownToAnyRelease(key)) {
            return Verdict.NO_DATA;
        }
        return nearest(key).isPresent() ? Verdict.MISTAKE : Verdict.PLUGIN;
    }

    /**
     * Tells whether brokers of a release define a property.
     *
     * @param key the property
     * @param major the release's first number
     * @param minor the release's second number
     * @return whether it means something to such a broker
     */
    public static boolean isKnown(String key, int major, int minor) {
        Key found = KEYS.get(key);
        if (found == null) {
            return PASSED_ON.matcher(key).matches();
        }
        int line = floor(major, minor);
        // Brokers have read config.providers since 2.3 (KIP-421), but define it only from 4.2.
        int first = key.equals("config.providers") ? floor(2, 3) : found.first;
        return first <= line && found.last >= line;
    }

    /** Tells whether brokers of any release in the table define a property. */
    public static boolean isKnownToAnyRelease(String key) {
        return KEYS.containsKey(key) || PASSED_ON.matcher(key).matches();
    }

    /** The key without its listener prefix, and without its SASL mechanism too; none if it has no such prefix. */
    public static List<String> withoutListener(String key) {
        Matcher listener = OF_LISTENER.matcher(key);
        if (!listener.matches()) {
            return List.of();
        }
        Matcher mechanism = OF_MECHANISM.matcher(listener.group(1));
        return mechanism.matches() ? List.of(listener.group(1), mechanism.group(1)) : List.of(listener.group(1));
    }

    private static Optional<String> type(String key) {
        return Stream.concat(Stream.of(key), withoutListener(key).stream())
                .flatMap(name -> Stream.ofNullable(KEYS.get(name)))
                .map(Key::type)
                .findFirst();
    }

    /** Tells whether brokers report the value of a property. They hide passwords, and everything that they do not define. */
    public static boolean isDisclosed(String key) {
        return type(key).filter(type -> !type.equals("PASSWORD")).isPresent();
    }

    /** Tells whether a value is only known on its node, because a config provider or Kubernetes completes it. */
    public static boolean hasVariable(String value) {
        return value.contains("${") || value.contains("$(");
    }

    /** Returns the config providers that a value refers to. Never show them, because they may be part of a password. */
    public static List<String> referredProviders(String value) {
        return REFERENCE.matcher(value).results().map(found -> found.group(1)).toList();
    }

    /**
     * Returns the config providers that a node loads: those that are listed and have a class. Kafka does not trim the names in the list.
     *
     * @param keys the keys in its file
     * @param listed the value of {@code config.providers}, which brokers hide before Kafka 4.2
     */
    public static List<String> loadedProviders(Set<String> keys, Optional<String> listed) {
        return keys.stream()
                .flatMap(key -> PROVIDER_CLASS.matcher(key).results())
                .map(found -> found.group(1))
                .filter(name -> listed.map(all ->
                                List.of(all.stripLeading().split(",", -1)).contains(name))
                        .orElse(keys.contains(PROVIDERS)))
                .sorted()
                .toList();
    }

    /**
     * Says what is wrong with a value, as far as its type tells.
     *
     * @param key the property
     * @param value its value
     * @return what was expected, or empty if nothing is wrong
     */
    public static Optional<String> complaint(String key, String value) {
        String text = value.strip();
        return switch (hasVariable(value) ? "" : type(key).orElse("")) {
            case "SHORT" -> integer(text, Short.MAX_VALUE);
            case "INT" -> integer(text, Integer.MAX_VALUE);
            case "LONG" -> integer(text, Long.MAX_VALUE);
            case "DOUBLE" -> decimal(text);
            case "BOOLEAN" ->
                text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false")
                        ? Optional.empty()
                        : Optional.of("true or false");
            default -> Optional.empty();
        };
    }

    private static Optional<String> integer(String text, long most) {
        if (!text.matches("[+-]?\\d{1,100}")) {
            return Optional.of("an integer");
        }
        return new BigInteger(text).bitLength() > BigInteger.valueOf(most).bitLength()
                ? Optional.of("an integer from " + (-most - 1) + " to " + most)
                : Optional.empty();
    }

    private static Optional<String> decimal(String text) {
        try {
            var unused = Double.parseDouble(text);
            return Optional.empty();
        } catch (NumberFormatException e) {
            return Optional.of("a number");
        }
    }

    /**
     * Finds the property that was probably meant.
     *
     * @param key a property that is not known
     * @return the nearest one as text for a message (see {@link KeySuggestion}), if any is near
     */
    public static Optional<String> nearest(String key) {
        String normal = key.toLowerCase(java.util.Locale.ROOT).replace('_', '.').replace('-', '.');
        return KEYS.keySet().stream()
                .filter(known -> Math.abs(known.length() - key.length()) <= NEAR)
                .map(known -> Map.entry(NearestName.distance(normal, known), known))
                .filter(entry -> entry.getKey() <= NEAR)
                .min(Comparator.comparing(Map.Entry<Integer, String>::getKey).thenComparing(Map.Entry::getValue))
                .map(entry -> KeySuggestion.of(key, entry.getValue()));
    }

    private static int floor(int major, int minor) {
        int found = 0;
        for (int i = 0; i < LINES.size(); i++) {
            String[] parts = LINES.get(i).split("\\.", -1);
            int lineMajor = Integer.parseInt(parts[0]);
            int lineMinor = Integer.parseInt(parts[1]);
            if (major > lineMajor || (major == lineMajor && minor >= lineMinor)) {
                found = i;
            }
        }
        return found;
    }

    private static Map<String, Key> read() {
        Map<String, Key> keys = new TreeMap<>();
        DataFile.text(BrokerKeys.class, "broker-keys.txt")
                .lines()
                .filter(line -> !line.startsWith("#"))
                .forEach(line -> {
                    String[] parts = line.split(" ", -1);
                    if (parts[0].equals("lines")) {
                        LINES.addAll(List.of(parts).subList(1, parts.length));
                        return;
                    }
                    keys.put(parts[0], new Key(parts[1], LINES.indexOf(parts[2]), LINES.indexOf(parts[3])));
                });
        return keys;
    }
}
