// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.internal.text.Lines;
import io.quorate.internal.text.NearestName;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Suggests the intended property when the start fails on a misspelled one under {@code quorate}. It runs before Spring Boot's own analyzer,
 * which only reports that the property is unknown.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class UnknownPropertyAnalyzer extends AbstractFailureAnalyzer<UnboundConfigurationPropertiesException> {
    private static final ConfigurationPropertyName ROOT = ConfigurationPropertyName.of("quorate");

    @Override
    protected @Nullable FailureAnalysis analyze(Throwable rootFailure, UnboundConfigurationPropertiesException cause) {
        List<ConfigurationProperty> ours = cause.getUnboundProperties().stream()
                .filter(property -> ROOT.isAncestorOf(property.getName()))
                .toList();
        return ours.isEmpty()
                ? null
                : new FailureAnalysis(
                        ours.stream().map(UnknownPropertyAnalyzer::describe).collect(Lines.joining()),
                        "Correct the property name, or remove the property: a misspelled setting would have no effect.",
                        cause);
    }

    private static String describe(ConfigurationProperty property) {
        String place = property.getOrigin() == null ? "" : " (" + property.getOrigin() + ")";
        return "There is no property " + property.getName() + place + ". " + advice(property.getName());
    }

    /** Follows the name to its first unknown element, and suggests the most similar property at that level, or lists the valid ones. */
    static String advice(ConfigurationPropertyName name) {
        Class<?> level = QuorateProperties.class;
        String validPrefix = "quorate";
        for (int index = 1; index < name.getNumberOfElements(); index++) {
            String element = name.getElement(index, Form.UNIFORM);
            Map<String, Class<?>> members = members(level);
            Optional<String> same = members.keySet().stream()
                    .filter(member -> plain(member).equals(element))
                    .findFirst();
            if (same.isEmpty()) {
                String before = validPrefix + ".";
                String after = index + 1 < name.getNumberOfElements() ? "." + name.subName(index + 1) : "";
                return members.keySet().stream()
                        .filter(member -> NearestName.editDistance(plain(member), element) <= 1 + element.length() / 4)
                        .min(Comparator.comparingInt(member -> NearestName.editDistance(plain(member), element)))
                        .map(member -> "Did you mean " + before + member + after + "?")
                        .orElse("Valid properties under " + validPrefix + ": " + String.join(", ", members.keySet())
                                + ".");
            }
            validPrefix += "." + same.get();
            level = members.getOrDefault(same.get(), Object.class);
            // The element after 'topics' is the user's own key, so it cannot be misspelled: skip it.
            if (level == Map.class && same.get().equals("topics") && index + 1 < name.getNumberOfElements()) {
                index++;
                validPrefix += "." + name.getElement(index, Form.ORIGINAL);
                level = TopicSettings.class;
            }
        }
        return validPrefix + " does not accept this value.";
    }

    /** The properties of a record or a bean, as they are written. */
    private static Map<String, Class<?>> members(Class<?> type) {
        Map<String, Class<?>> members = new TreeMap<>();
        if (type.isRecord()) {
            Arrays.stream(type.getRecordComponents())
                    .forEach(component -> members.put(dashed(component.getName()), component.getType()));
        } else {
            Arrays.stream(type.getMethods())
                    .filter(method -> method.getName().startsWith("set") && method.getParameterCount() == 1)
                    .forEach(method ->
                            members.put(dashed(method.getName().substring(3)), method.getParameterTypes()[0]));
        }
        return members;
    }

    private static String dashed(String name) {
        return name.replaceAll("(?<=[a-z])(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
    }

    private static String plain(String dashed) {
        return dashed.replace("-", "");
    }
}
