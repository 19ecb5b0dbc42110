// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.problem.Subject;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.tools.consumer.group.CsvUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OffsetsCsvTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final ResetTarget.Offsets SEVEN = new ResetTarget.Offsets(Map.of(ORDERS, 7L));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "billing",
                "a,b",
                "say \"x\"",
                " padded ",
                "zählung",
                "a;b;c;d",
                "#a",
                "=A1",
                "-",
                "'=A1",
                "'",
                "g\u00A0",
                "a\0b",
                "sep=;",
                "\uFFFD",
                "\uD83D\uDC00",
                "a\u00A0b",
                "two\r\nlines",
                ""
            })
    void whatIsWrittenIsReadBack(String group, @TempDir Path directory) throws IOException {
        Path one = Files.writeString(directory.resolve("one.csv"), OffsetsCsv.of(plan(group, List.of())));
        Path many = Files.writeString(
                directory.resolve("many.csv"),
                OffsetsCsv.of(List.of(plan(group, List.of()), plan("other", List.of()))));

        assertThat(OffsetsCsv.read(one, group)).isEqualTo(SEVEN);
        assertThat(OffsetsCsv.read(many, group)).isEqualTo(SEVEN);
        assertThat(OffsetsCsv.read(many)).isEqualTo(Map.of(group, SEVEN, "other", SEVEN));
        assertThatThrownBy(() -> OffsetsCsv.read(one)).hasMessageContaining("Expected group,topic,partition,offset");
        assertThatThrownBy(() -> OffsetsCsv.read(many, "typo")).hasMessageContaining("no line for group typo");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "topic,partition,current-offset,new-offset/a,0,7,8 | line 1: | duplicate column offset: \"current-offset\" and \"new-offset\"",
                "topic,partition,current offset,target offset/a,0,7,2 | line 1: | duplicate column offset: \"current offset\" and \"target offset\"",
                "Offset to reset to,topic,partition,Offset/2,a,0,7 | line 1: | duplicate column offset: \"Offset to reset to\" and \"Offset\"",
                "g,a,0,7,1/g,a,1,7,1 | line 1: | column 5 (\"1\") is one too many",
                "a,0,7,old/a,1,7,old | line 1: | column 4 (\"old\") is one too many",
                "topic,partition,offset/a,0,7,1/a,1,7,1 | line 2: | column 4 (\"1\") is one too many",
                "topic,partition,offset,remarks/a,0,1,200,/a,1,1,300, | line 2: | column 5 (\"\") is one too many"
            })
    void anExtraColumnIsNamedOnce(String rows, String line, String problem, @TempDir Path directory)
            throws IOException {
        Path file = Files.writeString(directory.resolve("extra.csv"), rows.replace('/', '\n'));

        assertThatThrownBy(() -> OffsetsCsv.read(file, "g"))
                .hasMessageContainingAll(line, problem + ". Expected ")
                .hasMessageNotContaining("; line ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topic,partition,offset\norders,0,7",
                "Topic;NEW-OFFSET;Partition;Group ID\norders;7;0;g",
                "Offsets 2026,,\nExported,2026-01-02 09:30\ntopic,partition,offset\norders,0,7",
                "Saved offsets\n\norders,0,7",
                "Offsets on 1 December 2026\ntopic,partition,offset\norders,0,7",
                "group,topic,partition,offset,Remarks\ng,orders,0,7,the 5\" disk\nh,orders,0,9,",
                "Lag;Topic;Partition;Offset\n1;orders;0;7",
                "GROUP,TOPIC,PARTITION,CURRENT-OFFSET,LOG-END-OFFSET,LAG\ng,orders,0,7,9,2",
                "topic,partition,old offset,new offset\norders,0,9,7",
                "g\u00A0,orders\u00A0,0,\u00A07",
                "orders,0.0,7.0",
                "orders,0,7,",
                ",orders,0,7",
                ",g,orders,,0,7,,",
                ",orders,0,9\ng,orders,0,7"
            })
    void whatASpreadsheetAddsIsIgnored(String text, @TempDir Path directory) throws IOException {
        assertThat(OffsetsCsv.read(Files.writeString(directory.resolve("a.csv"), text), "g"))
                .isEqualTo(SEVEN);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "orders,,",
                "orders,1",
                "orders,1,",
                "orders,l,x",
                "orders 1 7",
                "orders-1 7",
                "orders 1:7",
                "orders;1;7",
                "\"orders,1,7\"",
                "orders,,1,7",
                "topic,partition,lag",
                "orders,1,7\ntopic,offset,partition",
                "orders 1 7\ntopic,partition,offset",
                "orders,1,7\nMore offsets",
                "orders,1,7,\norders,2,7,000"
            })
    void aRowThatCouldBeDataIsNeverSkipped(String start, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("a.csv"), start + "\norders,0,7");

        assertThatThrownBy(() -> OffsetsCsv.read(file, "g")).hasMessageContaining("a.csv, line ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Group,Topic,Partition,Offset\r\ng,orders,0,10\r\n,orders,1,20\r\n,orders,2,30",
                "Topic;Partition;Offset;Group\n\norders;0;10;\norders;1;20;g",
                "g,orders,0,10\nh,orders,0,10\n\"\",orders,1,20",
                ",orders,0,10\ng,orders,1,20\n\u00A0,orders,2,30"
            })
    void mergedGroupCellsAreRefused(String text, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("a.csv"), text);

        assertThatThrownBy(() -> OffsetsCsv.read(file, "g")).hasMessageContaining("line 3: the group is blank");
        assertThatThrownBy(() -> OffsetsCsv.read(file)).hasMessageContaining("line 3: the group is blank");
    }

    @Test
    void aRowUnderAHeaderMustNameItsGroup(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("a.csv"), "group,topic,partition,offset\n,orders,0,42");

        assertThatThrownBy(() -> OffsetsCsv.read(file)).hasMessageContaining("line 2: the group is blank");
    }

    @Test
    void anEmptyFirstColumnIsNotTheGroupWithAnEmptyId(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("a.csv"), ",orders,0,7");
        assertThatThrownBy(() -> OffsetsCsv.read(file)).hasMessageContaining("no row names a group");

        Files.writeString(file, OffsetsCsv.of(List.of(plan("", List.of()))));
        assertThat(OffsetsCsv.read(file)).isEqualTo(Map.of("", SEVEN));
    }

    @Test
    void aColumnOfGroupsWithAnotherNameIsNotIgnored(@TempDir Path directory) throws IOException {
        Path file =
                Files.writeString(directory.resolve("a.csv"), "app,topic,partition,offset\nh,audit,0,1\ng,orders,0,7");

        assertThatThrownBy(() -> OffsetsCsv.read(file, "g"))
                .hasMessageContaining("line 3: the group's id is in a column");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.23457E+11", "1,200", "42.5"})
    void anOffsetThatIsNoExactIntegerIsQuoted(String offset, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("a.csv"), "orders,0,\"" + offset + "\"");

        assertThatThrownBy(() -> OffsetsCsv.read(file, "g"))
                .hasMessageContaining("line 1: offset is \"" + offset + "\"");
    }

    @Test
    void aTopicMayBeNamedLikeANumber(@TempDir Path directory) throws IOException {
        assertThat(OffsetsCsv.read(Files.writeString(directory.resolve("a.csv"), "g,007,1,200\n")))
                .isEqualTo(Map.of("g", new ResetTarget.Offsets(Map.of(new TopicPartition("007", 1), 200L))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"=A1", "+1", "-a", "@SUM(A1)", "\t=A1", "\r=A1", " =A1", "\uFF1DA1", "=IF(A1,\"a\",\"b\")"})
    void noGroupIdBeginsAFormula(String formula, @TempDir Path directory) throws IOException {
        List<String> groups = List.of(formula, "'" + formula, "", " ", "billing");
        String text = OffsetsCsv.of(
                groups.stream().map(group -> plan(group, List.of())).toList());

        assertThat(text.split("\n")).allMatch(line -> line.matches("(?s)\"?['\\w].*"));
        assertThat(OffsetsCsv.read(Files.writeString(directory.resolve("a.csv"), text)))
                .containsOnlyKeys(groups);
        // Kafka's script must not take an escaped id for another group.
        assertThatThrownBy(() -> readAsKafkaDoes(text.lines().findFirst().orElseThrow()))
                .rootCause()
                .hasMessageContaining("from String \"partition\"");
    }

    @Test
    void anEscapedFileSurvivesASpreadsheet(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(
                directory.resolve("a.csv"), "Escaped Group;Topic;Partition;Offset\n'=A1;orders;0;7\n-a;orders;0;7\n");

        assertThat(OffsetsCsv.read(file)).containsOnlyKeys("=A1", "-a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "group,topic,partition,offset\n"})
    void otherFilesHaveTheirIdsAsTheyAre(String header, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(
                directory.resolve("a.csv"), header + "\"'=A1\",orders,0,7\n\"=A1\",orders,0,7\n-a,orders,0,7\n");

        assertThat(OffsetsCsv.read(file)).containsOnlyKeys("'=A1", "=A1", "-a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"billing", "a-b", "a=b", "'=A1", "a,\"b\"", "zählung"})
    void kafkaReadsOrdinaryIdsAndEveryTopicName(String group) throws ReflectiveOperationException {
        ResetPlan plan = ResetPlans.of(
                ResetRequest.builder(group, SEVEN).build(),
                List.of(new OffsetChange(new TopicPartition("-a", 0), OptionalLong.of(1), 7, 0, 9)),
                List.of(),
                List.of());

        assertThat(readAsKafkaDoes(OffsetsCsv.of(List.of(plan))))
                .extracting("group", "topic", "partition", "offset")
                .containsExactly(group, "-a", 0, 7L);
    }

    /** Kafka's reader is a class of jackson-databind, which this module does not declare. */
    private static Object readAsKafkaDoes(String line) throws ReflectiveOperationException {
        Object reader =
                CsvUtils.class.getMethod("readerFor", Class.class).invoke(null, CsvUtils.CsvRecordWithGroup.class);
        return reader.getClass().getMethod("readValue", String.class).invoke(reader, line);
    }

    @Test
    void aRefusalEscapesTheGroupsOfTheFile(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("a.csv"), "\"a\n\u001b\",orders,0,7");

        assertThatThrownBy(() -> OffsetsCsv.read(file, "g")).hasMessageContaining("only for [a\\u000a\\u001b]");
    }

    @Test
    void theGroupWithAnEmptyIdIsExportedFirst() {
        assertThat(OffsetsCsv.of(List.of(plan("g", List.of()), plan("", List.of()))))
                .isEqualTo("\"\",orders,0,7\ng,orders,0,7\n");
    }

    @Test
    void blankLinesSpacesAndWindowsLineEndsDoNoHarm(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("a.csv"), "\r\n\"orders\", 0 ,7\r\n\r\n");

        assertThat(OffsetsCsv.read(file, "billing")).isEqualTo(SEVEN);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "topic,partition,offset",
                "orders,0",
                "orders,0,-1",
                "orders,-1,1",
                ",0,1",
                "orders,0,\"1\"2",
                "or\"ders,0,1",
                "bil\"ling,orders,0,1",
                "orders;0;1,000",
                "orders;0;1.000",
                "orders,0,1\norders;1;1",
                "\"orders,0,1",
                "orders,0,1\norders,0,2",
                "orders,0,1\ng,orders,1,2",
                "orders,0,99999999999999999999"
            })
    void aMalformedFileIsRefused(String text, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("a.csv"), text);

        assertThatThrownBy(() -> OffsetsCsv.read(file, "billing"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(
                        text.isEmpty() || text.endsWith("offset") ? "a.csv: it has no offsets" : "a.csv, line ");
    }

    @Test
    void aRunningGroupIsExportedAndAPlanWithMissingPartitionsIsNot() {
        assertThat(OffsetsCsv.of(plan(
                        "g",
                        List.of(ResetProblem.of(ResetProblem.Category.GROUP_NOT_EMPTY, new Subject.Group("g"), "")))))
                .isEqualTo("orders,0,7\n");
        assertThatThrownBy(() -> OffsetsCsv.of(plan(
                        "g",
                        List.of(ResetProblem.of(
                                ResetProblem.Category.UNREADABLE,
                                new Subject.Partition(new TopicPartition("orders", 1)),
                                "")))))
                .hasMessageContaining("orders-1");
    }

    @Test
    void aLineBreakInAGroupIdDoesNotShiftLineNumbers(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("a.csv"), "\"a\nb\",orders,0,7\rb,orders,0\n");

        assertThatThrownBy(() -> OffsetsCsv.read(file))
                .hasMessageContaining("a.csv, line 3: \"b,orders,0\" has 3 fields");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a,b;orders;0;7",
                "a,b\torders\t0\t7",
                "\"a,b\" ; \"orders\" ; 0 ; 7",
                "sep=;\r\n;;;\r\na,b;orders;0;7",
                "orders;0;7",
                "\t\t\n\t\t\n\t\"orders\",\t0,\t7"
            })
    void semicolonsAndTabsAreRead(String text, @TempDir Path directory) throws IOException {
        assertThat(OffsetsCsv.read(Files.writeString(directory.resolve("a.csv"), text), "a,b"))
                .isEqualTo(SEVEN);
    }

    @ParameterizedTest
    @ValueSource(strings = {"|", " ", " | "})
    void aWrongSeparatorIsShownBesideTheRightOnes(String separator, @TempDir Path directory) throws IOException {
        String row = String.join(separator, "orders", "0", "7");
        Path plain = Files.writeString(directory.resolve("a.csv"), row);
        Path quoted = Files.writeString(directory.resolve("b.csv"), row.replace("orders", "\"orders\""));

        assertThatThrownBy(() -> OffsetsCsv.read(plain, "g"))
                .hasMessageContainingAll("line 1: \"" + row + "\" has 1 field", "commas, semicolons or tabs");
        assertThatThrownBy(() -> OffsetsCsv.read(quoted, "g"))
                .hasMessageContainingAll(
                        "line 1: Unexpected character after closing quote", "commas, semicolons or tabs");
    }

    @Test
    @Tag("sweep")
    void theLimitsAreThoseOfEveryCsvFile(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("a.csv");
        String longest = " ".repeat(1_048_576 - 10) + "orders,0,7\r\n";
        Files.writeString(file, longest + (" ".repeat(1 << 20) + "\n").repeat(32));
        assertThat(OffsetsCsv.read(file, "g")).isEqualTo(SEVEN);

        Files.writeString(file, "\n " + longest);
        assertThatThrownBy(() -> OffsetsCsv.read(file, "g"))
                .hasMessageContaining("line 2: the row has more than 1048576");

        try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
            sparse.setLength((256 << 20) + 1);
        }
        assertThatThrownBy(() -> OffsetsCsv.read(file, "g")).hasMessageContaining("larger than 256 MiB");
    }

    @Test
    void aFileInUtf16IsReadAndOneInLatin1IsNot(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("a.csv"), "\nzähler,orders,0,7", StandardCharsets.UTF_16);
        assertThat(OffsetsCsv.read(file, "zähler")).isEqualTo(SEVEN);

        Files.writeString(file, "\nzähler,orders,0,7", StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> OffsetsCsv.read(file))
                .isInstanceOf(CharConversionException.class)
                .hasMessageContaining("line 2");
    }

    private static ResetPlan plan(String group, List<ResetProblem> problems) {
        return ResetPlans.of(
                ResetRequest.builder(group, SEVEN).build(),
                List.of(new OffsetChange(ORDERS, OptionalLong.of(1), 7, 0, 9)),
                problems,
                List.of());
    }
}
