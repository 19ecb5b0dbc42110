// SPDX-License-Identifier: Apache-2.0
package io.quorate.client.internal;

import io.quorate.client.internal.ApplicationSettings.Filled;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The active profiles of an application: those that its environment or its files activate or include, and the members of their groups;
 * {@code default} if there are none (see Spring Boot's {@code Profiles}).
 */
final class Profiles {
    private static final String ACTIVE = "spring.profiles.active";
    static final String INCLUDE = "spring.profiles.include";
    private static final String DEFAULT = "spring.profiles.default";

    /** The settings that select profiles. */
    static final List<String> SELECTORS = List.of(ACTIVE, INCLUDE, DEFAULT);

    private static final int MOST = 200;

    /**
     * The environment and the documents, with the highest precedence first. Boot 3.5 takes the active and default profiles and the groups
     * even from a document that depends on a profile, whether or not its condition holds.
     */
    private final List<Document> sources = new ArrayList<>();

    private final Placeholders placeholders;
    private final Set<String> active = new LinkedHashSet<>();
    private final Set<String> unresolved = new LinkedHashSet<>();

    /** The documents are those of the files that are read for every profile. */
    Profiles(List<Document> weakestFirst, Map<String, String> variables) {
        weakestFirst.forEach(document -> sources.add(0, document));
        placeholders = new Placeholders(
                variables,
                sources.stream().filter(one -> one.profiles().isEmpty()).toList());
        sources.add(0, profileSettingsOf(variables));
        // Unlike other lists, the included profiles of all sources add up.
        Set<String> named = new LinkedHashSet<>();
        sources.forEach(source -> profilesIn(source, INCLUDE).ifPresent(named::addAll));
        strongest(ACTIVE).ifPresent(named::addAll);
        if (named.isEmpty()) {
            named.addAll(strongest(DEFAULT).orElse(List.of("default")));
        }
        named.forEach(this::addWithGroup);
    }

    private static Document profileSettingsOf(Map<String, String> variables) {
        Map<String, String> settings = new LinkedHashMap<>();
        variables.forEach((name, value) -> {
            if (name.startsWith("spring.profiles.")) {
                settings.put(name, value);
            } else if (name.startsWith("SPRING_PROFILES_")) {
                String indexed = name.replaceFirst("_([0-9]+)_?$", "[$1]");
                settings.putIfAbsent(indexed.toLowerCase(Locale.ROOT).replace('_', '.'), value);
            }
        });
        return new Document(settings);
    }

    private void addWithGroup(String profile) {
        if (active.add(profile)) {
            if (active.size() > MOST) {
                throw new IllegalArgumentException("more than " + MOST + " profiles are active");
            }
            strongest("spring.profiles.group." + profile).orElse(List.of()).forEach(this::addWithGroup);
        }
    }

    private Optional<List<String>> strongest(String name) {
        return sources.stream()
                .filter(source -> source.list(name).isPresent())
                .findFirst()
                .flatMap(source -> profilesIn(source, name));
    }

    private Optional<List<String>> profilesIn(Document source, String name) {
        return source.list(name, this::fillAndNoteUnresolved);
    }

    private String fillAndNoteUnresolved(String text) {
        Filled filled = placeholders.fill(text);
        if (filled.hasUnresolved() || BuildTokens.occurIn(filled.text())) {
            unresolved.add(filled.text());
        }
        return filled.text();
    }

    boolean activate(Document document) {
        List<String> expressions =
                document.profiles(text -> placeholders.fill(text).text());
        return expressions.isEmpty() || expressions.stream().anyMatch(one -> ProfileExpression.matches(one, active));
    }

    /** Returns the profiles in rising order of precedence. An unresolved one is among them, because it displaces the default profile. */
    List<String> inOrder() {
        return List.copyOf(active);
    }

    /** Returns the values that name profiles but have a placeholder or a build token left in them. */
    List<String> unresolved() {
        return List.copyOf(unresolved);
    }
}
