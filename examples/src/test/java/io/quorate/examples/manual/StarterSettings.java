// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.manual;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.core.ResolvableType;

/**
 * Lists the starter's properties for {@link ReleasedManualTest}. It reads the types that Spring binds, because Spring's configuration
 * metadata lacks the keys of a topic and the values of enums.
 */
final class StarterSettings {
    private StarterSettings() {}

    /** Returns the name of each property, and a line {@code NAME accepts VALUE} for each constant of an enum. */
    static List<String> namesAndValues() throws ClassNotFoundException {
        // The class is package-private.
        Class<?> properties = Class.forName("io.quorate.spring.QuorateProperties");
        String prefix = properties.getAnnotation(ConfigurationProperties.class).prefix();
        return listProperty(prefix, ResolvableType.forClass(properties)).toList();
    }

    private static Stream<String> listProperty(String name, ResolvableType type) {
        Class<?> raw = type.toClass();
        if (Map.class.isAssignableFrom(raw)) {
            return listProperty(name + ".*", type.getGeneric(1));
        }
        if (Collection.class.isAssignableFrom(raw)) {
            return listProperty(name + "[]", type.getGeneric(0));
        }
        return Stream.concat(Stream.of(name), listValuesOrNestedProperties(name, raw));
    }

    private static Stream<String> listValuesOrNestedProperties(String name, Class<?> type) {
        if (type.isEnum()) {
            return Stream.of(type.getEnumConstants()).map(value -> name + " accepts " + value);
        }
        if (type.isRecord()) {
            return Stream.of(type.getRecordComponents())
                    .flatMap(component -> listProperty(
                            nestedName(name, component.getName()), ResolvableType.forType(component.getGenericType())));
        }
        if (!type.getName().startsWith("io.quorate.")) {
            return Stream.empty();
        }
        return Stream.of(type.getMethods())
                .filter(method -> method.getName().startsWith("set"))
                .flatMap(setter -> listProperty(
                        nestedName(name, setter.getName().substring("set".length())),
                        ResolvableType.forMethodParameter(setter, 0)));
    }

    private static String nestedName(String parent, String javaName) {
        return parent + "." + DataObjectPropertyName.toDashedForm(javaName);
    }
}
