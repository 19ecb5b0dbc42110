// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.manual;

import java.lang.reflect.Executable;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Looks up the types and members that a manual shows on the class path, for {@link ReleasedManualTest}. It accepts the changes that
 * keep a caller compiling: a member may become inherited, a record a class, a parameter wider, and a result narrower.
 */
final class DocumentedNames {
    private static final Pattern OUR_TYPE = Pattern.compile("io\\.quorate\\.[\\w.$]*\\w");
    private static final Pattern ARRAY_SUFFIX = Pattern.compile("(\\.{3}|\\[])$");

    private final List<DocumentedName> names;
    private final Map<String, DocumentedName> types;

    DocumentedNames(List<String> lines) {
        names = lines.stream().map(DocumentedName::parse).toList();
        types = names.stream()
                .filter(DocumentedName::isType)
                .collect(Collectors.toMap(DocumentedName::type, Function.identity()));
    }

    /** Returns the names that a program could no longer use. The members of a missing type are not listed beside it. */
    List<DocumentedName> missing() {
        return names.stream().filter(name -> !exists(name)).toList();
    }

    private boolean exists(DocumentedName name) {
        return findType(name.type())
                .map(type -> name.isType()
                        ? name.supertypes().stream().allMatch(supertype -> isSubtype(type, supertype))
                        : hasMember(type, name))
                .orElse(!name.isType());
    }

    private Optional<Class<?>> findType(String name) {
        String elementName = ARRAY_SUFFIX.matcher(name).replaceFirst("");
        if (!elementName.equals(name)) {
            return findType(elementName).map(Class::arrayType);
        }
        return loadPublicType(name)
                .or(() -> Optional.ofNullable(types.get(name))
                        .filter(DocumentedName::mayBeRenamed)
                        .flatMap(this::findRenamedType));
    }

    /** Of the types in the signature of the method through which the manual reaches this one, returns that with most of its members. */
    private Optional<Class<?>> findRenamedType(DocumentedName type) {
        String[] ownerAndMethod = type.detail().substring("via ".length()).split("#", -1);
        return findType(ownerAndMethod[0]).stream()
                .flatMap(owner -> Stream.of(owner.getMethods()))
                .filter(method -> method.getName().equals(ownerAndMethod[1]))
                .flatMap(method -> OUR_TYPE.matcher(method.toGenericString()).results())
                .flatMap(match -> loadPublicType(match.group()).stream())
                .max(Comparator.comparingLong(candidate -> countSharedMethods(candidate, type)));
    }

    private long countSharedMethods(Class<?> candidate, DocumentedName type) {
        Set<String> methods =
                Stream.of(candidate.getMethods()).map(Method::getName).collect(Collectors.toSet());
        return names.stream()
                .filter(name -> name.type().equals(type.type()) && methods.contains(name.memberName()))
                .count();
    }

    private boolean hasMember(Class<?> type, DocumentedName name) {
        if (name.isField()) {
            return Stream.of(type.getFields()).anyMatch(field -> hasNameAndResult(field, field.getType(), name));
        }
        Stream<? extends Executable> candidates = name.memberName().equals("new")
                ? Stream.of(type.getConstructors())
                : Stream.of(type.getMethods()).filter(method -> hasNameAndResult(method, method.getReturnType(), name));
        return candidates.anyMatch(candidate ->
                acceptsArguments(candidate, name.parameters()) && throwsNoNewCheckedException(candidate, name));
    }

    private boolean hasNameAndResult(Member member, Class<?> result, DocumentedName name) {
        return member.getName().equals(name.memberName())
                && (!name.isStatic() || Modifier.isStatic(member.getModifiers()))
                && (name.result().equals("void") || isUndocumented(name.result()) || isSubtype(result, name.result()));
    }

    private boolean acceptsArguments(Executable candidate, List<String> arguments) {
        Class<?>[] parameters = candidate.getParameterTypes();
        boolean hadVarArgs = !arguments.isEmpty() && arguments.getLast().endsWith("...");
        boolean hasSameArity = parameters.length == arguments.size() && (candidate.isVarArgs() || !hadVarArgs);
        boolean gainedVarArgs = parameters.length == arguments.size() + 1 && candidate.isVarArgs() && !hadVarArgs;
        return (hasSameArity || gainedVarArgs)
                && IntStream.range(0, arguments.size())
                        .allMatch(index -> isUndocumented(arguments.get(index))
                                || findType(arguments.get(index))
                                        .filter(parameters[index]::isAssignableFrom)
                                        .isPresent());
    }

    private boolean throwsNoNewCheckedException(Executable candidate, DocumentedName name) {
        return Stream.of(candidate.getExceptionTypes())
                .filter(thrown ->
                        !RuntimeException.class.isAssignableFrom(thrown) && !Error.class.isAssignableFrom(thrown))
                .allMatch(thrown -> name.exceptions().stream().anyMatch(declared -> isSubtype(thrown, declared)));
    }

    private boolean isSubtype(Class<?> type, String supertypeName) {
        return findType(supertypeName)
                .filter(supertype -> supertype.isAssignableFrom(type))
                .isPresent();
    }

    /** One of our types that has no line may change in any way. */
    private boolean isUndocumented(String typeName) {
        return typeName.startsWith("io.quorate.")
                && !types.containsKey(ARRAY_SUFFIX.matcher(typeName).replaceFirst(""));
    }

    private static Optional<Class<?>> loadPublicType(String name) {
        Class<?> primitive = Class.forPrimitiveName(name);
        if (primitive != null) {
            return Optional.of(primitive);
        }
        try {
            return Optional.<Class<?>>of(Class.forName(name, false, DocumentedNames.class.getClassLoader()))
                    .filter(DocumentedNames::isPublic);
        } catch (ClassNotFoundException _) {
            return Optional.empty();
        }
    }

    private static boolean isPublic(Class<?> type) {
        return Modifier.isPublic(type.getModifiers())
                && !type.getPackageName().matches("io\\.quorate\\b.*\\.internal\\b.*")
                && (type.getEnclosingClass() == null || isPublic(type.getEnclosingClass()));
    }
}
