// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Merges an overriding Compose service into its base, for override files and {@code extends}: maps are merged, lists appended, and commands
 * replaced. A volume replaces the one that has the same target.
 */
final class ComposeMerge {
    private static final Set<String> REPLACED = Set.of("command", "entrypoint", "test");
    private static final Set<String> PAIRS = Set.of("environment", "labels", "extra_hosts");

    private ComposeMerge() {}

    static Yaml over(Yaml base, Yaml change) {
        if (base.entries().isEmpty() || change.entries().isEmpty()) {
            return change.isMissing() || isEmpty(change) ? base : change;
        }
        Map<String, Yaml> merged = new LinkedHashMap<>(base.entries());
        change.entries().forEach((key, value) -> merged.merge(key, value, (old, own) -> mergeValue(key, old, own)));
        return Yaml.mapping(base.place(), merged);
    }

    private static boolean isEmpty(Yaml value) {
        return value.entries().isEmpty()
                && value.items().isEmpty()
                && value.textOr("").isEmpty();
    }

    private static Yaml mergeValue(String key, Yaml base, Yaml change) {
        if (REPLACED.contains(key)) {
            return change;
        }
        if (PAIRS.contains(key)) {
            return over(pairs(base), pairs(change));
        }
        if (!base.items().isEmpty() && !change.items().isEmpty()) {
            List<Yaml> all = new ArrayList<>(base.items());
            if (key.equals("volumes")) {
                Set<String> targets =
                        change.items().stream().map(ComposeMerge::target).collect(Collectors.toSet());
                all.removeIf(volume -> targets.contains(target(volume)));
            }
            all.addAll(change.items());
            return Yaml.sequence(base.place(), all);
        }
        return over(base, change);
    }

    private static String target(Yaml volume) {
        return Mount.target(volume).replaceFirst("/$", "");
    }

    /** Variables may be a map, or a list of {@code NAME=value}. A name alone takes its value from the shell. */
    static Yaml pairs(Yaml value) {
        if (value.items().isEmpty()) {
            return value;
        }
        Map<String, Yaml> pairs = new LinkedHashMap<>();
        for (Yaml item : value.items()) {
            String[] both = item.textOr("").split("=", 2);
            pairs.put(
                    both[0].strip(),
                    Yaml.scalar(item.place(), both.length > 1 ? both[1] : "${" + both[0].strip() + "}"));
        }
        return Yaml.mapping(value.place(), pairs);
    }
}
