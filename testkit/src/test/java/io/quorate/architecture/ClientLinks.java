// SPDX-License-Identifier: Apache-2.0
package io.quorate.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.ReferencedClassObject;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Applications bring their own kafka-clients, and a call that it does not have ends in a {@link LinkageError}. So whatever one of
 * the supported clients lacks is used only where a {@code ClientFeature} was asked for first: in the same method, or in a
 * class of its own that is used only there. A module's {@code ArchitectureTest} includes this with {@code ArchTests.in}.
 */
public final class ClientLinks {
    /** The newest release of each line that is supported, beside the one that the build compiles with. */
    private static final List<String> SUPPORTED = List.of("3.9.2", "4.0.2", "4.1.2", "4.2.2", "4.3.1");

    @ArchTest
    static final ArchRule WHAT_A_SUPPORTED_CLIENT_LACKS_IS_ASKED_FOR_FIRST = classes()
            .should(linkWithEverySupportedClient())
            .because("an application brings its own. Ask in the same method, if (ClientFeature.X.isAvailable()), and"
                    + " say what holds without it; or put all that needs a type into a class of its own, and ask"
                    + " before that is used")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule WHAT_IS_DEPRECATED_IS_ONLY_A_FALLBACK = classes()
            .should(linkWithoutDeprecatedMembers())
            .because("the next major release of kafka-clients removes them. Ask for the ClientFeature of the"
                    + " replacement first, in the same method or in each of its callers")
            .allowEmptyShould(true);

    private ClientLinks() {}

    private static ArchCondition<JavaClass> linkWithoutDeprecatedMembers() {
        return new ArchCondition<>("link without the deprecated members of kafka-clients") {
            @Override
            public void check(JavaClass type, ConditionEvents events) {
                type.getAccessesFromSelf().stream()
                        .filter(access -> isDeprecated(access) && !isFallback(access))
                        .forEach(access -> events.add(SimpleConditionEvent.violated(access, access.getDescription())));
            }
        };
    }

    private static boolean isDeprecated(JavaAccess<?> access) {
        return access.getTargetOwner().getName().startsWith(OtherClient.KAFKA)
                && (access.getTarget().isAnnotatedWith(Deprecated.class)
                        || access.getTargetOwner().isAnnotatedWith(Deprecated.class));
    }

    private static boolean isFallback(JavaAccess<?> access) {
        JavaCodeUnit unit = access.getOrigin();
        boolean overrides = unit.isMethod()
                && unit.getName().equals(access.getName())
                && unit.getOwner().isAssignableTo(access.getTargetOwner().getName());
        var callers = unit.getAccessesToSelf();
        return overrides
                || followsFeatureCheck(access)
                || (!callers.isEmpty() && callers.stream().allMatch(ClientLinks::followsFeatureCheck));
    }

    private static boolean followsFeatureCheck(JavaAccess<?> access) {
        return access.getOrigin().getFieldAccesses().stream()
                .anyMatch(asked -> asked.getTargetOwner().getSimpleName().equals("ClientFeature")
                        && asked.getLineNumber() <= access.getLineNumber());
    }

    private static ArchCondition<JavaClass> linkWithEverySupportedClient() {
        return new ArchCondition<>("link with kafka-clients " + SUPPORTED) {
            private final List<JavaClass> all = new ArrayList<>();

            @Override
            public void init(Collection<JavaClass> classes) {
                all.addAll(classes);
            }

            @Override
            public void check(JavaClass type, ConditionEvents events) {
                // All at once, in the end: whether a class may need a newer client depends on who uses it.
            }

            @Override
            public void finish(ConditionEvents events) {
                Map<String, List<String>> lacking = new TreeMap<>();
                for (String version : SUPPORTED) {
                    try (OtherClient client = new OtherClient(version)) {
                        unguarded(all, client)
                                .forEach(what -> lacking.computeIfAbsent(what, any -> new ArrayList<>())
                                        .add(version));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }
                lacking.forEach((what, versions) -> events.add(SimpleConditionEvent.violated(
                        what, what + ", which is not in kafka-clients " + String.join(", ", versions))));
            }
        };
    }

    /** What is missing in classes that are used without having asked. */
    private static List<String> unguarded(List<JavaClass> all, OtherClient client) {
        Map<JavaClass, List<String>> missing = new HashMap<>();
        for (JavaClass type : all) {
            List<String> found = missing(type, client);
            if (!found.isEmpty()) {
                missing.put(type, found);
            }
        }
        List<String> unguarded = new ArrayList<>();
        missing.forEach((type, found) -> {
            boolean asked = !type.getModifiers().contains(JavaModifier.PUBLIC)
                    && type.getAccessesToSelf().stream()
                            .filter(use -> !missing.containsKey(use.getOriginOwner()))
                            .allMatch(use -> isGuarded(use.getOrigin(), client));
            if (!asked) {
                unguarded.addAll(found);
            }
        });
        return unguarded;
    }

    /** What a class refers to without having asked. Signatures are not looked at: the JVM does not link them. */
    private static List<String> missing(JavaClass type, OtherClient client) {
        List<String> missing = new ArrayList<>();
        type.getFields().stream()
                .filter(field -> isMissing(field.getRawType(), client))
                .map(JavaField::getDescription)
                .forEach(missing::add);
        Stream.concat(type.getRawInterfaces().stream(), type.getRawSuperclass().stream())
                .filter(parent -> isMissing(parent, client))
                .map(parent -> type.getDescription() + " is a " + parent.getName())
                .forEach(missing::add);
        for (JavaCodeUnit unit : type.getCodeUnits()) {
            List<String> found = missing(unit, client);
            if (!found.isEmpty() && !isGuarded(unit, client)) {
                missing.addAll(found);
            }
        }
        return missing;
    }

    private static List<String> missing(JavaCodeUnit unit, OtherClient client) {
        Stream<String> members = unit.getAccessesFromSelf().stream()
                .filter(access -> access.getTargetOwner().getName().startsWith(OtherClient.KAFKA))
                .filter(access -> !client.has(access.getTarget()))
                // Who can call it has that type.
                .filter(access -> !unit.getAllInvolvedRawTypes().contains(access.getTargetOwner()))
                .map(JavaAccess::getDescription);
        Stream<String> literals = unit.getReferencedClassObjects().stream()
                .filter(literal -> isMissing(literal.getRawType(), client))
                .map(ReferencedClassObject::toString);
        Stream<String> checks = unit.getInstanceofChecks().stream()
                .filter(instance -> isMissing(instance.getRawType(), client))
                .map(Object::toString);
        Stream<String> caught = unit.getTryCatchBlocks().stream()
                .flatMap(block -> block.getCaughtThrowables().stream())
                .filter(error -> isMissing(error, client))
                .map(error -> unit.getDescription() + " catches " + error.getName());
        return Stream.of(members, literals, checks, caught)
                .flatMap(found -> found)
                .toList();
    }

    private static boolean isMissing(JavaClass type, OtherClient client) {
        JavaClass one = type.getBaseComponentType();
        return one.getName().startsWith(OtherClient.KAFKA) && !client.has(one);
    }

    private static boolean isGuarded(JavaCodeUnit unit, OtherClient client) {
        return unit.getFieldAccesses().stream().anyMatch(client::lacks);
    }
}
