// SPDX-License-Identifier: Apache-2.0
package io.quorate.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.implement;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleName;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.conditions.ArchPredicates.are;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The floors of docs/adr/0001, one set of rules for every module: model, observe, decide, act, tell. The same package
 * name means the same floor everywhere. A module's {@code ArchitectureTest} includes them with {@code ArchTests.in}.
 */
public final class Floors {
    /** Packages that decide or model: values in, values out. */
    private static final String[] PURE = {
        "io.quorate.cluster..",
        "io.quorate.problem",
        "io.quorate.topology..",
        "io.quorate.availability..",
        "io.quorate.health",
        "io.quorate.topic",
        "io.quorate.internal.risk",
        "io.quorate.access",
        "io.quorate.access.internal",
        "io.quorate.policy",
        "io.quorate.deploy..",
        "io.quorate.health.group..",
        "io.quorate.backup.cutover",
        "io.quorate.backup.cutover.internal",
        "io.quorate..plan..",
        "io.quorate..durability..",
        "io.quorate..state..",
        "io.quorate..report..",
        "io.quorate..version..",
    };

    /** Packages that speak to a cluster. */
    private static final String[] SPEAKS_ADMIN = {
        "io.quorate",
        "io.quorate.reassignment",
        "io.quorate.upgrade",
        "io.quorate.upgrade.testcluster",
        "io.quorate..observe..",
        "io.quorate.group..",
        "io.quorate.election",
        "io.quorate.claim",
        "io.quorate.health.monitor",
        "io.quorate.health.probe",
        "io.quorate.records",
        "io.quorate.config",
        "io.quorate..apply..",
        "io.quorate..execute..",
        "io.quorate..throttle..",
        "io.quorate..journal..",
        "io.quorate..internal..",
        "io.quorate.spring..",
        "io.quorate.testkit.cluster..",
        "io.quorate.testkit.assertion..",
        "io.quorate.testkit.junit..",
        "io.quorate.testkit.fault..",
        "io.quorate.testkit.delivery..",
        "io.quorate.examples..",
    };

    /** Packages of optional jars, and the names of the classes that may need them. */
    private static final Map<String, String> ROOMS_OF_OPTIONAL_JARS = Map.of(
            "org.snakeyaml", ".*\\.Yaml[A-Za-z]+",
            "io.micrometer", "io\\.quorate\\.health\\.metrics\\..*",
            "io.fabric8", "io\\.quorate\\.upgrade\\.lifecycle\\.kubernetes\\..*",
            "io.quorate.upgrade.testcluster", "io\\.quorate\\.upgrade\\.testcluster\\..*",
            "org.assertj", "io\\.quorate\\.testkit\\.assertion\\..*",
            "org.junit", "io\\.quorate\\.testkit\\.junit\\..*",
            "org.testcontainers", "io\\.quorate\\.testkit\\.cluster\\.(KafkaContainers|internal\\.container\\..*)",
            "com.github.dockerjava", "io\\.quorate\\.testkit\\.cluster\\.(KafkaContainers|internal\\.container\\..*)");

    @ArchTest
    static final ArchTests CIRCLES = ArchTests.in(Circles.class);

    @ArchTest
    static final ArchRule DECISIONS_ARE_PURE = noClasses()
            .that()
            .resideInAnyPackage(PURE)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "org.apache.kafka.clients..",
                    "org.slf4j..",
                    "java.io..",
                    "java.net..",
                    "java.nio.file..",
                    "java.util.concurrent..",
                    "io.github.resilience4j..",
                    "io.quorate.time..",
                    "io.quorate.testkit.time..")
            .because("a rule that decides never fetches, waits, writes or logs")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule ONLY_OBSERVERS_AND_ACTORS_SPEAK_ADMIN = noClasses()
            .that(are(resideInAPackage("io.quorate..").and(not(resideInAnyPackage(SPEAKS_ADMIN)))))
            .should()
            .dependOnClassesThat(are(resideInAPackage("org.apache.kafka.clients.admin..")
                    // The names of its settings are no cluster.
                    .and(not(simpleName("AdminClientConfig")))))
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule ONLY_THE_CALL_LAYER_CALLS_ADMIN = noClasses()
            .that()
            .resideOutsideOfPackages(
                    "io.quorate.internal.admin",
                    "io.quorate.internal.connection",
                    "io.quorate.testkit..",
                    "io.quorate.examples..")
            .should()
            .accessTargetWhere(DescribedPredicate.describe(
                    "it is a request of Admin",
                    access -> access.getTargetOwner().isAssignableTo("org.apache.kafka.clients.admin.Admin")
                            && !Set.of("create", "close").contains(access.getName())))
            .orShould()
            .dependOnClassesThat()
            .haveFullyQualifiedName("org.apache.kafka.common.KafkaFuture")
            .because("AdminCalls knows the timeouts, limits and traps of each call (docs/adr/0016)")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule ONLY_THE_FACTORY_CREATES_CLIENTS = noClasses()
            .that()
            .resideOutsideOfPackages("io.quorate.testkit..", "io.quorate.examples..")
            .and()
            .haveNameNotMatching("io\\.quorate\\.internal\\.connection\\.KafkaClients(\\$.*)?")
            .should()
            .accessTargetWhere(DescribedPredicate.describe(
                    "it creates a Kafka client",
                    access -> Set.of("create", "<init>").contains(access.getName())
                            && List.of(
                                            "admin.Admin",
                                            "producer.Producer",
                                            "consumer.Consumer",
                                            "consumer.ShareConsumer")
                                    .stream()
                                    .anyMatch(client -> access.getTargetOwner()
                                            .isAssignableTo("org.apache.kafka.clients." + client))))
            .because("KafkaClients keeps them apart from the application's clients, and passwords out of errors")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule ONLY_THE_CALL_LAYER_CLASSIFIES_ERRORS = classes()
            .that()
            .resideOutsideOfPackages(
                    "io.quorate.internal.admin", "io.quorate.internal.connection", "io.quorate.testkit..")
            .should(notTestForGeneralKafkaErrors())
            .because("AdminErrors decides what an error means")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule ONLY_THE_READERS_OF_FILES_PARSE_SUBJECTS = noClasses()
            .that()
            .haveNameNotMatching(".*\\.(Stored[A-Za-z]+|RecordDeletionPlan)(\\$.*)?")
            .should()
            .dependOnClassesThat()
            .haveSimpleName("StoredSubjects")
            .because("a gap gets its typed subject where it is made, and stored text is parsed once")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule ONLY_THE_POLLER_SLEEPS = noClasses()
            .that()
            .resideOutsideOfPackages(
                    "io.quorate.internal.poll", "io.quorate.time", "io.quorate.testkit..", "io.quorate.examples..")
            .should()
            .accessTargetWhere(DescribedPredicate.describe(
                    "it sleeps", access -> Set.of("sleep", "parkNanos").contains(access.getName())))
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule RESULTS_SHARE_ONE_INTERFACE = classes()
            .that()
            .arePublic()
            .and()
            .haveSimpleNameEndingWith("Result")
            .and()
            .resideOutsideOfPackages("io.quorate..internal..", "io.quorate.testkit..")
            .should()
            .beAssignableTo("io.quorate.result.OperationResult")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule PLANS_CANNOT_BE_TAKEN_APART = classes()
            .that()
            .implement("io.quorate.result.Plan")
            .and()
            .doNotHaveSimpleName("AbstractPlan")
            .should()
            .beAssignableTo("io.quorate.result.AbstractPlan")
            .andShould()
            .haveModifier(JavaModifier.FINAL)
            .andShould(ArchCondition.from(DescribedPredicate.describe(
                    "have no public constructor",
                    (JavaClass type) -> type.getConstructors().stream()
                            .noneMatch(constructor -> constructor.getModifiers().contains(JavaModifier.PUBLIC)))))
            .because("a copy would lack what the planner assumed")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule REQUESTS_AND_RESULTS_SAY_WHAT_THEY_ARE = classes()
            .that(are(implement("io.quorate.result.OperationResult").or(nameMatching(".*(Request|Options|Update)"))))
            .and()
            .arePublic()
            .and()
            .areNotInterfaces()
            .and()
            .resideOutsideOfPackages("io.quorate..internal..", "io.quorate.testkit..", "io.quorate.examples..")
            .should(ArchCondition.from(DescribedPredicate.describe(
                    "declare toString()",
                    (JavaClass type) -> type.tryGetMethod("toString").isPresent())))
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule TIME_IS_INJECTED = noClasses()
            .that()
            .resideOutsideOfPackages("io.quorate..time..")
            .should()
            .callMethod(Thread.class, "sleep", long.class)
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callConstructor(java.util.Random.class)
            .orShould()
            .callMethod(java.time.Instant.class, "now")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule LOGS_NEED_NO_MORE_THAN_SLF4J_1_7 = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.slf4j.spi..")
            .because(
                    "kafka-clients itself asks for 1.7, and the fluent API of 2.0 would fail there in the middle of a run")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule OPTIONAL_JARS_ARE_NEEDED_IN_ONE_ROOM_EACH = classes()
            .that()
            .resideOutsideOfPackages("io.quorate.examples..", "io.quorate.spring..")
            .should(needOptionalJarsInTheirRoomAlone())
            .because("who has not added a jar must not meet a class that needs it on the way to something else")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule TELL_HOLDS_VALUES_AND_INTERFACES = classes()
            .that()
            .resideInAPackage("io.quorate..progress..")
            .and()
            .areTopLevelClasses()
            .and()
            .doNotHaveSimpleName("package-info")
            .should(beValuesOrInterfaces())
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule NO_PUBLIC_SIGNATURE_SHOWS_AN_IMPLEMENTATION_DETAIL = methods()
            .that()
            .arePublic()
            .and()
            .areDeclaredInClassesThat()
            .arePublic()
            .and()
            .areDeclaredInClassesThat()
            .resideOutsideOfPackages("io.quorate..internal..", "io.quorate.examples..")
            .and()
            // It exists to take the containers of Testcontainers.
            .areDeclaredInClassesThat(not(simpleName("KafkaContainers")))
            .should(mentionNone(resideInAnyPackage(
                    "io.quorate..internal..",
                    "io.github.resilience4j..",
                    "org.testcontainers..",
                    "com.fasterxml..",
                    "de.siegmar..",
                    "j2html..",
                    "eu.maveniverse..",
                    "org.eclipse.aether..",
                    "org.HdrHistogram..")))
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule MODULES_KEEP_TO_THEMSELVES = noClasses()
            .that()
            .resideInAPackage("io.quorate.reassignment..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.quorate.upgrade..")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule UPGRADE_DOES_NOT_KNOW_REASSIGNMENT = noClasses()
            .that()
            .resideInAPackage("io.quorate.upgrade..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.quorate.reassignment..")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule ONLY_EXAMPLES_KNOW_THE_TESTKIT = noClasses()
            .that()
            .resideInAPackage("io.quorate..")
            .and()
            .resideOutsideOfPackages(
                    "io.quorate.testkit..", "io.quorate.examples..", "io.quorate.upgrade.testcluster..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.quorate.testkit..")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule THE_TESTKIT_JUDGES_ALONE = noClasses()
            .that()
            .resideInAPackage("io.quorate.testkit..")
            .should()
            .dependOnClassesThat(
                    are(resideInAPackage("io.quorate..").and(not(resideInAPackage("io.quorate.testkit..")))))
            .because("the judge shares no code with what it judges (docs/adr/0002)")
            .allowEmptyShould(true);

    private Floors() {}

    private static ArchCondition<JavaClass> notTestForGeneralKafkaErrors() {
        String general =
                "org\\.apache\\.kafka\\.common\\.errors\\.(Retriable|Timeout|Unsupported.*|Unknown.*|.*Authorization|.*Authentication)Exception";
        return new ArchCondition<>("neither catch nor test for " + general) {
            @Override
            public void check(JavaClass type, ConditionEvents events) {
                Stream.concat(
                                type.getInstanceofChecks().stream().map(check -> check.getRawType()),
                                type.getCodeUnits().stream()
                                        .flatMap(unit -> unit.getTryCatchBlocks().stream())
                                        .flatMap(block -> block.getCaughtThrowables().stream()))
                        .filter(error -> error.getName().matches(general))
                        .forEach(error -> events.add(SimpleConditionEvent.violated(
                                type, type.getName() + " tests for " + error.getSimpleName())));
            }
        };
    }

    private static ArchCondition<JavaClass> needOptionalJarsInTheirRoomAlone() {
        return new ArchCondition<>("need optional jars in their room alone") {
            @Override
            public void check(JavaClass type, ConditionEvents events) {
                ROOMS_OF_OPTIONAL_JARS.forEach((jar, room) -> type.getDirectDependenciesFromSelf().stream()
                        .filter(needed ->
                                needed.getTargetClass().getPackageName().startsWith(jar))
                        .forEach(needed -> events.add(new SimpleConditionEvent(
                                type,
                                type.getName().matches(room),
                                needed.getDescription() + ", which is for " + room + " alone"))));
            }
        };
    }

    private static ArchCondition<JavaClass> beValuesOrInterfaces() {
        return new ArchCondition<>("be records, enums, interfaces or final classes") {
            @Override
            public void check(JavaClass type, ConditionEvents events) {
                boolean good = type.isRecord()
                        || type.isEnum()
                        || type.isInterface()
                        || type.getModifiers().contains(JavaModifier.FINAL);
                events.add(
                        new SimpleConditionEvent(type, good, type.getName() + (good ? " is" : " is not") + " a value"));
            }
        };
    }

    private static ArchCondition<JavaMethod> mentionNone(DescribedPredicate<JavaClass> forbidden) {
        return new ArchCondition<>("mention no type that " + forbidden.getDescription()) {
            @Override
            public void check(JavaMethod method, ConditionEvents events) {
                boolean bad = forbidden.test(method.getRawReturnType())
                        || method.getRawParameterTypes().stream().anyMatch(forbidden);
                events.add(new SimpleConditionEvent(method, !bad, method.getFullName() + " shows an internal type"));
            }
        };
    }
}
