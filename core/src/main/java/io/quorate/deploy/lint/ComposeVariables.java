// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.deploy.lint.LintFinding.Place;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Resolves the variables of a service for {@link ComposeReader}, from the linted files only and not from the shell. */
final class ComposeVariables {
    private static final String NAME = "([A-Za-z_][A-Za-z0-9_]*)";
    private static final String INNER_VARIABLE = "\\$\\{[^{}]*+\\}";
    /** Its groups are the name in braces, the modifier, the modifier's argument, and the name without braces. */
    private static final Pattern VARIABLE = Pattern.compile(
            "\\$(?:\\$|\\{" + NAME + "(?:(:?[-?+])((?:[^}$]++|" + INNER_VARIABLE + "|\\$)*+))?\\}|" + NAME + ")");

    private final Manifests found;
    private final Place place;
    private final Map<String, List<LintedSetting>> files;
    private final Map<String, String> environment = new HashMap<>();

    /**
     * Takes values from the file {@code .env} beside the Compose file.
     *
     * @param file the Compose file
     */
    ComposeVariables(String file, Manifests found, Map<String, List<LintedSetting>> files) {
        this.found = found;
        this.files = files;
        this.place = new Place(file, 1);
        String directory = PathNames.directory(file);
        files.forEach((name, settings) -> {
            if (PathNames.fileName(name).equals(".env")
                    && PathNames.directory(name).equals(directory)) {
                found.used.add(name);
                settings.forEach(setting -> setting.value().ifPresent(value -> environment.put(setting.key(), value)));
            }
        });
    }

    /** Returns the container's variables by name: those of {@code env_file}, overridden by {@code environment}. */
    Map<String, LintedSetting> of(Yaml service) {
        Map<String, LintedSetting> all = new LinkedHashMap<>();
        envFiles(service).forEach(name -> addEnvFile(name.textOr(""), name.place(), all));
        ComposeMerge.pairs(service.at("environment"))
                .entries()
                .forEach((key, value) ->
                        all.put(key, new LintedSetting(key, interpolate(value.textOr("")), value.place())));
        return all;
    }

    boolean hasAllEnvFiles(Yaml service) {
        return envFiles(service)
                .allMatch(name -> useFile(name.textOr(""), name.place()).isPresent());
    }

    private static Stream<Yaml> envFiles(Yaml service) {
        Yaml names = service.at("env_file");
        return Stream.concat(Stream.of(names), names.items().stream())
                .map(item -> item.text().isPresent() ? item : item.at("path"))
                .filter(name -> name.text().isPresent());
    }

    private void addEnvFile(String name, Place from, Map<String, LintedSetting> all) {
        Optional<List<LintedSetting>> known = useFile(name, from);
        known.ifPresent(settings -> found.expansion.countSettings(settings, place));
        known.ifPresent(settings -> settings.forEach(setting -> all.put(setting.key(), setting)));
        if (known.isEmpty()) {
            found.unknown.add("variables of " + name + ", which is not among the files");
        }
    }

    Optional<List<LintedSetting>> useFile(String name, Place from) {
        Optional<String> file = found.resolve(name, from, files.keySet());
        file.ifPresent(found.used::add);
        return file.map(files::get);
    }

    /** Substitutes variables from {@code .env}. If a variable has no value in the files, records it as unknown and returns empty. */
    Optional<String> interpolate(String text) {
        Matcher matcher = VARIABLE.matcher(text);
        StringBuilder out = new StringBuilder();
        while (matcher.find()) {
            String name = matcher.group(1) == null ? matcher.group(4) : matcher.group(1);
            // A match without a name is $$, the escape for a literal dollar sign.
            if (name == null) {
                matcher.appendReplacement(out, Matcher.quoteReplacement("$"));
                continue;
            }
            Optional<String> value =
                    matcher.group(2) == null ? valueOf(name) : applyModifier(name, matcher.group(2), matcher.group(3));
            if (value.isEmpty()) {
                return value;
            }
            matcher.appendReplacement(out, Matcher.quoteReplacement(found.expansion.countText(value.get(), place)));
        }
        matcher.appendTail(out);
        return Optional.of(out.toString());
    }

    /**
     * Applies a default ({@code -}) or an alternative ({@code +}); after a colon, an empty variable counts as unset. The alternative of a
     * variable that is not in the files is unknown, because the shell may set it. So are variables that are nested more than once.
     */
    private Optional<String> applyModifier(String name, String modifier, String argument) {
        if (argument.replaceAll(INNER_VARIABLE, "").contains("${")) {
            found.unknown.add("Compose variable " + name);
            return Optional.empty();
        }
        String value = environment.get(name);
        boolean isSet = value != null && !(value.isEmpty() && modifier.startsWith(":"));
        return modifier.endsWith(isSet ? "+" : "-") ? interpolate(argument) : valueOf(name);
    }

    private Optional<String> valueOf(String name) {
        if (!environment.containsKey(name)) {
            found.unknown.add("Compose variable " + name);
        }
        return Optional.ofNullable(environment.get(name));
    }

    /** Like {@link #interpolate}, but leaves a variable without a value in place, so that an image with an unknown tag is recognized. */
    String interpolateKnown(String text) {
        Matcher matcher = VARIABLE.matcher(text);
        StringBuilder out = new StringBuilder();
        while (matcher.find()) {
            matcher.appendReplacement(
                    out, Matcher.quoteReplacement(interpolate(matcher.group()).orElse(matcher.group())));
        }
        matcher.appendTail(out);
        return out.toString();
    }
}
