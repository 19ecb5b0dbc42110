// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.reassignment.plan.TrafficRates;
import io.quorate.reassignment.plan.TrafficRates.Rate;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TrafficCsvTest {
    private static final TrafficRates RATES = TrafficRates.of(Map.of(
                    new TopicPartition("a", 10), new Rate(0, 0), new TopicPartition("a", 2), new Rate(1234.5, 2e10)))
            .withLimitations(List.of("Groups a, b are hidden."));
    private static final String SAVED = """
            # limitation: Groups a, b are hidden.
            topic,partition,bytes_in,bytes_out
            a,2,1234.5,20000000000
            a,10,0,0
            """;

    @TempDir
    private Path directory = Path.of("");

    @Test
    void writesSortedRowsOfPlainNumbers() throws IOException {
        TrafficCsv.write(RATES, file());
        assertThat(file()).hasContent(SAVED);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                SAVED,
                "# limitation: Groups a, b are hidden.\nTopic,Partition,BytesIn,BytesOut\na,2,1234.5,2e10\na,10,0,0",
                "\uFEFF# limitation: Groups a, b are hidden.,,\r\na,2,1234.5,2E+10\r\na,10,0,0\r\n,,,\r\n",
                "# limitation: Groups a, b are hidden.;;;\rTopic;Partition;Bytes In;Bytes Out\ra;2;1234,5;2e10\ra;10;0;0",
                "\"# limitation: Groups a\",\" b are hidden.\",\"\"\n\"a\",\"2\",\"1234,5\",\"2e10\"\na,10.0,0.0,0\n",
                """
                Peak
                bytes_out\tnote\tbytes_in\ttopic\tpartition
                2e10\t"two
                lines"\t1234.5\ta\t2
                0\t\t0\ta\t10
                # a "remark
                # limitation: Groups a, b are hidden.
                """
            })
    void readsWhatSpreadsheetsSave(String text) throws IOException {
        assertThat(TrafficCsv.read(Files.writeString(file(), text))).isEqualTo(RATES);
        assertThat(TrafficCsv.read(
                        Files.writeString(file(), text.replaceFirst("^\uFEFF?", "\uFEFF"), StandardCharsets.UTF_16LE)))
                .isEqualTo(RATES);
    }

    @Test
    void extremeRatesAndManyLimitationsSurviveARoundTrip() throws IOException {
        TrafficRates rates = TrafficRates.of(Map.of(
                        new TopicPartition("a", Integer.MAX_VALUE), new Rate(1.0 / 3, 1e15),
                        new TopicPartition("b", 0), new Rate(1.234, 1e-9)))
                .withLimitations(Collections.nCopies(100, "a; b; c; d; \"e"));
        TrafficCsv.write(rates, file());
        assertThat(TrafficCsv.read(file())).isEqualTo(rates);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a,=A1", "a;@A1", "a\t+A1", "a, -b", "a,\"=A1\""})
    void aGroupIdInALimitationDoesNotBecomeAFormula(String groups) throws IOException {
        TrafficRates rates = RATES.withLimitations(List.of("Silent groups: " + groups + "."));
        TrafficCsv.write(rates, file());

        assertThat(Files.readAllLines(file()))
                .contains("\"# limitation: Silent groups: " + groups.replace("\"", "\"\"") + ".\"");
        assertThat(TrafficCsv.read(file())).isEqualTo(rates);
    }

    @Test
    void aLineBreakInALimitationDoesNotBecomeARow() throws IOException {
        TrafficCsv.write(TrafficRates.of(Map.of()).withLimitations(List.of("one\r\na,0,1,1")), file());
        assertThat(TrafficCsv.read(file()))
                .isEqualTo(TrafficRates.of(Map.of()).withLimitations(List.of("one a,0,1,1")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-1", "NaN", "Infinity", "1e16", "1e999", "0x10", "5f", "5 kB", "1 234", "1.234.567"})
    void anInvalidRateIsRefused(String rate) {
        refused("a,0,1,1\na,1,1," + rate + "\n", ", line 2: bytes_out is \"" + rate + "\"");
    }

    @Test
    void invalidRowsAreRefusedWithTheirLine() {
        refused("a,0,1,1\n\na,0,2,2\n", ", line 3: a-0 is listed twice");
        refused("a,0,1,1\ntopic,partition,bytes_in,bytes_out\nz,0,1,1\n", ", line 1: \"a,0,1,1\" could be data");
        refused("a,99999999999,1,1\n", ", line 1: partition is \"99999999999\"");
        refused("a b,0,1,1\n", ", line 1: \"a b\" is not a valid topic name");
        refused("a,0,1,5,2,5\n", ", line 1: \"a,0,1,5,2,5\" has 6 fields; column 5 (\"2\") is one too many");
        refused("a;0;1.234;0\n", ", line 1: bytes_in is \"1.234\", which is ambiguous");
        refused("a,0,\"1,234\",0\n", ", line 1: bytes_in is \"1,234\", which is ambiguous");
        refused(
                "topic,partition,bytes_in,bytes_out,bytes_in\n",
                ", line 1: the header has a duplicate column bytes_in");
        refused("x".repeat(1_000_000), ", line 1: \"" + "x".repeat(80) + "...\" has 1 field.");
        refused("topic,partition,bytes_in,bytes_out\n", " has no rates");
    }

    @Test
    void aHeaderWithOtherNamesIsRefusedWithTheExpectedOne() {
        refused(
                "topic,partition,out,in\na,0,1,2\n",
                ", line 1: the header \"topic,partition,out,in\" does not have the expected column names."
                        + " Expected topic,partition,bytes_in,bytes_out");
    }

    @Test
    void aFileInAnotherEncodingIsRefusedAsInvalid() throws IOException {
        Files.writeString(file(), "a,0,1,1\n# Zürich\n", StandardCharsets.ISO_8859_1);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> TrafficCsv.read(file()))
                .withMessageStartingWith(file() + ", line 2 is not valid UTF-8");
    }

    private void refused(String text, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TrafficCsv.read(Files.writeString(file(), text)))
                .withMessageStartingWith(file() + message);
    }

    private Path file() {
        return directory.resolve("traffic.csv");
    }
}
