// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.architecture.ReleasedFile;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.ResolvableType;

/** Reads the types that Spring binds: its configuration metadata lacks the keys of a topic and the values of enums. */
class ReleasedPropertiesTest {
    private final List<String> facts = new ArrayList<>();

    @Test
    void releasedPropertiesKeepTheirNamesTypesValuesAndDefaults() throws IOException {
        property(
                QuorateProperties.class
                        .getAnnotation(ConfigurationProperties.class)
                        .prefix(),
                ResolvableType.forClass(QuorateProperties.class));

        // A corrected wrong result: as the default, "fail" refused applications that work. Written explicitly, it is
        // unchanged.
        facts.replaceAll(fact -> fact.replace("on-drift defaults to fail-if-harmful", "on-drift defaults to fail"));
        ReleasedFile.assertLinesKept("properties.txt", facts);
    }

    private void property(String name, ResolvableType type) {
        Class<?> raw = type.toClass();
        if (Map.class.isAssignableFrom(raw)) {
            property(name + ".*", type.getGeneric(1));
        } else if (Collection.class.isAssignableFrom(raw)) {
            property(name + "[]", type.getGeneric(0));
        } else if (raw.isEnum()) {
            Stream.of(raw.getEnumConstants()).forEach(value -> facts.add(name + " accepts " + value));
        } else if (raw.isRecord()) {
            components(name, raw);
        } else if (raw.getName().startsWith("io.quorate.")) {
            setters(name, raw);
        } else {
            facts.add(name + " is " + raw.getSimpleName());
        }
    }

    private void components(String prefix, Class<?> type) {
        for (Parameter component : BeanUtils.getResolvableConstructor(type).getParameters()) {
            String name = prefix + "." + DataObjectPropertyName.toDashedForm(component.getName());
            property(name, ResolvableType.forType(component.getParameterizedType()));
            DefaultValue value = component.getAnnotation(DefaultValue.class);
            if (value != null && value.value().length > 0) {
                facts.add(name + " defaults to " + String.join(",", value.value()));
            }
        }
    }

    private void setters(String prefix, Class<?> type) {
        for (Method method : type.getMethods()) {
            if (method.getName().startsWith("set")) {
                property(
                        prefix + "."
                                + DataObjectPropertyName.toDashedForm(
                                        method.getName().substring(3)),
                        ResolvableType.forMethodParameter(method, 0));
            } else if (method.getName().equals("valueOf")) {
                facts.add(prefix + " is String");
            }
        }
    }
}
