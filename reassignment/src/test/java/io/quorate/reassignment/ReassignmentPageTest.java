// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.plan.ReassignmentGoal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ReassignmentPageTest {
    private static final Path SOURCE = Path.of("src/test/java/io/quorate/reassignment/AddBrokerTool.java");

    @Test
    void showsAToolThatIsCompiledAndEveryGoal() throws IOException {
        String source = Files.readString(SOURCE);
        String code = source.substring(source.indexOf("// docs begin\n") + 14, source.indexOf("// docs end"));
        String page = Files.readString(Path.of("../docs/reassignment.md"));

        assertThat(code.lines().count()).isLessThanOrEqualTo(45);
        assertThat(page).contains("```java\n" + code + "```");
        for (Class<?> goal : ReassignmentGoal.class.getPermittedSubclasses()) {
            assertThat(page).contains("`" + goal.getSimpleName() + "`");
        }
    }

    @Test
    void showsTheRemovalOfACordonAsItIsRun() throws IOException {
        String source = Files.readString(SOURCE.resolveSibling("AddBrokerToolIT.java"));
        String code = source.substring(source.indexOf("// docs begin\n") + 14, source.indexOf("// docs end"));

        assertThat(Files.readString(Path.of("../docs/reassignment.md")))
                .contains("```java\n" + code.stripIndent() + "```");
    }
}
