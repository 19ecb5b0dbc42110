// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.settings;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The active profiles of an application: those that it is started with or that its files activate, and the members of their groups;
 * {@code default} if there are none.
 *
 * @param inOrder the profiles, in rising order of precedence
 */
record Profiles(List<String> inOrder) {
    private static final int MOST = 200;

    /** Determines the active profiles. Documents that depend on a profile themselves are ignored for this. */
    static Profiles of(List<Document> documents, List<String> given) {
        List<Document> deciding =
                documents.stream().filter(one -> one.profiles().isEmpty()).toList();
        Set<String> named =
                new LinkedHashSet<>(last(deciding, "spring.profiles.include").orElse(List.of()));
        named.addAll(given.isEmpty() ? last(deciding, "spring.profiles.active").orElse(List.of()) : given);
        if (named.isEmpty()) {
            named.addAll(last(deciding, "spring.profiles.default").orElse(List.of("default")));
        }
        Set<String> all = new LinkedHashSet<>();
        named.forEach(profile -> addWithGroup(profile, deciding, all));
        return new Profiles(new ArrayList<>(all));
    }

    private static void addWithGroup(String profile, List<Document> documents, Set<String> all) {
        if (all.add(profile)) {
            if (all.size() > MOST) {
                throw new IllegalArgumentException("more than " + MOST + " profiles are active");
            }
            last(documents, "spring.profiles.group." + profile)
                    .orElse(List.of())
                    .forEach(member -> addWithGroup(member, documents, all));
        }
    }

    private static Optional<List<String>> last(List<Document> documents, String name) {
        return documents.stream()
                .map(document -> document.list(name))
                .flatMap(Optional::stream)
                .reduce((earlier, later) -> later);
    }

    Set<String> asSet() {
        return Set.copyOf(inOrder);
    }
}
