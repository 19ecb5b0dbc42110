// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("sweep")
class InputLimitsTest {
    @TempDir
    private Path directory = Path.of("");

    @Test
    void hugePartitionNumbersTakeNoMemory() throws IOException {
        assertThat(TrafficCsv.read(csv(rows(5))).rates()).hasSize(5);
    }

    @Test
    void rowsAreReadBeyondTheBlockThatDecidesTheSeparator() throws IOException {
        assertThat(TrafficCsv.read(csv(rows(60_000))).rates()).hasSize(60_000);
    }

    @Test
    void anEndlessRowIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TrafficCsv.read(csv("a,0,1,1\n" + ",".repeat(1_100_000))))
                .withMessageContaining("line 2: the row has more than 1048576 characters");
    }

    @Test
    void deepAndEndlessAssignmentsAreRefused() {
        String partition = "{\"partitions\":[{\"topic\":\"a\",\"partition\":0,\"replicas\":[";

        refused("{\"other\":" + "[".repeat(20_000), "nesting depth");
        refused(partition + "1,".repeat(40_000), "more than 32767 replicas");
        refused(partition + "1,".repeat(20) + "1]}]}", "lists a broker twice");
        refused(partition + "1],\"log_dirs\":[" + "\"any\",".repeat(40_000), "more than 32767 replicas");
    }

    private static String rows(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "topic" + i + ",2147483647,1,1\n")
                .collect(Collectors.joining());
    }

    private Path csv(String text) throws IOException {
        return Files.writeString(directory.resolve("traffic.csv"), text);
    }

    private static void refused(String json, String reason) {
        assertThatExceptionOfType(ReassignmentJsonException.class)
                .isThrownBy(() -> PartitionAssignment.read(new ByteArrayInputStream(json.getBytes(UTF_8))))
                .withMessageContaining(reason);
    }
}
