// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the samples for Kafka's scripts, with their variables and imports. {@code CommonQuestionsIT} runs the rest of the page. */
class ScriptsPageTest {
    @Test
    void everySampleCompiles(@TempDir Path directory) throws IOException {
        String page = Files.readString(Path.of("../docs/recipes.md"));
        List<String> blocks = found("(?s)```java\n(.*?)```", page.substring(page.indexOf("## Kafka's own scripts")));
        List<String> samples = new ArrayList<>();
        blocks.stream().skip(2).forEach(block -> samples.addAll(List.of(block.split("\n\n"))));
        assertThat(samples)
                .as("samples after the variables and imports, each with the script's action")
                .isNotEmpty()
                .allMatch(sample -> sample.startsWith("// "));
        found("`(quorate\\.\\w+\\(\\))`", page).forEach(call -> samples.add(call + ";"));

        Path source = Files.writeString(
                directory.resolve("Page.java"),
                blocks.get(1)
                        + "class Page { void samples(io.quorate.upgrade.Upgrades upgrades,"
                        + " io.quorate.upgrade.plan.UpgradePlan upgradePlan) throws Exception {\n"
                        + blocks.get(0) + "{ " + String.join(" }\n{ ", samples) + " }\n} }");
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int exitCode = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        errors,
                        errors,
                        "-proc:none",
                        "-Xlint:deprecation",
                        "-Werror",
                        "-cp",
                        System.getProperty("java.class.path"),
                        source.toString());

        assertThat(exitCode).as(errors.toString(StandardCharsets.UTF_8)).isZero();
    }

    private static List<String> found(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
