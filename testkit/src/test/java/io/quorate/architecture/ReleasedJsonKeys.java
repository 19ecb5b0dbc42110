// SPDX-License-Identifier: Apache-2.0
package io.quorate.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/**
 * Checks that every public {@code toJson()} of a module still writes the keys in {@code json-keys.txt}. It is called on generated values
 * in which no collection or optional is empty. Keys that are data appear as {@code x} or {@code 1}. {@code -Drecord.release=true} adds the
 * new keys to the file.
 */
public abstract class ReleasedJsonKeys {
    private static final Path CLASSES = Path.of("target", "classes");
    private static final Pattern TOKEN = Pattern.compile("\"((?:[^\"\\\\]++|\\\\.)*+)\"(\\s*:)?|[\\[\\]{}]");
    private static final int VARIANTS = 60;
    private static final List<Object> SIMPLE = List.of(
            "x",
            1,
            1L,
            1.0,
            (short) 1,
            OptionalInt.of(1),
            OptionalLong.of(1),
            OptionalDouble.of(1),
            Instant.EPOCH,
            Duration.ofSeconds(1),
            Pattern.compile("x"),
            new Uuid(1, 1));

    /** Selects the enum constants, the subtypes of sealed types and the booleans. */
    private int variant;

    private final Map<Class<?>, Integer> uses = new HashMap<>();
    private List<Object> known = List.of();

    /** Values to use instead of generated ones that a constructor refuses or that leave out a key. Those of one type take turns. */
    protected List<Object> samples() {
        return List.of();
    }

    @Test
    void noKeyIsDroppedOrRenamed() throws IOException, ReflectiveOperationException {
        known = Stream.concat(samples().stream(), SIMPLE.stream()).toList();
        Set<String> keys = new TreeSet<>();
        List<String> unwritten = new ArrayList<>();
        for (Writer found : writers()) {
            Method writer = found.method();
            String name = found.type().getSimpleName() + (writer.getParameterCount() == 0 ? "" : "(all)");
            List<Throwable> refusals = new ArrayList<>();
            for (variant = 0; variant < VARIANTS; variant++) {
                uses.clear();
                try {
                    Object value = Modifier.isStatic(writer.getModifiers()) ? null : make(found.type(), Map.of());
                    Object json = writer.invoke(value, makeAll(writer.getGenericParameterTypes(), Map.of()));
                    collect(name, (String) json, keys);
                } catch (InvocationTargetException e) {
                    refusals.add(e.getTargetException());
                }
            }
            if (refusals.size() == VARIANTS) {
                unwritten.add(
                        name + ": " + refusals.get(0) + " at " + refusals.get(0).getStackTrace()[0]);
            }
        }
        assertThat(unwritten).as("types that need one of samples()").isEmpty();
        // The subjects of facts are data, and here depend on the generated values. The stored tickets of a release pin
        // them.
        keys.removeIf(key -> key.contains(".facts."));
        Path released = ReleasedFile.of("json-keys.txt").path();
        assertThat(Files.readAllLines(released))
                .isNotEmpty()
                .filteredOn(key -> !keys.contains(key))
                .as("keys that a release wrote, and that are now renamed or removed")
                .isEmpty();
        if (Boolean.getBoolean("record.release")) {
            Files.write(released, keys);
        }
    }

    /** A public {@code toJson} that a type declares, or inherits from its superclass as a plan does. */
    private record Writer(Class<?> type, Method method) {}

    private static List<Writer> writers() throws IOException, ClassNotFoundException {
        List<Writer> writers = new ArrayList<>();
        try (Stream<Path> files = Files.walk(CLASSES)) {
            for (Path file : files.toList()) {
                String name = CLASSES.relativize(file).toString().replace(File.separatorChar, '.');
                if (name.startsWith("io.quorate.") && name.endsWith(".class") && !name.contains(".internal.")) {
                    Class<?> type = Class.forName(
                            name.replaceFirst("\\.class$", ""), false, ReleasedJsonKeys.class.getClassLoader());
                    Stream.of(type.getMethods())
                            .filter(method -> method.getName().equals("toJson")
                                    && !method.getDeclaringClass().isInterface()
                                    && !Modifier.isAbstract(type.getModifiers()))
                            .filter(method -> Modifier.isPublic(method.getModifiers() & type.getModifiers()))
                            .forEach(method -> writers.add(new Writer(type, method)));
                }
            }
        }
        return writers;
    }

    /** Adds the path of each key, such as {@code ResetPlan .changes[].to}. */
    private static void collect(String name, String json, Set<String> keys) {
        Deque<String> parents = new ArrayDeque<>();
        String path = name + " ";
        for (Matcher token = TOKEN.matcher(json); token.find(); ) {
            if (token.group(2) != null) {
                path = parents.element() + "." + token.group(1);
                keys.add(path);
            } else if (token.group().equals("{") || token.group().equals("[")) {
                parents.push(path);
                path += token.group().equals("[") ? "[]" : "";
            } else if (token.group(1) == null) {
                path = parents.pop();
            }
        }
    }

    private Object[] makeAll(Type[] types, Map<Type, Object> variables) throws ReflectiveOperationException {
        Object[] values = new Object[types.length];
        for (int i = 0; i < types.length; i++) {
            values[i] = make(types[i], variables);
        }
        return values;
    }

    private Object make(Type type, Map<Type, Object> variables) throws ReflectiveOperationException {
        if (type instanceof WildcardType wildcard) {
            return make(wildcard.getUpperBounds()[0], variables);
        }
        if (type instanceof ParameterizedType generic && generic.getRawType() == Class.class) {
            return IllegalStateException.class;
        }
        if (type instanceof ParameterizedType generic) {
            return generic((Class<?>) generic.getRawType(), makeAll(generic.getActualTypeArguments(), variables));
        }
        if (!(type instanceof Class<?> plain)) {
            return Objects.requireNonNull(variables.get(type), type.getTypeName());
        }
        Class<?> boxed = MethodType.methodType(plain).wrap().returnType();
        List<Object> matching = known.stream().filter(boxed::isInstance).toList();
        if (!matching.isEmpty()) {
            return matching.get((variant + uses.merge(boxed, 1, Integer::sum)) % matching.size());
        }
        if (boxed == Boolean.class) {
            return variant % 2 == 0;
        }
        return plain.isEnum() ? pick(plain.getEnumConstants()) : construct(plain, List.of());
    }

    private Object generic(Class<?> type, Object[] arguments) throws ReflectiveOperationException {
        Object first = arguments[0];
        if (type == Optional.class) {
            return Optional.of(first);
        }
        if (type == EnumSet.class) {
            return EnumSet.class.getMethod("of", Enum.class).invoke(null, first);
        }
        if (type == Supplier.class) {
            return (Supplier<Object>) () -> first;
        }
        if (type == Function.class) {
            return (Function<Object, Object>) input -> arguments[1];
        }
        if (type == Predicate.class) {
            return Predicate.isEqual(first);
        }
        if (type.isAssignableFrom(List.class)) {
            return List.of(first);
        }
        if (type.isAssignableFrom(SortedSet.class)) {
            return type == Set.class ? Set.of(first) : new TreeSet<>(Set.of(first));
        }
        if (type.isAssignableFrom(SortedMap.class)) {
            return type == Map.class ? Map.of(first, arguments[1]) : new TreeMap<>(Map.of(first, arguments[1]));
        }
        return construct(type, List.of(arguments));
    }

    private Object construct(Class<?> type, List<Object> arguments) throws ReflectiveOperationException {
        if (type.isSealed() && Modifier.isAbstract(type.getModifiers())) {
            Class<?> subtype = pick(Stream.of(type.getPermittedSubclasses())
                    // A subtype that contains its own supertype would never end.
                    .filter(one -> Stream.of(one.getDeclaredFields()).noneMatch(field -> field.getType() == type))
                    .toArray(Class<?>[]::new));
            return arguments.isEmpty() ? make(subtype, Map.of()) : construct(subtype, arguments);
        }
        Map<Type, Object> variables = new HashMap<>();
        for (int i = 0; i < type.getTypeParameters().length; i++) {
            variables.put(type.getTypeParameters()[i], arguments.get(i));
        }
        boolean isBuilder = type.getSimpleName().equals("Builder");
        Constructor<?> constructor = Stream.of(type.getDeclaredConstructors())
                .filter(one -> !type.getName().startsWith("java."))
                .filter(one -> Stream.of(one.getParameterTypes())
                        .noneMatch(other -> other == type || (isBuilder && other == type.getEnclosingClass())))
                .max(Comparator.<Constructor<?>>comparingInt(Constructor::getParameterCount)
                        .thenComparing(Constructor::toString))
                .orElseThrow(() -> new InvocationTargetException(new InstantiationException(type.getName())));
        constructor.setAccessible(true);
        Object value = constructor.newInstance(makeAll(constructor.getGenericParameterTypes(), variables));
        if (isBuilder) {
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers())) {
                    field.setAccessible(true);
                    field.set(value, make(field.getGenericType(), variables));
                }
            }
        }
        return value;
    }

    /**
     * In the first half of the variants all choices advance in step, so two enums whose sizes share a factor never meet in some combinations.
     * The second half therefore shifts each choice by one after each of its rounds.
     */
    private <T> T pick(T[] choices) {
        int shift = variant < VARIANTS / 2 ? 0 : variant / choices.length;
        return choices[(variant + shift) % choices.length];
    }
}
