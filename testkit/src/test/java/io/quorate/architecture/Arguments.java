// SPDX-License-Identifier: Apache-2.0
package io.quorate.architecture;

import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Proxy;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Makes up arguments, and can change every collection and array among them afterwards. It calls no static factory on its own, because one
 * might connect or download; an interface gets a stand-in that does nothing.
 */
final class Arguments {
    private static final int TRIES = 300;
    private static final List<Object> PLAIN = List.of(
            "a",
            "b",
            "localhost",
            "localhost:1",
            "/a",
            "User:a",
            "1Gi",
            "4.3.1",
            "SCRAM-SHA-512",
            0,
            1,
            2,
            3,
            4096,
            1L,
            2L,
            1_000_000L,
            (short) 1,
            (short) 2,
            0.5,
            0.9,
            2.0,
            true,
            false,
            Duration.ofSeconds(7),
            Duration.ofMinutes(7),
            Duration.ofHours(7),
            Instant.EPOCH,
            Instant.ofEpochSecond(7),
            OptionalInt.empty(),
            OptionalLong.empty(),
            OptionalDouble.empty(),
            Path.of("target"),
            Path.of("src"),
            new TopicPartition("a", 0),
            new Uuid(7, 7),
            new Uuid(8, 8),
            SocketFactory.getDefault());

    private final Random random = new Random(1);
    private final List<Object> samples;
    private final Function<Class<?>, Optional<Object>> built;
    private final Map<Class<?>, List<Object>> byType = new HashMap<>();
    private final List<Runnable> changes = new ArrayList<>();

    /** The product has refused what was made up. */
    static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1;

        Refused(String what, Throwable cause) {
            super(what + ": " + cause, cause, false, false);
        }
    }

    Arguments(List<Object> samples, Function<Class<?>, Optional<Object>> built) {
        this.samples = Stream.concat(PLAIN.stream(), samples.stream()).toList();
        this.built = built;
    }

    <T> T oneOf(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    /** Empties the collections and arrays that were made up since the last call. */
    void changeAll() {
        changes.forEach(Runnable::run);
        changes.clear();
    }

    /** Calls a method or constructor with made-up arguments. */
    Object call(Executable code, Object target) {
        Object[] arguments =
                Arrays.stream(code.getGenericParameterTypes()).map(this::of).toArray();
        try {
            code.setAccessible(true);
            return code instanceof Method method
                    ? method.invoke(target, arguments)
                    : ((Constructor<?>) code).newInstance(arguments);
        } catch (InvocationTargetException e) {
            throw new Refused(code.getName(), e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }

    private Object of(Type type) {
        if (type instanceof WildcardType wildcard) {
            return of(wildcard.getUpperBounds()[0]);
        }
        if (type instanceof ParameterizedType generic) {
            return of((Class<?>) generic.getRawType(), generic.getActualTypeArguments());
        }
        return type instanceof Class<?> plain && plain != Object.class ? of(plain) : of(String.class);
    }

    private Object of(Class<?> raw, Type[] types) {
        if (Map.class.isAssignableFrom(raw)) {
            Map<Object, Object> map = raw == SortedMap.class ? new TreeMap<>() : new LinkedHashMap<>();
            map.put(of(types[0]), of(types[1]));
            changes.add(map::clear);
            return map;
        }
        if (Collection.class.isAssignableFrom(raw)) {
            Collection<Object> all = raw == SortedSet.class
                    ? new TreeSet<>()
                    : raw == Set.class ? new LinkedHashSet<>() : new ArrayList<>();
            all.add(of(types[0]));
            changes.add(all::clear);
            return all;
        }
        if (raw == Optional.class) {
            return random.nextBoolean() ? Optional.of(of(types[0])) : Optional.empty();
        }
        try {
            return raw.getSimpleName().equals("Observed")
                    ? raw.getMethod("present", Object.class).invoke(null, of(types[0]))
                    : of(raw);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }

    private Object of(Class<?> type) {
        Class<?> boxed = MethodType.methodType(type).wrap().returnType();
        List<Object> known = byType.computeIfAbsent(
                boxed, any -> samples.stream().filter(boxed::isInstance).toList());
        if (!known.isEmpty()) {
            return oneOf(known);
        }
        if (type == Class.class) {
            return IllegalStateException.class;
        }
        if (type.isEnum()) {
            return oneOf(List.of(type.getEnumConstants()));
        }
        if (type.isArray()) {
            Object array = Array.newInstance(type.getComponentType(), 1);
            Array.set(array, 0, of(type.getComponentType()));
            changes.add(() -> System.arraycopy(Array.newInstance(type.getComponentType(), 1), 0, array, 0, 1));
            return array;
        }
        if (type.isSealed()) {
            return of(oneOf(List.of(type.getPermittedSubclasses())));
        }
        return type.isInterface() ? standIn(type) : built.apply(type).orElseGet(() -> constructed(type));
    }

    @SuppressWarnings("ReferenceEquality") // equals would call this handler again
    static Object standIn(Class<?> type) {
        return Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> switch (method.getName()) {
                    case "hashCode" -> System.identityHashCode(self);
                    case "equals" -> self == arguments[0];
                    case "toString" -> type.getSimpleName();
                    default -> null;
                });
    }

    private Object constructed(Class<?> type) {
        if (type.isRecord()) {
            Constructor<?> widest = Stream.of(type.getDeclaredConstructors())
                    .max(Comparator.comparingInt(Constructor::getParameterCount))
                    .orElseThrow();
            for (int left = TRIES; ; left--) {
                try {
                    return call(widest, null);
                } catch (Refused e) {
                    if (left == 0) {
                        return constant(type)
                                .orElseThrow(() -> new IllegalStateException(
                                        "there is no sample of " + type.getName() + ": " + e.getMessage(), e));
                    }
                }
            }
        }
        return constant(type).orElseThrow(() -> new IllegalStateException("there is no sample of " + type.getName()));
    }

    private Optional<Object> constant(Class<?> type) {
        List<Object> constants = new ArrayList<>();
        for (Field field : type.getDeclaredFields()) {
            if (DeepState.isOurs(type) && Modifier.isStatic(field.getModifiers()) && field.getType() == type) {
                field.setAccessible(true);
                try {
                    constants.add(field.get(null));
                } catch (IllegalAccessException e) {
                    throw new LinkageError(e.getMessage(), e);
                }
            }
        }
        return constants.isEmpty() ? Optional.empty() : Optional.of(oneOf(constants));
    }
}
