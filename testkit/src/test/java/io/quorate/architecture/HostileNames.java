// SPDX-License-Identifier: Apache-2.0
package io.quorate.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

/**
 * A name that somebody else chose adds no line and no control character to a text for people. A module's {@code HostileNamesTest} extends
 * this, which makes up every public record of the module that has such a text. A record that cannot be made up is skipped.
 */
public abstract class HostileNames {
    protected static final String ORDINARY = "Müller";
    protected static final String HOSTILE = "a\nb\r\u001b[8m\u009b\u2028\u202E";

    private static final Path CLASSES = Path.of("target", "classes");
    private static final List<String> TEXTS = List.of("describe", "message", "remedy");

    /** The components that hold such a name, or words around one. Kafka restricts the names of topics. */
    private static final Pattern FOREIGN = Pattern.compile(
            "(?i).*(group|transactional|client|member|principal|user|host|entity|value|rack|path|dir|holder|purpose|owner).*"
                    + "|subject|seen|declared|live|set");

    /** Each variant takes other constants of enums and other subtypes of sealed types. */
    private static final int VARIANTS = 12;

    /** Whether the text for {@link #HOSTILE} has other lines than that for {@link #ORDINARY}, or a character that is not visible. */
    protected static boolean isForged(String ordinary, String hostile) {
        return hostile.lines().count() != ordinary.lines().count()
                || hostile.replace(System.lineSeparator(), "\n")
                        .chars()
                        .anyMatch(c -> "\r\u001b\u009b\u2028\u202E".indexOf(c) >= 0);
    }

    @Test
    void noRecordLetsANameForgeItsTexts() throws IOException {
        Set<String> forged = new TreeSet<>();
        Set<String> showingTheName = new TreeSet<>();
        for (Class<?> type : publicRecords()) {
            for (Method text : texts(type)) {
                for (int variant = 0; variant < VARIANTS; variant++) {
                    Optional<String> ordinary = new Maker(ORDINARY, variant).text(type, text);
                    Optional<String> hostile = new Maker(HOSTILE, variant).text(type, text);
                    if (ordinary.isPresent()
                            && hostile.isPresent()
                            && ordinary.get().contains(ORDINARY)) {
                        String name = type.getName() + "." + text.getName();
                        showingTheName.add(name);
                        if (isForged(ordinary.get(), hostile.get())) {
                            forged.add(name);
                        }
                    }
                }
            }
        }

        assertThat(showingTheName).isNotEmpty();
        assertThat(forged)
                .as("of %d texts that show a name", showingTheName.size())
                .isEmpty();
    }

    private static List<Class<?>> publicRecords() throws IOException {
        List<Class<?>> records = new ArrayList<>();
        try (Stream<Path> files = Files.walk(CLASSES)) {
            for (Path file : files.toList()) {
                String name = CLASSES.relativize(file).toString().replace(File.separatorChar, '.');
                if (name.startsWith("io.quorate.") && name.endsWith(".class") && !name.contains(".internal.")) {
                    records.add(Class.forName(
                            name.replaceFirst("\\.class$", ""), false, HostileNames.class.getClassLoader()));
                }
            }
        } catch (ClassNotFoundException e) {
            throw new LinkageError(e.getMessage(), e);
        }
        records.removeIf(type -> !type.isRecord() || !Modifier.isPublic(type.getModifiers()));
        return records;
    }

    private static List<Method> texts(Class<?> type) {
        return Stream.of(type.getMethods())
                .filter(method -> TEXTS.contains(method.getName()) && method.getParameterCount() == 0)
                .toList();
    }

    /** Makes up values with this name in each component that can hold one. */
    private record Maker(String name, int variant) {
        private static final int MAX_DEPTH = 6;

        Optional<String> text(Class<?> type, Method text) {
            try {
                return Optional.of(String.valueOf(text.invoke(make(type, "", 0))));
            } catch (ReflectiveOperationException | IllegalArgumentException cannotBeMadeUp) {
                return Optional.empty();
            }
        }

        private Object make(Type type, String component, int depth) throws ReflectiveOperationException {
            if (type instanceof ParameterizedType generic) {
                return container(generic, component, depth);
            }
            if (!(type instanceof Class<?> plain) || depth > MAX_DEPTH) {
                throw new InstantiationException(type.getTypeName());
            }
            if (plain == String.class) {
                return FOREIGN.matcher(component).matches() ? name : "orders";
            }
            if (plain.isEnum()) {
                return plain.getEnumConstants()[variant % plain.getEnumConstants().length];
            }
            if (plain.isSealed()) {
                return make(
                        plain.getPermittedSubclasses()[variant % plain.getPermittedSubclasses().length],
                        component,
                        depth + 1);
            }
            return plain.isRecord() ? construct(plain, depth) : simple(plain);
        }

        private Object construct(Class<?> type, int depth) throws ReflectiveOperationException {
            List<Object> arguments = new ArrayList<>();
            for (RecordComponent component : type.getRecordComponents()) {
                // The type says what a component that is only called "name" names.
                String meaning = component.getName().equals("name") ? type.getSimpleName() : component.getName();
                arguments.add(make(component.getGenericType(), meaning, depth + 1));
            }
            Constructor<?> constructor = type.getDeclaredConstructor(Stream.of(type.getRecordComponents())
                    .map(RecordComponent::getType)
                    .toArray(Class<?>[]::new));
            constructor.setAccessible(true);
            return constructor.newInstance(arguments.toArray());
        }

        /** A container is empty if its element cannot be made up. */
        private Object container(ParameterizedType type, String component, int depth)
                throws ReflectiveOperationException {
            List<Object> parts = new ArrayList<>();
            try {
                for (Type argument : type.getActualTypeArguments()) {
                    parts.add(make(argument, component, depth));
                }
            } catch (ReflectiveOperationException cannotBeMadeUp) {
                parts.clear();
            }
            return switch (((Class<?>) type.getRawType()).getSimpleName()) {
                case "List", "Collection" -> parts;
                case "Set" -> Set.copyOf(parts);
                case "SortedSet" -> new TreeSet<>(parts);
                case "Optional" -> parts.stream().findFirst();
                case "Map" -> parts.isEmpty() ? Map.of() : Map.of(parts.get(0), parts.get(1));
                case "SortedMap" ->
                    parts.isEmpty() ? new TreeMap<>() : new TreeMap<>(Map.of(parts.get(0), parts.get(1)));
                default -> throw new InstantiationException(type.getTypeName());
            };
        }

        private Object simple(Class<?> type) throws InstantiationException {
            return switch (type.getSimpleName()) {
                case "int", "Integer" -> 1;
                case "long", "Long" -> 1L;
                case "double", "Double" -> 1.0;
                case "boolean", "Boolean" -> variant % 2 == 0;
                case "OptionalInt" -> OptionalInt.of(1);
                case "OptionalLong" -> OptionalLong.of(1);
                case "Instant" -> Instant.EPOCH;
                case "Duration" -> Duration.ofSeconds(1);
                case "Uuid" -> Uuid.ONE_UUID;
                case "TopicPartition" -> new TopicPartition("orders", 0);
                case "AclBinding" -> acl(name);
                default -> throw new InstantiationException(type.getName());
            };
        }
    }

    /** An ACL with this name as its resource, principal and host. */
    protected static AclBinding acl(String name) {
        return new AclBinding(
                new ResourcePattern(ResourceType.GROUP, name, PatternType.LITERAL),
                new AccessControlEntry("User:" + name, name, AclOperation.READ, AclPermissionType.ALLOW));
    }
}
