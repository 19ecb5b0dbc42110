// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;

/** A page of the manual, whose samples are compiled from its text with the imports that it prints. */
record Guide(String text) {
    private static final Pattern IMPORT = Pattern.compile("(?m)^import .*\n");
    private static final String JDK_IMPORTS =
            "import java.io.*; import java.nio.file.*; import java.time.*; import java.util.*;\n";

    /** Reads a page such as {@code health/metrics}. */
    static Guide of(String name) throws IOException {
        return new Guide(Files.readString(Path.of("../docs", name + ".md")));
    }

    /** Returns the code blocks of a language, without imports. */
    List<String> blocks(String language) {
        return Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(text)
                .results()
                .map(block -> IMPORT.matcher(block.group(1)).replaceAll(""))
                .filter(code -> !code.isBlank())
                .toList();
    }

    /** Returns the first code block of a language that contains these words. */
    String block(String language, String words) {
        return blocks(language).stream()
                .filter(block -> block.contains(words))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the Java of the sections with numbered headings, as one program. */
    String steps() {
        return Pattern.compile("(?ms)^#+ \\d\\. .*?(?=^#|\\z)")
                .matcher(text)
                .results()
                .flatMap(step -> new Guide(step.group()).blocks("java").stream())
                .collect(Collectors.joining());
    }

    /**
     * Runs statements, and returns what they printed. A test that calls this must be {@code @Isolated}.
     *
     * @param variables the values of those that the manual takes as given, by their declaration, such as {@code "int id"}
     * @param directory takes the place of the working directory and of the root in the sample's paths
     */
    String run(String statements, Map<String, Object> variables, Path directory) throws Exception {
        Path classes = compile(statements, variables.keySet(), directory);
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        List<Object> arguments = new ArrayList<>(List.of(directory.toString()));
        arguments.addAll(variables.values());
        PrintStream console = System.out;
        System.setOut(new PrintStream(output, true, StandardCharsets.UTF_8));
        try (var loader = new URLClassLoader(new URL[] {classes.toUri().toURL()}, Guide.class.getClassLoader())) {
            loader.loadClass("Sample").getConstructors()[0].newInstance(arguments.toArray());
        } catch (InvocationTargetException e) {
            throw new AssertionError(
                    statements + "failed after printing:\n" + output.toString(StandardCharsets.UTF_8), e.getCause());
        } finally {
            System.setOut(console);
        }
        return output.toString(StandardCharsets.UTF_8);
    }

    /** Compiles statements without running them, and returns the directory of their class. */
    Path compile(String statements, Set<String> declarations, Path directory) throws IOException {
        Path classes = Files.createTempDirectory(directory, "sample");
        Path source = Files.writeString(classes.resolve("Sample.java"), source(statements, declarations));
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        int exitCode = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        output,
                        output,
                        "-proc:none",
                        "-encoding",
                        "UTF-8",
                        "-cp",
                        System.getProperty("java.class.path"),
                        source.toString());
        assertThat(exitCode).as(output.toString(StandardCharsets.UTF_8)).isZero();
        return classes;
    }

    private String source(String statements, Set<String> declarations) {
        return JDK_IMPORTS
                + IMPORT.matcher(text).results().map(line -> line.group()).collect(Collectors.joining())
                + "public class Sample { public Sample(String sampleDirectory"
                + declarations.stream().map(declaration -> ", " + declaration).collect(Collectors.joining())
                + ") throws Exception {\n"
                + statements.replace("Path.of(", "Path.of(sampleDirectory, ")
                + "\n} }";
    }
}
