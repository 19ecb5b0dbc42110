// SPDX-License-Identifier: Apache-2.0
package io.quorate.architecture;

import static java.util.stream.Collectors.joining;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.Target;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericDeclaration;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What a program may rely on in a public type, one fact a line, inherited members included. Programs compile and link for as long
 * as every fact holds that they were written against. So a type may gain lines and loses none, except for the line {@link #ASKS}:
 * it names what others write themselves, and may only become shorter.
 */
final class PublicApi {
    static final String ASKS = "asks for: ";
    static final String CONSTANTS = "constants: ";

    private final Class<?> type;
    private final boolean extensible;
    private final SortedSet<String> facts = new TreeSet<>();

    private PublicApi(Class<?> type) {
        this.type = type;
        this.extensible = !Modifier.isFinal(type.getModifiers())
                && !type.isSealed()
                && (type.isInterface()
                        || Arrays.stream(type.getDeclaredConstructors())
                                .anyMatch(one -> isPublic(one) || Modifier.isProtected(one.getModifiers())));
    }

    /** Whether programs may use the type: it and what it is nested in is public, and its package is not internal. */
    static boolean has(Class<?> type) {
        return Modifier.isPublic(type.getModifiers())
                && !type.isSynthetic()
                && !List.of(type.getPackageName().split("\\.", -1)).contains("internal")
                && (type.getDeclaringClass() == null || has(type.getDeclaringClass()));
    }

    static SortedSet<String> factsOf(Class<?> type) {
        PublicApi api = new PublicApi(type);
        api.facts.add(
                type.isAnnotation() ? "annotation" : variables(type) + (type.isInterface() ? "interface" : "class"));
        api.supertypes(type);
        api.constructors();
        api.methods();
        api.fields();
        api.shape();
        if (type.isAnnotation()) {
            api.placesOfAnnotation();
        }
        return api.facts;
    }

    /** A record pattern names every component, and an exhaustive switch every constant, so additions break both. */
    private void shape() {
        if (type.isRecord()) {
            facts.add(Arrays.stream(type.getRecordComponents())
                    .map(one -> name(one.getGenericType()) + " " + one.getName())
                    .collect(joining(", ", "components: (", ")")));
        } else if (type.isEnum()) {
            facts.add(Arrays.stream(type.getEnumConstants())
                    .map(one -> ((Enum<?>) one).name())
                    .collect(joining(", ", CONSTANTS, "")));
        }
    }

    private void supertypes(Class<?> below) {
        Stream.concat(Stream.ofNullable(below.getGenericSuperclass()), Arrays.stream(below.getGenericInterfaces()))
                .filter(above -> above != Object.class)
                .forEach(above -> {
                    Class<?> raw =
                            (Class<?>) (above instanceof ParameterizedType generic ? generic.getRawType() : above);
                    if (has(raw)) {
                        facts.add("is " + name(above));
                    }
                    if (isOurs(raw)) {
                        supertypes(raw);
                    }
                });
    }

    private void constructors() {
        for (Constructor<?> one : type.getDeclaredConstructors()) {
            if (extensible && (isPublic(one) || Modifier.isProtected(one.getModifiers()))) {
                facts.add("super" + signature(one));
            }
            if (isPublic(one) && !Modifier.isAbstract(type.getModifiers())) {
                facts.add("new" + signature(one));
            }
        }
    }

    private void methods() {
        Collection<Method> methods = callable();
        for (Method method : methods) {
            if (isOurs(method.getDeclaringClass())) {
                facts.add(
                        (isPublic(method) ? "" : "protected ") + (isStatic(method) ? "static " : "") + variables(method)
                                + name(method.getGenericReturnType()) + " " + method.getName() + signature(method));
                if (extensible
                        && !type.isInterface()
                        && !isStatic(method)
                        && !Modifier.isFinal(method.getModifiers())) {
                    facts.add("may be overridden: " + erased(method));
                }
            }
        }
        if (extensible) {
            facts.add(ASKS
                    + methods.stream()
                            .filter(method ->
                                    Modifier.isAbstract(method.getModifiers()) && method.getDefaultValue() == null)
                            .filter(method -> !type.isAnnotation() || isOurs(method.getDeclaringClass()))
                            .map(PublicApi::erased)
                            .distinct()
                            .sorted()
                            .collect(joining("; ")));
        }
    }

    /** Public methods, and protected ones if others can extend the type; also those of a superclass that is not public. */
    private Collection<Method> callable() {
        Map<String, Method> found = new TreeMap<>();
        Stream<Method> ofClasses = Stream.<Class<?>>iterate(
                        type, one -> one != null && isOurs(one), Class::getSuperclass)
                .flatMap(one -> Arrays.stream(one.getDeclaredMethods()));
        Stream.concat(ofClasses, Arrays.stream(type.getMethods()))
                .filter(one -> isPublic(one) || (extensible && Modifier.isProtected(one.getModifiers())))
                .filter(one -> !one.isBridge() && one.getDeclaringClass() != Object.class)
                .forEach(one -> found.putIfAbsent(erased(one), one));
        found.keySet().removeAll(Set.of("equals(Object)", "hashCode()", "toString()"));
        return found.values();
    }

    private void fields() {
        for (Field field : type.getFields()) {
            if (isOurs(field.getDeclaringClass())) {
                facts.add((isStatic(field) ? "static " : "") + name(field.getGenericType()) + " " + field.getName()
                        + constant(field));
            }
        }
    }

    /** Compilers copy the value of a constant into programs. */
    private static String constant(Field field) {
        if (!isStatic(field) || !(field.getType().isPrimitive() || field.getType() == String.class)) {
            return "";
        }
        try {
            return " = " + field.get(null);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(field + " is public and cannot be read", e);
        }
    }

    private void placesOfAnnotation() {
        Target target = type.getAnnotation(Target.class);
        Arrays.stream(target == null ? ElementType.values() : target.value())
                .forEach(place -> facts.add("on " + place));
        Retention kept = type.getAnnotation(Retention.class);
        facts.add("kept in " + (kept == null ? "CLASS" : kept.value()));
        Stream.of(Inherited.class, Repeatable.class)
                .map(type::getAnnotation)
                .filter(Objects::nonNull)
                .forEach(one -> facts.add("is " + one.annotationType().getSimpleName()));
    }

    private static boolean isOurs(Class<?> type) {
        return type.getName().startsWith("io.quorate.");
    }

    private static boolean isPublic(Member member) {
        return Modifier.isPublic(member.getModifiers());
    }

    private static boolean isStatic(Member member) {
        return Modifier.isStatic(member.getModifiers());
    }

    private static String erased(Method method) {
        return method.getName() + names(method.getParameterTypes());
    }

    private static String signature(Executable method) {
        String arguments = names(method.getGenericParameterTypes());
        String checked = Arrays.stream(method.getExceptionTypes())
                .filter(one -> !RuntimeException.class.isAssignableFrom(one) && !Error.class.isAssignableFrom(one))
                .map(PublicApi::name)
                .sorted()
                .collect(joining(", "));
        return (method.isVarArgs() ? arguments.replace("[])", "...)") : arguments)
                + (checked.isEmpty() ? "" : " throws " + checked);
    }

    private static String variables(GenericDeclaration declaration) {
        return declaration.getTypeParameters().length == 0
                ? ""
                : Arrays.stream(declaration.getTypeParameters())
                        .map(one -> one
                                + Arrays.stream(one.getBounds())
                                        .map(PublicApi::name)
                                        .collect(joining(" & ", " extends ", "")))
                        .collect(joining(", ", "<", "> "));
    }

    private static String names(Type[] types) {
        return Arrays.stream(types).map(PublicApi::name).collect(joining(", ", "(", ")"));
    }

    private static String name(Type type) {
        return type.getTypeName().replaceAll("\\bjava\\.lang\\.(?=[A-Z])", "");
    }
}
