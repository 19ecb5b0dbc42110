// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/** The table, and the tests made of it. The properties {@code conditions.rows} and {@code conditions.columns} select ids. */
final class Matrix implements AutoCloseable {
    private static final List<Operation> ROWS = Stream.of(
                    ClusterRows.all(),
                    BackupRows.all(),
                    TopicRows.all(),
                    StartUpRows.all(),
                    RecordRows.all(),
                    QuestionRows.all(),
                    SettingRows.all(),
                    GroupRows.all(),
                    TrafficRows.all(),
                    ReassignmentRows.all(),
                    GoalRows.all(),
                    LeaderRows.all(),
                    RestartRows.all())
            .flatMap(List::stream)
            .toList();

    private static final List<String> ESSENTIAL = List.of("least-privilege", "denied");

    private Environment environment;

    static List<Operation> rows() {
        return ROWS;
    }

    static Operation row(String id) {
        return ROWS.stream()
                .filter(row -> row.id.equals(id))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("Unknown row " + id));
    }

    static boolean isSelected(String axis, String id) {
        return List.of(System.getProperty("conditions." + axis, id).split(",", -1))
                .contains(id);
    }

    static void log(String line) throws IOException {
        Files.writeString(
                Path.of("target", "conditions-" + ProcessHandle.current().pid() + ".log"),
                line + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    /** One kind of cluster runs at a time. */
    Environment environment(Environment.Kind kind) throws Exception {
        if (environment == null || environment.kind != kind) {
            close();
            environment = new Environment(kind);
        }
        return environment;
    }

    /** Returns the columns that CI runs on every change. */
    static List<Condition> essential(List<Condition> columns) {
        return columns.stream().filter(column -> ESSENTIAL.contains(column.id)).toList();
    }

    /** Returns the columns that only the full tier runs. */
    static List<Condition> others(List<Condition> columns) {
        return columns.stream().filter(column -> !ESSENTIAL.contains(column.id)).toList();
    }

    List<DynamicTest> tests(Environment.Kind kind, List<Condition> columns) {
        return columns.stream()
                .filter(column -> isSelected("columns", column.id))
                .flatMap(column -> tests(kind, column).stream())
                .toList();
    }

    private List<DynamicTest> tests(Environment.Kind kind, Condition column) {
        List<Operation> rows = ROWS.stream()
                .filter(row -> isSelected("rows", row.id) && column.runs(row))
                .toList();
        List<DynamicTest> tests = new ArrayList<>();
        rows.forEach(
                row -> tests.add(test(column.id + " / " + row.id, kind, shared -> column.script.run(shared, row))));
        column.end.ifPresent(end -> {
            tests.add(0, test(column.id + " begins", kind, column.begin));
            tests.add(test(column.id + " ends", kind, end));
            rows.stream()
                    .filter(row -> column.expected(row).status() == Result.Status.REFUSED)
                    .forEach(row -> tests.add(test(
                            "after " + column.id + " / " + row.id,
                            kind,
                            shared -> Cell.with(
                                    shared,
                                    row,
                                    Condition.Expected.SUCCESS,
                                    cell -> cell.run(cell.fixture().user())))));
        });
        return tests;
    }

    DynamicTest test(String name, Environment.Kind kind, Action<Environment> body) {
        return DynamicTest.dynamicTest(name, () -> {
            log("# " + Instant.now() + " " + name);
            try {
                body.run(environment(kind));
            } catch (Exception | AssertionError e) {
                log("  FAILED " + e);
                throw new AssertionError(name + ": " + e.getMessage(), e);
            }
        });
    }

    @Override
    public void close() {
        if (environment != null) {
            environment.close();
            environment = null;
        }
    }
}
