// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Resolves the {@code include} entries of Compose files, so that included services belong to the including project. */
final class ComposeIncludes {
    private ComposeIncludes() {}

    /** Moves the documents of each included file in {@code parts} to the including file, and reports includes that were not passed. */
    static void join(Map<String, List<Yaml>> parts, Manifests found) {
        Map<String, Set<String>> joined = new HashMap<>();
        for (String file : List.copyOf(parts.keySet())) {
            if (parts.containsKey(file)) {
                join(file, parts, found, joined);
            }
        }
    }

    /**
     * Follows includes of includes. Each file is moved once, so a cycle ends. {@code joined} holds the files that are already part of each
     * file's project, so that a repeated include is not reported as missing.
     */
    private static void join(
            String file, Map<String, List<Yaml>> parts, Manifests found, Map<String, Set<String>> joined) {
        List<Yaml> own = parts.getOrDefault(file, new ArrayList<>());
        Set<String> taken = joined.computeIfAbsent(file, _ -> new HashSet<>());
        Deque<Yaml> names = new ArrayDeque<>(included(own));
        for (Yaml name = names.poll(); name != null; name = names.poll()) {
            String wanted = name.textOr("");
            Optional<String> given = found.resolve(wanted, name.place(), found.composeFiles.keySet());
            if (given.isPresent() && !given.get().equals(file) && parts.containsKey(given.get())) {
                List<Yaml> documents = Objects.requireNonNull(parts.remove(given.get()));
                own.addAll(documents);
                names.addAll(included(documents));
                taken.addAll(joined.getOrDefault(given.get(), Set.of()));
                taken.addAll(List.of(file, given.get()));
            } else if (given.filter(taken::contains).isEmpty()) {
                found.reportNotRead(
                        name.place(), "it includes " + wanted + ", which is not among the files. Add that file, too");
            }
        }
    }

    private static List<Yaml> included(List<Yaml> documents) {
        List<Yaml> names = new ArrayList<>();
        documents.forEach(document -> document.at("include").items().forEach(item -> {
            Yaml path = item.text().isPresent() ? item : item.at("path");
            names.addAll(path.text().isPresent() ? List.of(path) : path.items());
        }));
        return names;
    }
}
