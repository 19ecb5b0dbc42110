// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

import io.quorate.internal.file.DataFile;
import io.quorate.internal.text.NearestName;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Knows which properties the brokers of each release line (such as 3.9) define, and their types and ranges. The table, {@code broker-keys.txt}, was
 * generated from the brokers' own jars. A release that is newer than the table counts as the newest line in it.
 *
 * <p>Topologies, the lint and upgrade plans check a user's settings here before a broker starts with them. Otherwise a broker would
 * silently ignore a misspelt or removed key, or fail to start on a value of the wrong type. The class also recognizes listener prefixes and
 * references to config providers.
 */
public final class BrokerKeys {
    public static final String CONFIG_PROVIDERS = "config.providers";

    private static final Pattern PROVIDER_CLASS = Pattern.compile("^config\\.providers\\.([^.]+)\\.class$");

    /**
     * Matches a reference to a config provider, with the provider's name as group 1. A start script's {@code ${NAME:-default}} does not
     * match.
     */
    private static final Pattern PROVIDER_REFERENCE = Pattern.compile("\\$\\{([\\w-]+):(?![-=?+])[^}]*}");

    /** The release lines of the table, oldest first. Reading {@link #DEFINITIONS} fills this list, so it must be declared first. */
    private static final List<String> RELEASE_LINES = new ArrayList<>();

    private static final Map<String, KeyDefinition> DEFINITIONS = readLinesAndDefinitions();

    /** Matches the keys that brokers do not define, but pass on to a listener, a config provider or the authorizer. */
    private static final Pattern PASSED_ON_KEY = Pattern.compile(
            "(listener\\.name|config\\.providers)\\..+|super\\.users|allow\\.everyone\\.if\\.no\\.acl\\.found");

    private static final Pattern LISTENER_PREFIXED_KEY = Pattern.compile("listener\\.name\\.[^.]+\\.(.+)");
    private static final Pattern MECHANISM_PREFIXED_KEY =
            Pattern.compile("[^.]+\\.(sasl\\..+|connections\\.max\\.reauth\\.ms)");

    /**
     * Matches the text properties in whose values letter case does not count: enums that Kafka converts, listener names, host names, and
     * names that the JDK looks up. It does count in all others, such as paths, issuers and racks.
     */
    private static final Pattern CASE_INSENSITIVE_KEY = Pattern.compile(String.join(
            "|",
            // Kafka validates the exact spelling of ssl.client.auth only if the key has no listener prefix.
            "listener\\.name\\.[^.]+\\.ssl\\.client\\.auth",
            "group\\.consumer\\.migration\\.policy|sasl\\.oauthbearer\\.assertion\\.algorithm",
            "(.+\\.)?listeners|.+\\.listener\\.names?|listener\\.security\\.protocol\\.map",
            "(advertised\\.)?host\\.name|controller\\.quorum\\.(voters|bootstrap\\.servers)",
            "(zookeeper\\.)?ssl\\.(protocol|.+store\\.type|.+\\.algorithm|secure\\.random\\.implementation)"));

    /**
     * Matches the properties whose values are fixed names with only one valid spelling. If such a value differs from that of a running
     * broker only in letter case, it is a typing error with which the broker would not start again.
     */
    private static final Pattern SINGLE_SPELLING_KEY = Pattern.compile(String.join(
            "|",
            "compression\\.type|log\\.cleanup\\.policy|log\\.message\\.(timestamp\\.type|format\\.version)",
            "inter\\.broker\\.protocol\\.version|security\\.inter\\.broker\\.protocol|metrics\\.recording\\.level",
            "group\\.coordinator\\.rebalance\\.protocols|.+\\.(assignors|reporters|class|class\\.name)",
            "(zookeeper\\.)?ssl\\.(client\\.auth|enabled\\.protocols|cipher\\.suites)"));

    private static final int MAX_EDIT_DISTANCE = 3;

    private BrokerKeys() {}

    /** A property's type, the first and the last release line that define it, as indexes into {@link #RELEASE_LINES}, and its range. */
    private record KeyDefinition(String type, int firstLineIndex, int lastLineIndex, Range range) {}

    /** The values that at least one release accepts. An empty limit stands for none. */
    private record Range(Optional<BigDecimal> least, Optional<BigDecimal> most) {
        static Range parse(String least, String most) {
            return new Range(limit(least), limit(most));
        }

        private static Optional<BigDecimal> limit(String text) {
            return text.equals("*") ? Optional.empty() : Optional.of(new BigDecimal(text));
        }

        Optional<String> expectedIfOutside(BigDecimal value) {
            return least.filter(limit -> value.compareTo(limit) < 0)
                    .map(limit -> "at least " + limit)
                    .or(() -> most.filter(limit -> value.compareTo(limit) > 0).map(limit -> "at most " + limit));
        }
    }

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
        // The table cannot know the keys that a later release has added.
        boolean isNewerThanTable = releaseLineIndex(major, minor) == RELEASE_LINES.size() - 1
                && !RELEASE_LINES.contains(major + "." + minor);
        if (isNewerThanTable && !isKnownToAnyRelease(key)) {
            return Verdict.NO_DATA;
        }
        // A key of another release is nearest to itself, so it counts as a mistake too.
        return suggestNearestKey(key).isPresent() ? Verdict.MISTAKE : Verdict.PLUGIN;
    }

    /** Returns whether brokers of a release read a property, because they define it or pass it on. */
    public static boolean isKnown(String key, int major, int minor) {
        KeyDefinition definition = DEFINITIONS.get(key);
        if (definition == null) {
            return PASSED_ON_KEY.matcher(key).matches();
        }
        int lineIndex = releaseLineIndex(major, minor);
        // Brokers have read config.providers since 2.3 (KIP-421), but define it only from 4.2.
        int firstLineIndex = key.equals("config.providers") ? releaseLineIndex(2, 3) : definition.firstLineIndex;
        return firstLineIndex <= lineIndex && definition.lastLineIndex >= lineIndex;
    }

    /** Returns whether brokers of any release in the table read a property. */
    public static boolean isKnownToAnyRelease(String key) {
        return DEFINITIONS.containsKey(key) || PASSED_ON_KEY.matcher(key).matches();
    }

    /**
     * Returns the more general keys behind a key with a listener prefix, the most specific first; empty if the key has no such prefix. For
     * example, {@code listener.name.a.plain.sasl.jaas.config} gives {@code plain.sasl.jaas.config} and {@code sasl.jaas.config}.
     */
    public static List<String> unprefixedKeys(String key) {
        Matcher listener = LISTENER_PREFIXED_KEY.matcher(key);
        if (!listener.matches()) {
            return List.of();
        }
        Matcher mechanism = MECHANISM_PREFIXED_KEY.matcher(listener.group(1));
        return mechanism.matches() ? List.of(listener.group(1), mechanism.group(1)) : List.of(listener.group(1));
    }

    private static Optional<String> typeOf(String key) {
        return Stream.concat(Stream.of(key), unprefixedKeys(key).stream())
                .flatMap(name -> Stream.ofNullable(DEFINITIONS.get(name)))
                .map(KeyDefinition::type)
                .findFirst();
    }

    /** Returns whether brokers report the value of a property. They hide passwords, and every key that they do not define. */
    public static boolean isDisclosed(String key) {
        return typeOf(key).filter(type -> !type.equals("PASSWORD")).isPresent();
    }

    /**
     * Returns a value in lower case if another letter case cannot mean another setting, because brokers ignore the case or accept only one
     * spelling. Otherwise returns it unchanged. For a key that Kafka does not define, only the case of a boolean is taken to be ignored.
     */
    public static String normalizeCase(String key, String value) {
        boolean isCaseIgnored = switch (typeOf(key).orElse("")) {
            case "BOOLEAN", "DOUBLE" -> true;
            case "" -> value.strip().matches("(?i)true|false");
            default ->
                Stream.concat(Stream.of(key), unprefixedKeys(key).stream())
                        .anyMatch(CASE_INSENSITIVE_KEY.asMatchPredicate().or(SINGLE_SPELLING_KEY.asMatchPredicate()));
        };
        return isCaseIgnored ? value.toLowerCase(Locale.ROOT) : value;
    }

    /** Returns whether a value is only known on its node, because a config provider or Kubernetes completes it there. */
    public static boolean hasVariable(String value) {
        return value.contains("${") || value.contains("$(");
    }

    /** Returns the names of the config providers that a value refers to. Never show them, because they may be part of a password. */
    public static List<String> referredProviders(String value) {
        return PROVIDER_REFERENCE
                .matcher(value)
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    /**
     * Returns the config providers that a node loads: those that are listed in {@code config.providers} and have a class. Kafka does not
     * trim the names in the list, so a name after a comma and a space is not loaded.
     *
     * @param fileKeys the keys in the node's file
     * @param providerList the value of {@code config.providers}; empty if it is not set or unknown (brokers hide it before Kafka 4.2). If
     *     the key is set and its value is unknown, every provider with a class counts as listed.
     */
    public static List<String> loadedProviders(Set<String> fileKeys, Optional<String> providerList) {
        return fileKeys.stream()
                .flatMap(key -> PROVIDER_CLASS.matcher(key).results())
                .map(found -> found.group(1))
                .filter(name -> providerList
                        .map(all -> List.of(all.stripLeading().split(",", -1)).contains(name))
                        .orElse(fileKeys.contains(CONFIG_PROVIDERS)))
                .sorted()
                .toList();
    }

    /**
     * Checks a value against the type of its property. Only numbers and booleans are checked, and a value with a variable always passes.
     *
     * @return what was expected, such as "an integer"; empty if the value passes
     */
    public static Optional<String> expectedIfInvalid(String key, String value) {
        String text = value.strip();
        return switch (hasVariable(value) ? "" : typeOf(key).orElse("")) {
            case "SHORT" -> expectedIfNotInteger(text, Short.MAX_VALUE);
            case "INT" -> expectedIfNotInteger(text, Integer.MAX_VALUE);
            case "LONG" -> expectedIfNotInteger(text, Long.MAX_VALUE);
            case "DOUBLE" -> expectedIfNotDecimal(text);
            case "BOOLEAN" ->
                text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false")
                        ? Optional.empty()
                        : Optional.of("true or false");
            default -> Optional.empty();
        };
    }

    /**
     * Checks a number against the range of its property. It fails only if every release that has the property refuses it.
     *
     * @return what was expected, such as "at least 1"; empty if the value passes, or is no number
     */
    public static Optional<String> expectedIfOutOfRange(String key, String value) {
        KeyDefinition definition = DEFINITIONS.get(key);
        String text = value.strip();
        return definition != null && text.matches("[+-]?\\d{1,100}(\\.\\d{1,100})?")
                ? definition.range().expectedIfOutside(new BigDecimal(text))
                : Optional.empty();
    }

    private static Optional<String> expectedIfNotInteger(String text, long maxValue) {
        if (!text.matches("[+-]?\\d{1,100}")) {
            return Optional.of("an integer");
        }
        return new BigInteger(text).bitLength() > BigInteger.valueOf(maxValue).bitLength()
                ? Optional.of("an integer from " + (-maxValue - 1) + " to " + maxValue)
                : Optional.empty();
    }

    private static Optional<String> expectedIfNotDecimal(String text) {
        try {
            var _ = Double.parseDouble(text);
            return Optional.empty();
        } catch (NumberFormatException _) {
            return Optional.of("a number");
        }
    }

    /**
     * Finds the property that was probably meant, among those of all releases. Case does not count, and {@code _} and {@code -} count as
     * dots.
     *
     * @return the nearest property as text for a message (see {@link KeySuggestion}); empty if none is near
     */
    public static Optional<String> suggestNearestKey(String key) {
        String normalizedKey =
                key.toLowerCase(java.util.Locale.ROOT).replace('_', '.').replace('-', '.');
        return DEFINITIONS.keySet().stream()
                .filter(known -> Math.abs(known.length() - key.length()) <= MAX_EDIT_DISTANCE)
                .map(known -> Map.entry(NearestName.editDistance(normalizedKey, known), known))
                .filter(entry -> entry.getKey() <= MAX_EDIT_DISTANCE)
                .min(Comparator.comparing(Map.Entry<Integer, String>::getKey).thenComparing(Map.Entry::getValue))
                .map(entry -> KeySuggestion.withUnitReminder(key, entry.getValue()));
    }

    /** Returns the index of the newest release line that is not newer than the release, or 0 if the release is older than the table. */
    private static int releaseLineIndex(int major, int minor) {
        int found = 0;
        for (int i = 0; i < RELEASE_LINES.size(); i++) {
            String[] parts = RELEASE_LINES.get(i).split("\\.", -1);
            int lineMajor = Integer.parseInt(parts[0]);
            int lineMinor = Integer.parseInt(parts[1]);
            if (major > lineMajor || (major == lineMajor && minor >= lineMinor)) {
                found = i;
            }
        }
        return found;
    }

    /**
     * Returns the definitions by key, and fills {@link #RELEASE_LINES}. The file has one row {@code lines 2.1 2.2 ...}, and then a row
     * {@code KEY TYPE FIRST_LINE LAST_LINE LEAST MOST} for each property.
     */
    private static Map<String, KeyDefinition> readLinesAndDefinitions() {
        Map<String, KeyDefinition> keys = new TreeMap<>();
        DataFile.readText(BrokerKeys.class, "broker-keys.txt")
                .lines()
                .filter(line -> !line.startsWith("#"))
                .forEach(line -> {
                    String[] parts = line.split(" ", -1);
                    if (parts[0].equals("lines")) {
                        RELEASE_LINES.addAll(List.of(parts).subList(1, parts.length));
                        return;
                    }
                    keys.put(
                            parts[0],
                            new KeyDefinition(
                                    parts[1],
                                    RELEASE_LINES.indexOf(parts[2]),
                                    RELEASE_LINES.indexOf(parts[3]),
                                    Range.parse(parts[4], parts[5])));
                });
        return keys;
    }
}
