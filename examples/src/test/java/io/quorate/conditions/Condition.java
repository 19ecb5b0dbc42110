// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A column of the matrix, with the expected outcome of each row. Unless it says otherwise, an operation must succeed. */
final class Condition {
    static final String NOT_APPLICABLE = "n/a";
    static final String NOT_COVERED = "not covered";

    /** {@code cause} is a regular expression that the operation's message must contain. */
    record Expected(Result.Status status, String cause, boolean halfway) {
        static final Expected SUCCESS = new Expected(Result.Status.OK, "", false);
    }

    interface Script {
        void run(Environment environment, Operation row) throws Exception;
    }

    final String id;
    final String description;
    Action<Environment> begin = environment -> {};
    Optional<Action<Environment>> end = Optional.empty();
    Script script;
    private final Map<String, Expected> expected = new HashMap<>();
    private final Map<String, String> omitted = new HashMap<>();

    Condition(String id, String description) {
        this.id = id;
        this.description = description;
        Matrix.rows().stream().filter(row -> !row.columns.test(id)).forEach(row -> omitted.put(row.id, NOT_COVERED));
        each(cell -> cell.run(cell.fixture().user()));
    }

    /** A state of the cluster that lasts for the whole column. What it made refuse must succeed once it has ended. */
    Condition lasting(Action<Environment> from, Action<Environment> until) {
        begin = from;
        end = Optional.of(until);
        return this;
    }

    Condition each(Action<Cell> steps) {
        return eachRun((environment, row) -> Cell.with(environment, row, expected(row), steps));
    }

    /** For cells that need more than one fixture. */
    Condition eachRun(Script steps) {
        script = steps;
        return this;
    }

    Condition only(Predicate<Operation> applicable) {
        Matrix.rows().stream().filter(applicable.negate()).forEach(row -> omitted.put(row.id, NOT_APPLICABLE));
        return this;
    }

    Condition notApplicable(String... rows) {
        return put(omitted, NOT_APPLICABLE, rows);
    }

    Condition notCovered(String... rows) {
        return put(omitted, NOT_COVERED, rows);
    }

    Condition refuses(String cause, String... rows) {
        return put(expected, new Expected(Result.Status.REFUSED, cause, false), rows);
    }

    /** Unlike a refusal, a failure may come after other steps were applied. */
    Condition fails(String cause, String... rows) {
        return put(expected, new Expected(Result.Status.REFUSED, cause, true), rows);
    }

    Condition partial(String cause, String... rows) {
        return put(expected, new Expected(Result.Status.PARTIAL, cause, false), rows);
    }

    private <T> Condition put(Map<String, T> cells, T value, String... rows) {
        Stream.of(rows).forEach(row -> cells.put(Matrix.row(row).id, value));
        return this;
    }

    boolean runs(Operation row) {
        return !omitted.containsKey(row.id);
    }

    Expected expected(Operation row) {
        return expected.getOrDefault(row.id, Expected.SUCCESS);
    }

    String label(Operation row) {
        return omitted.getOrDefault(
                row.id,
                expected(row).halfway()
                        ? "failed"
                        : expected(row).status().name().toLowerCase(Locale.ROOT));
    }
}
