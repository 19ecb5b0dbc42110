// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Whoever copies a sample from the manual finds there what to import. */
class ImportsTest {
    private static final Pattern BLOCK = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
    private static final Pattern IMPORT = Pattern.compile("import (io\\.quorate\\.[\\w.]+);");
    private static final Pattern TYPE = Pattern.compile("(?<![\\w.\"])[A-Z]\\w+");
    private static final Set<String> OURS = new TreeSet<>();

    @BeforeAll
    static void findTypes() throws IOException {
        OURS.addAll(publicTypes());
    }

    static Stream<Path> pages() throws IOException {
        List<Path> pages = new ArrayList<>(List.of(Path.of("../README.md")));
        try (Stream<Path> docs = Files.walk(Path.of("../docs"))) {
            docs.filter(page -> page.toString().endsWith(".md")).sorted().forEach(pages::add);
        }
        return pages.stream();
    }

    @ParameterizedTest
    @MethodSource("pages")
    void samplesHaveTheirImports(Path page) throws IOException {
        String code = BLOCK.matcher(Files.readString(page))
                .results()
                .map(block -> block.group(1))
                .collect(Collectors.joining());
        Set<String> imported = found(IMPORT.matcher(code), 1);
        Set<String> used = found(TYPE.matcher(code.replaceAll("import .*|//.*|\"[^\"\n]*\"", "")), 0);
        used.removeIf(type -> OURS.stream().noneMatch(name -> name.endsWith("." + type)));

        assertThat(OURS).as("imports that there are").containsAll(imported);
        assertThat(imported.stream().map(name -> name.substring(name.lastIndexOf('.') + 1)))
                .as("imports of what samples use")
                .containsAll(used);
    }

    private static Set<String> found(Matcher matcher, int group) {
        return matcher.results().map(found -> found.group(group)).collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> publicTypes() throws IOException {
        Set<String> types = new TreeSet<>();
        for (String module : List.of("core", "core/spring", "reassignment", "upgrade", "testkit")) {
            Path sources = Path.of("..").resolve(module).resolve("src/main/java");
            try (Stream<Path> files = Files.walk(sources)) {
                files.filter(file -> file.toString().endsWith(".java") && isPublic(file))
                        .map(file -> sources.relativize(file).toString().replace('/', '.'))
                        .forEach(name -> types.add(name.substring(0, name.length() - ".java".length())));
            }
        }
        return types;
    }

    private static boolean isPublic(Path file) {
        try {
            return !file.toString().contains("internal")
                    && Pattern.compile("^public ", Pattern.MULTILINE)
                            .matcher(Files.readString(file))
                            .find();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
