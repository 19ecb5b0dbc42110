// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.deploy.lint.LintFinding.Place;
import io.quorate.deploy.lint.Manifests.Resource;
import io.quorate.internal.config.Redaction;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Resolves the variables of a pod's container for {@link KubernetesReader}: those of {@code envFrom}, then those of {@code env}. */
final class PodVariables {
    private static final Pattern REFERENCE = Pattern.compile("\\$(\\$)?\\(([A-Za-z_][A-Za-z0-9_.-]*)\\)");
    private static final Pattern SHELL = Pattern.compile("\\$\\{[A-Za-z_][A-Za-z0-9_]*[^}]*\\}");

    private final Manifests found;
    private final Workload workload;
    private final String pod;
    private final int ordinal;
    private final Map<String, LintedSetting> all = new LinkedHashMap<>();
    /** The prefix, which may be empty, of each {@code envFrom} source that was not read. */
    private final Set<String> unreadPrefixes = new HashSet<>();
    /** Whether every {@code envFrom} source was among the files. It is valid after {@link #read}. */
    boolean hasAll = true;

    PodVariables(Manifests found, Workload workload, String pod, int ordinal) {
        this.found = found;
        this.workload = workload;
        this.pod = pod;
        this.ordinal = ordinal;
    }

    Map<String, LintedSetting> read() {
        for (Yaml from : workload.container().at("envFrom").items()) {
            String name = from.at("configMapRef", "name").textOr("");
            String prefix = from.at("prefix").textOr("");
            Optional<Resource> map = found.configMap(name, workload);
            map.ifPresent(resource -> resource.document()
                    .at("data")
                    .entries()
                    .forEach((key, value) ->
                            all.put(prefix + key, LintedSetting.of(prefix + key, value.textOr(""), value.place()))));
            if (map.isEmpty()) {
                hasAll = false;
                unreadPrefixes.add(prefix);
                found.unknown.add("variables from " + (name.isEmpty() ? "a Secret" : "ConfigMap " + name)
                        + ", which is not among the files");
            }
        }
        for (Yaml variable : workload.container().at("env").items()) {
            String name = variable.at("name").textOr("");
            Place place = variable.place();
            Optional<String> value = variable.at("value").isMissing()
                    ? resolveValueFrom(variable.at("valueFrom"))
                    : expand(name, variable.at("value").textOr(""), place);
            all.put(name, new LintedSetting(name, value, place));
        }
        found.expansion.countSettings(all.values(), workload.document().place());
        return all;
    }

    private Optional<String> resolveValueFrom(Yaml from) {
        String field = from.at("fieldRef", "fieldPath").textOr("");
        if (field.equals("metadata.name")) {
            return Optional.of(pod);
        }
        if (field.equals("metadata.namespace")) {
            return workload.document().at("metadata", "namespace").text();
        }
        if (field.contains("pod-index")) {
            return Optional.of(String.valueOf(ordinal));
        }
        String map = from.at("configMapKeyRef", "name").textOr("");
        String key = from.at("configMapKeyRef", "key").textOr("");
        return found.configMap(map, workload)
                .flatMap(resource -> resource.document().at("data", key).text());
    }

    /**
     * Replaces each {@code $(NAME)} with the value of an earlier variable, and reports references that are undefined or in shell syntax
     * (K02). Returns empty if the value of a referenced variable is unknown.
     */
    private Optional<String> expand(String name, String text, Place place) {
        Matcher shell = SHELL.matcher(text).region(0, text.lastIndexOf('}') + 1);
        // The kubelet does not expand ${...}. The three exceptions are references for Kafka's config providers.
        if (shell.find() && !text.contains("${secrets:") && !text.contains("${env:") && !text.contains("${file:")) {
            reportUndefinedVariable(shell.group(), name, text, place);
        }
        Matcher matcher = REFERENCE.matcher(text);
        StringBuilder out = new StringBuilder();
        boolean known = true;
        while (matcher.find()) {
            // $$(NAME) is the escape for a literal $(NAME).
            if (matcher.group(1) != null) {
                matcher.appendReplacement(out, Matcher.quoteReplacement("$(" + matcher.group(2) + ")"));
                continue;
            }
            LintedSetting variable = all.get(matcher.group(2));
            if (variable == null && unreadPrefixes.stream().anyMatch(matcher.group(2)::startsWith)) {
                warnIfDefinedLater(matcher.group(2), place);
                known = false;
                matcher.appendReplacement(out, "");
            } else if (variable == null) {
                found.expansion.countText(text, place);
                reportUndefinedVariable("$(" + matcher.group(2) + ")", name, text, place);
                matcher.appendReplacement(out, Matcher.quoteReplacement(matcher.group()));
            } else if (variable.value().isEmpty()) {
                known = false;
                matcher.appendReplacement(out, "");
            } else {
                matcher.appendReplacement(
                        out,
                        Matcher.quoteReplacement(
                                found.expansion.countText(variable.value().get(), place)));
            }
        }
        matcher.appendTail(out);
        return known ? Optional.of(out.toString()) : Optional.empty();
    }

    /** A source that was not read may define the variable, but a later entry of {@code env} suggests that the order is wrong. */
    private void warnIfDefinedLater(String name, Place place) {
        boolean isDefinedLater = workload.container().at("env").items().stream()
                .anyMatch(entry -> entry.at("name").is(name) && !entry.place().equals(place));
        if (isDefinedLater) {
            found.readerFindings.add(new LintFinding(
                    LintRule.K02,
                    LintFinding.Severity.WARNING,
                    place,
                    "$(" + name
                            + ") is used before env defines it: unless envFrom has it too, Kafka reads it literally",
                    "Define " + name + " earlier in env"));
        }
    }

    /** Adds finding K02. It is called for each pod of a workload, but equal findings are kept only once. */
    private void reportUndefinedVariable(String reference, String name, String text, Place place) {
        boolean mayQuote =
                Redaction.shownValue(SecretRules.property(name), text).equals(text);
        // The default in ${NAME:-default} may be the secret.
        String shown = mayQuote ? reference : reference.replaceFirst("(?s)^(\\$\\{\\w+).*", "$1}");
        found.readerFindings.add(new LintFinding(
                LintRule.K02,
                LintFinding.Severity.ERROR,
                place,
                (mayQuote ? "\"" + text + "\"" : name) + " refers to " + shown
                        + ", which is not defined before it: the kubelet does not expand it, and Kafka reads it literally",
                "Define " + shown + " earlier in env, or use a shell"));
    }
}
