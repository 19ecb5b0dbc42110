// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.internal.text.NearestName;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * The entries of {@code quorate.topics}, by the keys that the user meant.
 *
 * <p>Spring drops characters from map keys, and a variable's name has neither case nor hyphens. Taken as bound, {@code ${stage}-clicks}
 * would declare {@code stage-clicks}, and {@code QUORATE_TOPICS_ORDEREVENTS_PARTITIONS} a second topic beside {@code order-events}.
 */
final class TopicEntries {
    private static final String PREFIX = "QUORATE_TOPICS_";
    private static final String CONFIGS = "configs";
    private static final Pattern PROPERTY =
            Pattern.compile("(?i)quorate\\.topics(?:\\.?\\[([^]]+)]|\\.([^.\\[]+))(.*)");
    private static final List<String> PROPERTY_NAMES = Stream.of(TopicSettings.class.getDeclaredFields())
            .filter(field ->
                    !Modifier.isStatic(field.getModifiers()) && !field.getName().equals(CONFIGS))
            .map(Field::getName)
            .toList();

    private final Map<String, Map<String, Object>> entries = new LinkedHashMap<>();
    /** The keys that are spelled out in a source other than environment variables, and the bean topics that a variable overrides. */
    private final Set<String> written = new HashSet<>();
    /** The properties, as {@code key/property}, that are set in a source with a higher precedence than the variables. */
    private final Set<String> aboveVariables = new HashSet<>();

    private final Map<String, String> variables = new TreeMap<>();
    private final Set<String> unnamed = new HashSet<>();
    private final List<String> ineffective = new ArrayList<>();

    /** {@code beanTopics} can be overridden by variables, too. */
    TopicEntries(Map<String, TopicSettings> bound, ConfigurableEnvironment environment, Set<String> beanTopics) {
        bound.forEach((key, settings) -> entries.put(key, settings.words()));
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (source instanceof EnumerablePropertySource<?> names) {
                Stream.of(names.getPropertyNames()).forEach(name -> recordProperty(name, source, environment));
            }
        }
        applyVariables(beanTopics);
    }

    private void applyVariables(Set<String> beanTopics) {
        // Spring has bound the first token of each variable as a key. Such an entry is removed below, unless its key is
        // also written elsewhere, or a variable that overrides no topic declares a new topic with it.
        Set<String> invented = variables.keySet().stream()
                .map(variable -> tokens(variable).getFirst())
                .filter(key -> !written.contains(key))
                .collect(Collectors.toCollection(HashSet::new));
        Set<String> newTopicKeys = new HashSet<>();
        variables.forEach((variable, value) -> {
            List<String> tokens = tokens(variable);
            if (applyToDeclaredTopic(variable, value, beanTopics)) {
                return;
            }
            if (tokens.size() == 1
                    || propertyName(tokens.subList(1, tokens.size())).isPresent()) {
                newTopicKeys.add(tokens.getFirst());
            } else {
                ineffective.add(variable);
            }
        });
        invented.removeIf(key -> newTopicKeys.contains(key) || written.contains(key));
        entries.keySet().removeAll(invented);
        newTopicKeys.stream()
                .filter(key -> !written.contains(key) && !isNamed(key))
                .forEach(unnamed::add);
    }

    /** The keys of a policy file, by entry. */
    Map<String, Map<String, Object>> entries() {
        return entries;
    }

    /** Topics that only the name of a variable spells, which may be a typo or lack its hyphens. They are never created. */
    Set<String> namedByVariables() {
        return unnamed;
    }

    /** Variables that name no topic and property. Spring ignores them silently. */
    List<String> ineffective() {
        return ineffective;
    }

    private void recordProperty(String name, PropertySource<?> source, Environment environment) {
        String upper = name.toUpperCase(Locale.ROOT);
        if (source instanceof SystemEnvironmentPropertySource
                && upper.startsWith(PREFIX)
                && !upper.equals(PREFIX + "FILE")) {
            variables.putIfAbsent(upper, environment.resolvePlaceholders(String.valueOf(source.getProperty(name))));
            return;
        }
        Matcher property = PROPERTY.matcher(name);
        if (!property.matches()) {
            return;
        }
        // Group 1 is a key in brackets, which Spring keeps as it is. Group 2 is a plain key, which it strips.
        String raw = property.group(1) != null ? property.group(1) : property.group(2);
        String key = property.group(1) != null ? raw : raw.replaceAll("[^A-Za-z0-9_-]", "");
        if ((!key.equals(raw) || raw.contains("${")) && !isNamed(key)) {
            throw Refusals.topicKey(raw, key);
        }
        written.add(key);
        // Sources are visited from the highest precedence down, so this one outranks any variable found later.
        if (variables.isEmpty()) {
            aboveVariables.add(key + "/" + NearestName.normalize(property.group(3)));
        }
    }

    private boolean isNamed(String key) {
        Map<String, Object> entry = entries.getOrDefault(key, Map.of());
        return entry.containsKey("name") || entry.containsKey("matching");
    }

    /**
     * Applies the variable to the declared topic that it names, unless a source with a higher precedence sets the same property. Returns
     * whether it names such a topic and a property. Tries the longest topic name first, since {@code ORDER_EVENTS} is another way to write
     * {@code order-events}.
     */
    private boolean applyToDeclaredTopic(String variable, String value, Set<String> beanTopics) {
        List<String> tokens = tokens(variable);
        for (int split = tokens.size() - 1; split > 0; split--) {
            List<String> property = tokens.subList(split, tokens.size());
            Optional<String> word = propertyName(property);
            List<String> keys = matchingKeys(String.join("", tokens.subList(0, split)), beanTopics);
            if (word.isEmpty() || keys.isEmpty()) {
                continue;
            }
            if (keys.size() > 1) {
                throw Refusals.ambiguousVariable(variable, keys);
            }
            written.add(keys.getFirst());
            Map<String, Object> entry = entries.computeIfAbsent(keys.getFirst(), key -> new LinkedHashMap<>());
            if (!aboveVariables.contains(keys.getFirst() + "/" + String.join("", property))) {
                set(entry, word.get(), property, value);
            }
            return true;
        }
        return false;
    }

    /**
     * Returns the keys that a name without case and separators stands for. Tries the written keys, then their {@code name} properties, then
     * the topics of beans.
     */
    private List<String> matchingKeys(String uniform, Set<String> beanTopics) {
        Predicate<Object> same =
                name -> NearestName.normalize(String.valueOf(name)).equals(uniform);
        List<String> keys = entries.keySet().stream().filter(written::contains).toList();
        return Stream.of(
                        keys.stream().filter(same).toList(),
                        keys.stream()
                                .filter(key -> same.test(
                                        entries.getOrDefault(key, Map.of()).getOrDefault("name", "")))
                                .toList(),
                        beanTopics.stream().filter(same).sorted().toList())
                .filter(found -> !found.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    private static void set(Map<String, Object> entry, String word, List<String> property, String value) {
        if (!word.equals(CONFIGS)) {
            entry.put(word, value);
            return;
        }
        Map<Object, Object> configs = new LinkedHashMap<>(entry.get(CONFIGS) instanceof Map<?, ?> map ? map : Map.of());
        configs.put(String.join(".", property.subList(1, property.size())), value);
        entry.put(CONFIGS, configs);
    }

    private static Optional<String> propertyName(List<String> property) {
        return property.size() > 1 && property.getFirst().equals(CONFIGS)
                ? Optional.of(CONFIGS)
                : PROPERTY_NAMES.stream()
                        .filter(String.join("", property)::equalsIgnoreCase)
                        .findFirst();
    }

    private static List<String> tokens(String variable) {
        return List.of(
                variable.substring(PREFIX.length()).toLowerCase(Locale.ROOT).split("_", -1));
    }
}
