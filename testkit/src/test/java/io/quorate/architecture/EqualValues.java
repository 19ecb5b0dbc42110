// SPDX-License-Identifier: Apache-2.0
package io.quorate.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that equal values behave alike. It rebuilds each record in a value from copies of its components, as a program would that filters
 * or stores it. Data that hides in the class of a collection does not survive that.
 */
public final class EqualValues {
    private EqualValues() {}

    /** Requires that each rebuilt record equals its original, and answers each of its public methods without parameters in the same way. */
    public static void assertCopyBehavesAlike(Object value) {
        assertThat(copy(value)).isEqualTo(value);
    }

    private static @Nullable Object copy(@Nullable Object value) {
        if (value instanceof Optional<?> optional) {
            return optional.map(EqualValues::copy);
        } else if (value instanceof List<?> list) {
            return new ArrayList<>(list.stream().map(EqualValues::copy).toList());
        } else if (value instanceof SortedSet<?> set) {
            return new TreeSet<>(set);
        } else if (value instanceof Set<?> set) {
            return new LinkedHashSet<>(set.stream().map(EqualValues::copy).toList());
        } else if (value instanceof Map<?, ?> map) {
            return copyMap(map);
        }
        return value instanceof Record original ? copyAndCompare(original) : value;
    }

    private static <K> Map<K, @Nullable Object> copyMap(Map<K, ?> map) {
        Map<K, @Nullable Object> copy =
                map instanceof SortedMap<K, ?> sorted ? new TreeMap<>(sorted.comparator()) : new LinkedHashMap<>();
        map.forEach((key, value) -> copy.put(key, copy(value)));
        return copy;
    }

    private static Object copyAndCompare(Record original) {
        try {
            RecordComponent[] components = original.getClass().getRecordComponents();
            List<@Nullable Object> arguments = new ArrayList<>();
            for (RecordComponent component : components) {
                Object argument = call(component.getAccessor(), original);
                Object copied = copy(argument);
                arguments.add(component.getType().isInstance(copied) ? copied : argument);
            }
            Constructor<?> constructor = original.getClass()
                    .getDeclaredConstructor(
                            Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
            constructor.setAccessible(true);
            Object copy = constructor.newInstance(arguments.toArray());
            assertThat(copy).isEqualTo(original).hasSameHashCodeAs(original);
            for (Method method : original.getClass().getMethods()) {
                if (isComparableQuery(method, original)) {
                    assertThat(call(method, copy))
                            .as("%s of a copy of %s", method, original)
                            .isEqualTo(call(method, original));
                }
            }
            return copy;
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Could not copy " + original, e);
        }
    }

    /** Leaves out answers that differ between two calls on the original, such as builders and streams. */
    private static boolean isComparableQuery(Method method, Record original) throws IllegalAccessException {
        return method.getParameterCount() == 0
                && !Modifier.isStatic(method.getModifiers())
                && method.getDeclaringClass() != Object.class
                && Objects.equals(call(method, original), call(method, original));
    }

    /** The answer of a method that throws is the type of its exception. */
    private static @Nullable Object call(Method method, Object target) throws IllegalAccessException {
        method.setAccessible(true);
        try {
            return method.invoke(target);
        } catch (InvocationTargetException e) {
            return e.getTargetException().getClass();
        }
    }
}
