// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicsToMoveTest {
    @TempDir
    private Path directory = Path.of("");

    @Test
    void readsKafkasFormatWithOrWithoutAVersion() throws IOException {
        String topics = "\"topics\": [{\"topic\": \"foo2\"}, {\"topic\": \"foo1\"}]";
        Path file = Files.writeString(directory.resolve("topics.json"), "{" + topics + ", \"version\": 1}");
        assertThat(ReassignmentJson.readTopicsToMove(file)).containsExactly("foo1", "foo2");
        Files.writeString(file, "{" + topics + "}", StandardCharsets.UTF_16);
        assertThat(ReassignmentJson.readTopicsToMove(file)).containsExactly("foo1", "foo2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"topics":[                              | invalid JSON in line 1
            {"topics":[]}                            | no topics are listed
            {"topics":["a"]}                         | is not an object
            {"partitions":[]}                        | topics is not
            {"version":2,"topics":[{"topic":"a"}]}   | version is not 1
            {"topics":[{"topic":"a"},{"topic":"a"}]} | topic a is listed twice
            """)
    void refusesAnythingElse(String text, String message) throws IOException {
        Path file = Files.writeString(directory.resolve("topics.json"), text);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ReassignmentJson.readTopicsToMove(file))
                .withMessageStartingWith(file + ": ")
                .withMessageContaining(message);
    }
}
