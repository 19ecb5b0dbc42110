// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the README shows is compiled and run by the build. */
class ReadmeTest {
    private static final Path SHOP = Path.of("../core/spring/src/it/shop/src");

    private String readme;

    @BeforeEach
    void read() throws IOException {
        readme = Files.readString(Path.of("../README.md"));
    }

    @Test
    void showsTheJobThatIsRun() throws IOException {
        assertThat(readme)
                .contains(block("java", example("README"))
                        .replace("target/", "")
                        .replace("bootstrapServers", "\"kafka-1:9092\""));
    }

    @Test
    void thePageOfFirstStepsShowsItsToolAsItIsCompiled() throws IOException {
        assertThat(Files.readString(Path.of("../docs/first-steps.md")))
                .contains("main(String[] args) throws Exception {\n" + example("tool") + "    }\n}\n```");
    }

    @Test
    void theStartUpGuideShowsItsCheckAsItIsCompiled() throws IOException {
        assertThat(Files.readString(Path.of("../docs/start-up.md"))).contains(block("java", example("start-up")));
    }

    @Test
    void javadocShowsSamplesAsTheyAreCompiled() throws IOException {
        String samples = Files.readString(Path.of("src/test/java/io/quorate/examples/JavadocSamples.java"));
        Map<String, Path> sources = new HashMap<>();
        for (String module : List.of("core", "reassignment", "upgrade")) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/java"))) {
                files.forEach(file -> sources.put(file.getFileName().toString(), file));
            }
        }

        Matcher sample = Pattern.compile("// (\\w+) begin\n(.*?)// \\1 end", Pattern.DOTALL)
                .matcher(samples);
        int found = 0;
        for (; sample.find(); found++) {
            String javadoc = Files.readString(sources.get(sample.group(1) + ".java"))
                    .replace("\n *", "\n")
                    .replaceAll("\\s+", " ");
            assertThat(javadoc)
                    .as(sample.group(1))
                    .contains("<pre>{@code " + sample.group(2).strip().replaceAll("\\s+", " ") + " }</pre>");
        }
        assertThat(found).isPositive();
    }

    @Test
    void showsTheTopicsOfTheSampleApplication() throws IOException {
        String settings = Files.readString(SHOP.resolve("main/resources/application.yml"));

        assertThat(readme).contains(block("yaml", settings.substring(0, settings.indexOf("\n\n") + 1)));
    }

    @Test
    void showsTheTestOfTheSampleApplication() throws IOException {
        String source = Files.readString(SHOP.resolve("test/java/shop/DeliveryTest.java"));
        String sample = block("java", source.substring(source.indexOf("@KafkaTest(")));

        assertThat(readme).contains(sample);
        assertThat(Files.readString(Path.of("../docs/testkit/delivery.md"))).contains(sample);
    }

    @Test
    void theStartUpGuideShowsTheSamplesOfOtherFrameworks() throws IOException {
        String page = Files.readString(Path.of("../docs/start-up.md"));

        for (String framework : List.of("quarkus", "micronaut")) {
            String source = Files.readString(Path.of("frameworks", framework, "src/main/java/shop/Topics.java"));
            assertThat(page)
                    .contains(
                            block("java", source.substring(source.indexOf("\n\n", source.lastIndexOf("import ")) + 2)));
        }
    }

    @Test
    void thePageOfFirstStepsShowsItsSample() throws IOException {
        String source = Files.readString(Path.of("src/test/java/io/quorate/examples/FirstSteps.java"));

        assertThat(Files.readString(Path.of("../docs/first-steps.md")))
                .contains(source.substring(source.indexOf("    @Test")));
    }

    @Test
    void theOnCallGuideShowsTheCodeThatIsRun() throws IOException {
        String source = Files.readString(Path.of("src/test/java/io/quorate/examples/OnCallGuide.java"));
        // The page takes this variable from the index, and each method declares it.
        String index = Files.readString(Path.of("../docs/README.md")).replaceAll("\\s", "");
        int start = index.indexOf("Reassignmentsmoves=");
        String moves = index.substring(start, index.indexOf(';', start) + 1);

        assertThat(Pattern.compile("```java\n(?!import)(.*?)```", Pattern.DOTALL)
                        .matcher(Files.readString(Path.of("../docs/on-call.md")))
                        .results()
                        .map(block -> "{" + block.group(1).replaceAll("\\s", "") + "}"))
                .hasSize(14)
                .allMatch(source.replaceAll("\\s|target/", "").replace(moves, "")::contains);
    }

    @Test
    void theServiceGuideShowsTheStatusCodesThatAreTested() throws IOException {
        String source = Files.readString(Path.of("src/test/java/io/quorate/examples/OutcomesIT.java"));

        assertThat(Files.readString(Path.of("../docs/services.md")))
                .contains(block(
                        "java", source.substring(source.indexOf("    static int status("), source.lastIndexOf('}'))));
    }

    /** The part of {@link ReadmeExample} between two comments. */
    private static String example(String name) throws IOException {
        String source = Files.readString(Path.of("src/test/java/io/quorate/examples/ReadmeExample.java"));
        String begin = "// " + name + " begin\n";
        return source.substring(source.indexOf(begin) + begin.length(), source.indexOf("        // " + name + " end"));
    }

    private static String block(String language, String code) {
        return "```" + language + "\n" + code.stripTrailing().stripIndent() + "\n```";
    }
}
