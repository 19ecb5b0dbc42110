// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The services that Compose starts together: those of a base file, merged with its includes and overrides.
 *
 * @param file the name of the base file
 * @param services all services, merged
 */
record ComposeProject(String file, Map<String, Yaml> services) {
    private static final Pattern OVERRIDE = Pattern.compile("(docker-)?compose\\.override\\.(?i:ya?ml)");

    static boolean isCompose(Yaml document) {
        return document.at("kind").isMissing()
                && (!document.at("services").entries().isEmpty()
                        || !document.at("include").items().isEmpty());
    }

    /**
     * Groups Compose files into projects. An included file joins the file that includes it, and an override joins the base file in its
     * directory whose services it changes. An override with no base, or with an ambiguous one, is reported as not read.
     */
    static List<ComposeProject> of(Map<String, Yaml> documents, Manifests found) {
        Map<String, Yaml> baseFiles = new LinkedHashMap<>();
        Map<String, Yaml> overrideFiles = new LinkedHashMap<>();
        documents.forEach(
                (file, document) -> (isOverrideFile(file, document) ? overrideFiles : baseFiles).put(file, document));
        // The documents of each project by its base file, in the order in which they are merged.
        Map<String, List<Yaml>> parts = new LinkedHashMap<>();
        baseFiles.forEach((file, document) -> parts.put(file, new ArrayList<>(List.of(document))));
        ComposeIncludes.join(parts, found);
        overrideFiles.forEach((file, document) -> {
            List<String> bases = baseFiles.keySet().stream()
                    .filter(base -> PathNames.directory(base).equals(PathNames.directory(file)))
                    .filter(base -> overridesServiceOf(document, baseFiles.get(base)))
                    .toList();
            if (bases.isEmpty()) {
                found.reportNotRead(
                        document.place(),
                        "it only overrides services of another Compose file, which is not among the files. Add"
                                + " that file, too");
            } else if (bases.size() > 1 || competingDocumentCount(parts, bases.getFirst(), file) > 1) {
                found.reportNotRead(
                        document.place(),
                        "it is one of several possible overrides of " + bases.getFirst()
                                + ", and it is unknown which are used together. Pass only those files");
            } else {
                parts.getOrDefault(bases.getFirst(), new ArrayList<>()).add(document);
            }
        });
        return parts.entrySet().stream()
                .map(part -> new ComposeProject(part.getKey(), merge(part.getValue())))
                .toList();
    }

    /** Returns how many documents the base has so far, or 0 for the standard override file, which is never an alternative to others. */
    private static int competingDocumentCount(Map<String, List<Yaml>> parts, String base, String file) {
        return OVERRIDE.matcher(PathNames.fileName(file)).matches()
                ? 0
                : parts.getOrDefault(base, List.of()).size();
    }

    /** Whether the file is named like an override, or includes nothing and has no service that could start on its own. */
    private static boolean isOverrideFile(String file, Yaml document) {
        if (OVERRIDE.matcher(PathNames.fileName(file)).matches()) {
            return true;
        }
        return document.at("include").isMissing()
                && document.at("services").entries().values().stream()
                        .noneMatch(service -> !service.at("image").isMissing()
                                || !service.at("build").isMissing()
                                || !service.at("extends").isMissing());
    }

    private static boolean overridesServiceOf(Yaml change, @org.jspecify.annotations.Nullable Yaml base) {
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
