// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.quorate.result.OperationResult;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The class files tell IntelliJ and Error Prone which return values must be used. */
@Tag("sweep")
class IgnoredResultsTest {
    private static final String CHECK = "com.google.errorprone.annotations.CheckReturnValue";
    private static final String IGNORE = "com.google.errorprone.annotations.CanIgnoreReturnValue";

    @Test
    void resultsAndCopiesMustBeUsedButBuildersAndChecksNeedNot() {
        List<JavaMethod> api = new ClassFileImporter()
                        .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                        .withImportOption(
                                place -> !place.contains("/internal/") && !place.contains("/io/quorate/testkit/"))
                        .importPackages("io.quorate")
                        .stream()
                        .filter(type -> type.getModifiers().contains(JavaModifier.PUBLIC))
                        .flatMap(type -> type.getMethods().stream())
                        .filter(method -> method.getModifiers().contains(JavaModifier.PUBLIC)
                                && !method.getModifiers().contains(JavaModifier.STATIC))
                        .toList();

        assertThat(api.stream().filter(IgnoredResultsTest::returnsReceiver))
                .isNotEmpty()
                .noneMatch(IgnoredResultsTest::isFlagged);
        assertThat(api.stream()
                        .filter(method -> !returnsReceiver(method))
                        .filter(method -> method.getRawReturnType().isAssignableTo(OperationResult.class)
                                || method.getRawReturnType().equals(method.getOwner()))
                        .filter(method -> !isFlagged(method))
                        .map(method -> method.getOwner().getSimpleName() + "." + method.getName()))
                .as("only calls that throw on failure, or are repeated until they succeed")
                .containsOnly("TopicReconciler.require", "Records.forEach", "Records.follow");
        assertThat(api.stream().filter(IgnoredResultsTest::isFlagged).map(JavaMethod::getFullName))
                .anyMatch(name -> name.startsWith("io.quorate.reassignment.Reassignments.throttle("));
    }

    private static boolean returnsReceiver(JavaMethod method) {
        JavaClass owner = method.getOwner();
        return method.getName().equals("throwIfFailed")
                || (owner.getSimpleName().matches(".*Builder|QuorateConnector")
                        && method.getRawReturnType().equals(owner));
    }

    private static boolean isFlagged(JavaMethod method) {
        return (method.isAnnotatedWith(CHECK) || method.getOwner().getPackage().isAnnotatedWith(CHECK))
                && !method.isAnnotatedWith(IGNORE)
                && !method.getOwner().isAnnotatedWith(IGNORE);
    }
}
