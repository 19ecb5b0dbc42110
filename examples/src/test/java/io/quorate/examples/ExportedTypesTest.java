// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import static io.quorate.architecture.Golden.assertGolden;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.quorate.architecture.ProductAlone;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Makes every change of the exported types a deliberate one, which shows in a diff. */
@Tag("sweep")
class ExportedTypesTest {
    private static final List<String> MODULES_WITH_A_PACKAGE = List.of("spring", "reassignment", "upgrade", "testkit");
    private static final Pattern INTERNAL_NAME = Pattern.compile("io\\.quorate(\\.\\w+)*\\.internal\\b[\\w.]*");
    private static final List<JavaClass> EXPORTED = new ClassFileImporter()
                    .withImportOption(new ProductAlone())
                    .withImportOption(location -> !location.contains("/io/quorate/examples/"))
                    .withImportOption(
                            location -> !location.matches(Pattern.compile(".*/io/quorate/(\\w+/)*internal/.*")))
                    .importPackages("io.quorate")
                    .stream()
                    .filter(ExportedTypesTest::isVisibleToUsers)
                    .sorted(Comparator.comparing(JavaClass::getName))
                    .toList();

    @ParameterizedTest
    @ValueSource(strings = {"core", "spring", "reassignment", "upgrade", "testkit"})
    void aModuleExportsOnlyItsListedTypes(String module) {
        assertGolden(
                "exported-" + module,
                EXPORTED.stream()
                        .filter(type -> moduleOf(type).equals(module))
                        .map(JavaClass::getName)
                        .collect(Collectors.joining("\n")));
    }

    /** The testkit shares no code with the other modules, so it has types of its own for some of Kafka's terms. */
    @Test
    void outsideTheTestkitNoTwoTopLevelTypesShareAName() {
        Map<String, List<String>> bySimpleName = EXPORTED.stream()
                .filter(type -> type.isTopLevelClass() && !moduleOf(type).equals("testkit"))
                .collect(Collectors.groupingBy(
                        JavaClass::getSimpleName, Collectors.mapping(JavaClass::getName, Collectors.toList())));

        assertThat(bySimpleName.values()).filteredOn(names -> names.size() > 1).isEmpty();
    }

    /** This reads the sources, because the compiler leaves no trace of a constant's class. */
    @Test
    void theExamplesUseOnlyExportedTypes() throws IOException {
        List<Path> sources;
        try (Stream<Path> files = Files.walk(Path.of("src", "main", "java"))) {
            sources = files.filter(Files::isRegularFile).toList();
        }
        List<String> uses = new ArrayList<>();
        for (Path source : sources) {
            INTERNAL_NAME
                    .matcher(Files.readString(source))
                    .results()
                    .map(MatchResult::group)
                    .forEach(name -> uses.add(source + ": " + name));
        }

        assertThat(sources).isNotEmpty();
        assertThat(uses).isEmpty();
    }

    private static boolean isVisibleToUsers(JavaClass type) {
        return (type.getModifiers().contains(JavaModifier.PUBLIC)
                        || type.getModifiers().contains(JavaModifier.PROTECTED))
                && type.getEnclosingClass()
                        .map(ExportedTypesTest::isVisibleToUsers)
                        .orElse(true);
    }

    private static String moduleOf(JavaClass type) {
        return MODULES_WITH_A_PACKAGE.stream()
                .filter(module -> type.getName().startsWith("io.quorate." + module + "."))
                .findFirst()
                .orElse("core");
    }
}
