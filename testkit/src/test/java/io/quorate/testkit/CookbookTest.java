// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class CookbookTest {
    private static final Pattern RECIPE = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

    @Test
    void everyRecipeIsCompiledAndRun() throws IOException {
        Path tests = Path.of("src/test/java/io/quorate/testkit");
        String source = Files.readString(tests.resolve("boot/OrdersTest.java"))
                + Files.readString(tests.resolve("CookbookIT.java"))
                + Files.readString(tests.resolve("junit/FromEmbeddedKafkaIT.java"));
        List<String> recipes = RECIPE.matcher(Files.readString(Path.of("../docs/testkit.md")))
                .results()
                .map(MatchResult::group)
                .map(block -> block.substring("```java\n".length(), block.length() - "```".length()))
                .filter(block -> !block.startsWith("import "))
                .toList();

        assertThat(recipes)
                .as("an application, a helper, the cluster and ten tests")
                .hasSize(13);
        assertThat(recipes).allSatisfy(recipe -> assertThat(flat(source)).contains(flat(recipe)));
    }

    @Test
    void everyReplacementForEmbeddedKafkaIsRun() throws IOException {
        String source = Files.readString(Path.of("src/test/java/io/quorate/testkit/junit/FromEmbeddedKafkaIT.java"));
        List<String> replacements = Files.readAllLines(Path.of("../docs/testkit.md")).stream()
                .dropWhile(line -> !line.startsWith("| `spring-kafka-test`"))
                .takeWhile(line -> line.startsWith("|"))
                .flatMap(row -> Pattern.compile("`(.*?)`")
                        .matcher(row.split("\\|", -1)[2])
                        .results())
                .map(code -> code.group(1).replace(" ", ""))
                .toList();

        assertThat(replacements).isNotEmpty();
        assertThat(source.replaceAll("\\s", "")).contains(replacements);
    }

    private static String flat(String code) {
        return code.replaceAll("\\s+", " ").strip();
    }
}
