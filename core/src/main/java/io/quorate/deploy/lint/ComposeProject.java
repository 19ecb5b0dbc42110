// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * What Compose starts together: a file, and those that change it.
 *
 * @param file the file's name
 * @param services all services, merged
 */
record ComposeProject(String file, Map<String, Yaml> services) {
    private static final Pattern OVERRIDE = Pattern.compile("(docker-)?compose\\.override\\.ya?ml");

    static boolean isCompose(Yaml document) {
        return document.at("kind").isMissing()
                && (!document.at("services").entries().isEmpty()
                        || !document.at("include").items().isEmpty());
    }

    /**
     * Puts together what belongs together: an override file, or another one that only changes services, goes to the file beside
     * it; an included file to the one that includes it.
     */
    static List<ComposeProject> of(Map<String, Yaml> documents, Manifests found) {
        Map<String, Yaml> whole = new LinkedHashMap<>();
        Map<String, Yaml> changes = new LinkedHashMap<>();
        documents.forEach((file, document) -> (isChange(file, document) ? changes : whole).put(file, document));
        Map<String, List<Yaml>> parts = new LinkedHashMap<>();
        whole.forEach((file, document) -> parts.put(file, new ArrayList<>(List.of(document))));
        ComposeIncludes.join(parts, found);
        changes.forEach((file, document) -> {
            List<String> bases = whole.keySet().stream()
                    .filter(base -> PathNames.directory(base).equals(PathNames.directory(file)))
                    .filter(base -> changes(document, whole.get(base)))
                    .toList();
            if (bases.isEmpty()) {
                found.notRead(
                        document.place(),
                        "it only overrides services of another Compose file, which is not among the files. Add"
                                + " that file, too");
            } else if (bases.size() > 1 || changesOf(parts, bases.get(0), file) > 1) {
                found.notRead(
                        document.place(),
                        "it is one of several possible overrides of " + bases.get(0)
                                + ", and it is unknown which are used together. Pass only those files");
            } else {
                parts.getOrDefault(bases.get(0), new ArrayList<>()).add(document);
            }
        });
        return parts.entrySet().stream()
                .map(part -> new ComposeProject(part.getKey(), merge(part.getValue())))
                .toList();
    }

    private static int changesOf(Map<String, List<Yaml>> parts, String base, String file) {
        return OVERRIDE.matcher(PathNames.last(file)).matches()
                ? 0
                : parts.getOrDefault(base, List.of()).size();
    }

    /** No service in it can start alone. */
    private static boolean isChange(String file, Yaml document) {
        if (OVERRIDE.matcher(PathNames.last(file)).matches()) {
            return true;
        }
        return document.at("include").isMissing()
                && document.at("services").entries().values().stream()
                        .noneMatch(service -> !service.at("image").isMissing()
                                || !service.at("build").isMissing()
                                || !service.at("extends").isMissing());
    }

    private static boolean changes(Yaml change, @org.jspecify.annotations.Nullable Yaml base) {
        return base != null
                && change.at("services").entries().keySet().stream()
                        .anyMatch(base.at("services").entries()::containsKey);
    }

    private static Map<String, Yaml> merge(List<Yaml> documents) {
        Map<String, Yaml> services = new LinkedHashMap<>();
        documents.forEach(document -> document.at("services")
                .entries()
                .forEach((name, service) -> services.merge(name, service, ComposeMerge::over)));
        return services;
    }
}
