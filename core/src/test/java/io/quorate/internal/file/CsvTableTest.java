// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.CharConversionException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CsvTableTest {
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
                "1,east,,\n2,west,,\n",
                ",1,,east\n,2,,west\n",
                "1.0,east\u00A0\n\u00A02.00,west\n",
                "Racks of production\n1,east\n2,west\n",
                "Racks on 1 December 2026\nbroker,rack\n1,east\n2,west\n"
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
        refused("3 north\n1,east\n", "line 1: \"3 north\" has 1 field. Expected broker,rack");
        refused("3,north\nbroker,rack\n1,east\n", "line 1: \"3,north\" could be data, but is above the header");
        refused("broker,rack\n\n1,east,west\n", "line 3: \"1,east,west\" has 3 fields, more than the header");
        refused("rack;broker\neast;1\nwest\n", "line 3: \"west\" has 1 field");
        refused("1,east\n2,\"west\n", "line 2: Unclosed quoted field");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.234", "1,234", "1.000", "1.5", ".0", "1E+09", "-1", "101", "99999999999999999999", ""})
    void numbersAreWholeAndInRange(String wrong) {
        refused("12;east\n" + wrong + ";west\n", "line 2: broker is \"" + wrong + "\"");
    }

    @Test
    void theFirstTenInvalidValuesAreReportedAtOnce() {
        assertThatThrownBy(() -> rows("1,east\n" + "x,west\n".repeat(20)))
                .hasMessageContainingAll("line 2: broker", "line 11: broker")
                .hasMessageNotContaining("line 12");
    }

    @ParameterizedTest
    @ValueSource(strings = {"windows-1252", "UTF-16LE", "UTF-16BE"})
    void anotherEncodingIsToldInWords(String charset) throws IOException {
        Path file = Files.writeString(directory.resolve("racks.csv"), "1,Zürich\n", Charset.forName(charset));

        assertThatThrownBy(() -> new CsvTable(file, "broker,rack").forEach(_ -> {}))
                .isInstanceOf(CharConversionException.class)
                .hasMessageContainingAll("racks.csv, line 1 is not valid UTF-8", "Save the file as UTF-8");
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
        new CsvTable(file, "broker,rack")
                .forEach(row -> found.add(row.integer("broker", 100) + "=" + row.text("rack")));
        return found;
    }
}
