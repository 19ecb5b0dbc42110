// SPDX-License-Identifier: Apache-2.0
package io.quorate.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.ArchTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Checks that each package of core belongs to one layer, and uses no higher one, except in the allowed {@link Circles}. The layers are read
 * from the table in {@code docs/architecture.md}, so that the page cannot differ from the code.
 */
public final class CoreLayers {
    private static final Path PAGE = Path.of("../docs/architecture.md");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| (\\d+) \\|[^|]*\\|([^|]*)\\|([^|]*)\\|$");
    private static final Pattern NAME = Pattern.compile("`([a-z.]+)`");
    private static final String ROOT = "io.quorate";

    private CoreLayers() {}

    @ArchTest
    static void noPackageUsesAHigherLayer(JavaClasses withTestkit) throws IOException {
        JavaClasses classes = withTestkit.that(JavaClass.Predicates.resideOutsideOfPackage("io.quorate.testkit.."));
        Map<String, Integer> layers = readLayers();
        Set<String> entries = classes.stream()
                .map(JavaClass::getPackageName)
                .map(CoreLayers::entryOf)
                .collect(Collectors.toSet());

        assertThat(layers.keySet()).as("the packages in the table of " + PAGE).hasSameElementsAs(entries);
        assertThat(ClassUse.by(classes))
                .filteredOn(use -> layers.get(entryOf(use.usedPackage())) > layers.get(entryOf(use.userPackage())))
                .filteredOn(use -> !Circles.isAllowed(use))
                .as("the uses of a higher layer")
                .isEmpty();
    }

    /** The table has each package of {@code internal} by itself, and any other under its top folder. */
    private static String entryOf(String packageName) {
        return packageName.replaceFirst("^(io\\.quorate\\.(?!internal\\.)\\w+)\\..*", "$1");
    }

    private static Map<String, Integer> readLayers() throws IOException {
        Map<String, Integer> layers = new HashMap<>();
        for (var row : ROW.matcher(Files.readString(PAGE)).results().toList()) {
            int layer = Integer.parseInt(row.group(1));
            namesIn(row.group(2)).forEach(name -> add(layers, name.equals(ROOT) ? ROOT : ROOT + "." + name, layer));
            namesIn(row.group(3)).forEach(name -> add(layers, ROOT + ".internal." + name, layer));
        }
        return layers;
    }

    private static List<String> namesIn(String cell) {
        return NAME.matcher(cell).results().map(name -> name.group(1)).toList();
    }

    private static void add(Map<String, Integer> layers, String packageName, int layer) {
        assertThat(layers.put(packageName, layer))
                .as("another layer of " + packageName)
                .isNull();
    }
}
