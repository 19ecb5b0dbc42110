// SPDX-License-Identifier: Apache-2.0
package io.quorate.architecture;

import io.quorate.architecture.Arguments.Refused;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * What a builder has built does not change when the builder is used again, or when a collection that it was given changes. A module's
 * {@code ImmutableValuesTest} extends this, which finds every public builder of the module. A builder or method that cannot be exercised
 * fails the test: add a sample or a recipe for it.
 */
public abstract class ImmutableValues {
    private static final Path CLASSES = Path.of("target", "classes");
    private static final int TRIES = 300;
    private static final Map<Class<?>, List<Method>> METHODS = new ConcurrentHashMap<>();

    private final Set<String> problems = new TreeSet<>();
    private final List<Class<?>> builders = new ArrayList<>();
    private final Map<Class<?>, Optional<Object>> values = new HashMap<>();
    private Arguments arguments;

    /** Valid arguments of types that cannot be made up. */
    protected List<Object> samples() {
        return List.of();
    }

    /** Builders that are ready to build, where made-up arguments do not get that far. */
    protected Map<Class<?>, Supplier<Object>> recipes() {
        return Map.of();
    }

    /** For builders without {@code build()}, the method that returns the value. It must not start anything. */
    protected Map<Class<?>, String> results() {
        return Map.of();
    }

    /** An implementation that does nothing. */
    protected static <T> T standIn(Class<T> type) {
        return type.cast(Arguments.standIn(type));
    }

    @Test
    void aBuiltValueChangesNeitherWithItsBuilderNorWithItsArguments() throws IOException {
        try (Stream<Path> files = Files.walk(CLASSES)) {
            files.map(file -> CLASSES.relativize(file).toString().replace(File.separatorChar, '.'))
                    .filter(name -> name.startsWith("io.quorate.") && name.endsWith(".class"))
                    .sorted()
                    .map(name -> load(name.substring(0, name.length() - ".class".length())))
                    .filter(ImmutableValues::isBuilder)
                    .forEach(builders::add);
        }
        arguments = new Arguments(samples(), this::valueOf);
        for (Class<?> type : builders) {
            try {
                check(type);
            } catch (Refused | IllegalStateException e) {
                problems.add(type.getName() + " cannot be exercised: " + e.getMessage());
            }
        }
        if (!problems.isEmpty()) {
            throw new AssertionError(String.join("\n", problems));
        }
    }

    private static Class<?> load(String name) {
        try {
            return Class.forName(name, false, ImmutableValues.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }

    private static boolean isBuilder(Class<?> type) {
        return Modifier.isPublic(type.getModifiers())
                && (type.getSimpleName().endsWith("Builder")
                        || Stream.of(type.getDeclaredMethods())
                                .anyMatch(method -> method.getName().equals("build")
                                        && method.getParameterCount() == 0
                                        && Modifier.isPublic(method.getModifiers())));
    }

    private void check(Class<?> type) {
        List<Method> setters = setters(type);
        Map<Method, String> unused = new HashMap<>();
        setters.forEach(setter -> unused.put(setter, ""));
        check(build(type, List.of()), setters, unused);
        for (Method setter : setters) {
            if (Stream.of(setter.getParameterTypes()).anyMatch(ImmutableValues::holdsElements)) {
                try {
                    check(build(type, List.of(setter)), setters, unused);
                } catch (Refused e) {
                    problems.add(name(setter) + " leads to no value: " + e.getMessage());
                }
            }
        }
        // Some methods exclude each other, so these get a builder of their own.
        setters.stream()
                .filter(unused::containsKey)
                .forEach(setter -> check(build(type, List.of()), List.of(setter), unused));
        unused.forEach((setter, why) -> problems.add(name(setter) + " cannot be called: " + why));
    }

    private static boolean holdsElements(Class<?> type) {
        return type.isArray()
                || Collection.class.isAssignableFrom(type)
                || Map.class.isAssignableFrom(type)
                || type.getSimpleName().equals("Observed");
    }

    private void check(Built built, List<Method> setters, Map<Method, String> unused) {
        List<String> state = DeepState.of(built.value());
        arguments.changeAll();
        state = compare(state, built, built.builder().getClass().getName() + ": changing an argument");
        for (Method setter : setters) {
            // Several times, because one call may set what is set already.
            for (int left = TRIES, calls = 0; left > 0 && calls < 3; left -= unused.containsKey(setter) ? 1 : 30) {
                try {
                    arguments.call(setter, built.builder());
                    unused.remove(setter);
                    calls++;
                } catch (Refused e) {
                    unused.replace(setter, e.getMessage());
                }
            }
            state = compare(state, built, name(setter));
        }
    }

    private List<String> compare(List<String> before, Built built, String cause) {
        List<String> after = DeepState.of(built.value());
        if (!after.equals(before)) {
            int line = 0;
            while (line < Math.min(before.size(), after.size())
                    && before.get(line).equals(after.get(line))) {
                line++;
            }
            List<String> longer = after.size() > before.size() ? after : before;
            problems.add(
                    cause + " changes the built value at " + longer.get(line).split(" ", 2)[0]);
        }
        return after;
    }

    private record Built(Object builder, Object value) {}

    /** Tries until the builder accepts the calls, with more and more other calls before them. */
    private Built build(Class<?> type, List<Method> last) {
        List<Method> setters = setters(type);
        for (int attempt = 0; ; attempt++) {
            try {
                Object builder =
                        recipes().containsKey(type) ? recipes().get(type).get() : create(type);
                for (int other = 0; other < attempt / 10 && !setters.isEmpty(); other++) {
                    tryCall(arguments.oneOf(setters), builder);
                }
                last.forEach(setter -> arguments.call(setter, builder));
                return new Built(builder, arguments.call(finisher(type), builder));
            } catch (Refused e) {
                if (attempt == TRIES) {
                    throw e;
                }
            }
        }
    }

    private void tryCall(Method setter, Object builder) {
        try {
            arguments.call(setter, builder);
        } catch (Refused e) {
            // Another call may do.
        }
    }

    private Object create(Class<?> type) {
        Class<?> owner = type.getEnclosingClass() != null
                ? type.getEnclosingClass()
                : results().containsKey(type)
                        ? load(type.getName().replaceFirst("Builder$", ""))
                        : finisher(type).getReturnType();
        List<Method> factories = methods(owner)
                .filter(method -> Modifier.isStatic(method.getModifiers()) && method.getReturnType() == type)
                .toList();
        if (factories.isEmpty()) {
            throw new IllegalStateException(owner.getName() + " has no factory for it");
        }
        return arguments.call(arguments.oneOf(factories), null);
    }

    /** For an argument of another builder. Its own arguments may be changed: if that changes it, its builder is reported, too. */
    private Optional<Object> valueOf(Class<?> type) {
        if (!values.containsKey(type)) {
            // Empty at first, for a builder that takes its own result.
            values.put(type, Optional.empty());
            values.put(
                    type,
                    builders.stream()
                            .filter(builder -> finisher(builder).getReturnType() == type)
                            .findFirst()
                            .map(builder -> build(builder, List.of()).value()));
        }
        return values.getOrDefault(type, Optional.empty());
    }

    /** Of several with that name, the last in alphabetical order. */
    private Method finisher(Class<?> type) {
        String name = results().getOrDefault(type, "build");
        return methods(type)
                .filter(method -> method.getName().equals(name))
                .reduce((first, later) -> later)
                .orElseThrow(() -> new AssertionError(type.getName() + " has no " + name + "(): add it to results()"));
    }

    private static List<Method> setters(Class<?> type) {
        return methods(type)
                .filter(method -> Modifier.isPublic(method.getModifiers()) && !Modifier.isStatic(method.getModifiers()))
                .filter(method -> method.getReturnType() == type || method.getReturnType() == void.class)
                .toList();
    }

    private static Stream<Method> methods(Class<?> type) {
        return METHODS
                .computeIfAbsent(
                        type,
                        any -> Stream.of(type.getDeclaredMethods())
                                .sorted(Comparator.comparing(Method::toString))
                                .toList())
                .stream();
    }

    private static String name(Method method) {
        return method.getDeclaringClass().getName() + "." + method.getName();
    }
}
