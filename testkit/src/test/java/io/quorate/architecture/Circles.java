// SPDX-License-Identifier: Apache-2.0
package io.quorate.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.ArchTest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks that packages form no circles, except those that {@code docs/architecture.md} explains. {@link Floors} includes this. */
public final class Circles {
    /** The uses that may close a circle. Add one only if a name in the manual forces it, and explain it in {@code docs/architecture.md}. */
    private static final List<Allowed> ALLOWED = List.of(
            // The manual imports Risk from the package of topics.
            new Allowed("result", "topic.Risk"),
            new Allowed("internal.risk", "topic.Risk"),
            // The manual imports the diagnosis of a connection from the package of observers.
            new Allowed("internal.connection", "observe.ConnectionDiagnosis"),
            new Allowed("internal.connection", "observe.ConnectionProblem"),
            new Allowed("internal.connection", "observe.ClusterObservationException"),
            // A planner's entry stays beside its values, which its algorithms use.
            Allowed.withItsInternals("reassignment.plan"),
            Allowed.withItsInternals("upgrade.plan"),
            Allowed.withItsInternals("upgrade.migration.plan"),
            // So do these entries of the testkit.
            Allowed.withItsInternals("testkit.cluster"),
            Allowed.withItsInternals("testkit.load"));

    /**
     * Lets one package use a class, or all classes in a folder. Both names omit {@code io.quorate}.
     */
    private record Allowed(String userPackage, String used) {
        static Allowed withItsInternals(String name) {
            return new Allowed(name, name + ".internal");
        }

        boolean isFor(ClassUse use) {
            return use.userPackage().equals("io.quorate." + userPackage);
        }

        boolean covers(ClassUse use) {
            return isFor(use) && (use.used() + ".").startsWith("io.quorate." + used + ".");
        }
    }

    private Circles() {}

    @ArchTest
    static void packagesFormOnlyTheAllowedCircles(JavaClasses classes) {
        List<ClassUse> uses = ClassUse.by(classes);

        assertThat(inCircles(uses.stream().filter(use -> !isAllowed(use)).toList()))
                .as("the uses that are part of a circle of packages")
                .isEmpty();
        List<ClassUse> circular = inCircles(uses);
        assertThat(ALLOWED)
                .filteredOn(allowed -> uses.stream().anyMatch(allowed::isFor))
                .filteredOn(allowed -> circular.stream().noneMatch(allowed::covers))
                .as("the allowed circles that no longer exist")
                .isEmpty();
    }

    static boolean isAllowed(ClassUse use) {
        return ALLOWED.stream().anyMatch(allowed -> allowed.covers(use));
    }

    /** Returns the uses from which further uses lead back to the user's package. */
    static List<ClassUse> inCircles(List<ClassUse> uses) {
        Map<String, Set<String>> direct = uses.stream()
                .collect(Collectors.groupingBy(
                        ClassUse::userPackage, Collectors.mapping(ClassUse::usedPackage, Collectors.toSet())));
        Map<String, Set<String>> reachable =
                direct.keySet().stream().collect(Collectors.toMap(name -> name, name -> reachableFrom(name, direct)));
        return uses.stream()
                .filter(use ->
                        reachable.getOrDefault(use.usedPackage(), Set.of()).contains(use.userPackage()))
                .toList();
    }

    private static Set<String> reachableFrom(String start, Map<String, Set<String>> direct) {
        Set<String> reached = new HashSet<>();
        Deque<String> open = new ArrayDeque<>(List.of(start));
        while (!open.isEmpty()) {
            for (String next : direct.getOrDefault(open.pop(), Set.of())) {
                if (reached.add(next)) {
                    open.push(next);
                }
            }
        }
        return reached;
    }
}
