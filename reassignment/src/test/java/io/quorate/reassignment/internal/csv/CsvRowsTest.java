// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.csv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CsvRowsTest {
    @TempDir
    private Path directory = Path.of("");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1,east\n2,west\n",
                "1,east\r\n2,west",
                "1;east\n2;west\n",
                "1\teast\n2\twest\n",
                "\"1\",\"east\"\n\"2\",\"west\"\n",
                "1 , \"east\"\n 2,west\n",
                "broker,rack\n1,east\n2,west\n",
                "Broker;Rack\n1;east\n2;west\n",
                "rack;broker;room\neast;1;a\nwest;2;b, c\n",
                "sep=;\n1;east\n2;west\n",
                "Racks of production;\n;\nbroker;rack\n1;east\n;\n\n2;west\n;\n",
                "\uFEFFbroker,rack\n1,east\n2,west\n",
                "1,east,,\n2,west,,\n"
            })
    void spreadsheetsAndEditorsSaveTheSameTable(String text) throws IOException {
        assertThat(rows(text)).containsExactly("1=east", "2=west");
    }

    @Test
    void aSeparatorInQuotesIsAPartOfTheName() throws IOException {
        assertThat(rows("1,\"east, room 2\"\n2,\"the \"\"old\"\" one\"\n"))
                .containsExactly("1=east, room 2", "2=the \"old\" one");
    }

    @Test
    void aBrokerMayHaveNoRack() throws IOException {
        assertThat(rows("1,\n2,west\n")).containsExactly("1=", "2=west");
    }

    @Test
    void whatIsNoRowIsRefusedWithFileAndLine() {
        refused("Racks of production\n1,east\n", "line 1: \"Racks of production\" has 1 field. Expected broker,rack");
        refused("broker,rack\n\n1,east,west\n", "line 3: \"1,east,west\" has 3 fields, more than the header");
        refused("rack;broker\neast;1\nwest\n", "line 3: \"west\" has 1 field");
        refused("1,east\n2,\"west\n", "line 2: a quote is not closed");
    }

    @Test
    void numbersAreWholeAndInRange() {
        CsvRows rows = new CsvRows(directory.resolve("sizes.csv"), "topic,partition,bytes");

        assertThat(rows.number("12", "bytes", 100)).isEqualTo(12);
        for (String wrong : List.of("1.234", "1,234", "1E+09", "-1", "101", "99999999999999999999", "")) {
            assertThatThrownBy(() -> rows.number(wrong, "bytes", 100))
                    .hasMessageContaining("sizes.csv", "bytes is \"" + wrong + "\"");
        }
    }

    @Test
    void anotherEncodingIsToldInWords() throws IOException {
        Path file = Files.write(directory.resolve("racks.csv"), "1,Zürich\n".getBytes(StandardCharsets.ISO_8859_1));

        assertThatThrownBy(() -> new CsvRows(file, "broker,rack").forEach(fields -> {}))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("racks.csv, line 1 is not valid UTF-8");
    }

    private void refused(String text, String says) {
        assertThatThrownBy(() -> rows(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("racks.csv")
                .hasMessageContaining(says);
    }

    private List<String> rows(String text) throws IOException {
        Path file = Files.writeString(directory.resolve("racks.csv"), text);
        List<String> found = new ArrayList<>();
        new CsvRows(file, "broker,rack").forEach(fields -> found.add(fields[0] + "=" + fields[1]));
        return found;
    }
}
