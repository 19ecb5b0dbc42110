// SPDX-License-Identifier: Apache-2.0
package io.quorate.architecture;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Everything that can be reached from an object through Quorate's fields and through collections, as a line for each leaf. */
final class DeepState {
    private final List<String> lines = new ArrayList<>();
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());

    private DeepState() {}

    static List<String> of(Object root) {
        DeepState state = new DeepState();
        state.add("", root);
        return state.lines;
    }

    private void add(String path, Object value) {
        if (value instanceof Map<?, ?> map) {
            map.forEach((key, each) -> {
                add(path + "[key]", key);
                add(path + "[]", each);
            });
        } else if (value instanceof Collection<?> all) {
            all.forEach(each -> add(path + "[]", each));
        } else if (value instanceof Optional<?> optional) {
            add(path, optional.orElse(null));
        } else if (value != null && value.getClass().isArray()) {
            for (int i = 0; i < Array.getLength(value); i++) {
                add(path + "[]", Array.get(value, i));
            }
        } else if (value == null || value instanceof Enum<?> || isValue(value.getClass())) {
            lines.add(path + " = " + value);
        } else if (isOurs(value.getClass()) && seen.add(value)) {
            fields(path, value);
        } else {
            lines.add(path + " @" + System.identityHashCode(value));
        }
    }

    private void fields(String path, Object value) {
        for (Class<?> type = value.getClass(); isOurs(type); type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers())) {
                    field.setAccessible(true);
                    try {
                        add(path + "." + field.getName(), field.get(value));
                    } catch (IllegalAccessException e) {
                        throw new LinkageError(e.getMessage(), e);
                    }
                }
            }
        }
    }

    private static boolean isValue(Class<?> type) {
        return type.getName().startsWith("java.") || type.getName().startsWith("org.apache.kafka.common.");
    }

    static boolean isOurs(Class<?> type) {
        return type.getName().startsWith("io.quorate.") && !Proxy.isProxyClass(type);
    }
}
