// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.report;

import com.google.errorprone.annotations.FormatMethod;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.plan.MovementBound;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.report.PlanFigures.Row;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Renders a plan as plain text for a terminal. Used by {@link ReassignmentReport}. */
final class PlanText {
    private static final int MOST_ROWS = 40;

    private final PlanFigures figures;
    private final ReassignmentPlan plan;
    private final StringBuilder out = new StringBuilder();

    PlanText(PlanFigures figures) {
        this.figures = figures;
        this.plan = figures.plan();
    }

    String write() {
        line("%s: %s", PlanSummary.goal(plan), PlanSummary.work(figures));
        line("  %s", PlanSummary.optimality(figures));
        if (!plan.problems().isEmpty()) {
            heading("Problems");
            plan.problems().forEach(problem -> line("  - %s", problem.describe()));
            return out.toString();
        }
        writeMoveFigures();
        if (PlanSummary.reassigns(plan)) {
            writeReasons();
        }
        List<String> elections = PlanSummary.elections(plan);
        if (!elections.isEmpty()) {
            heading("Elections");
            elections.forEach(election -> line("  - %s", election));
        }
        writeBrokers();
        List<String> advice = plan.copyAdvice();
        if (!advice.isEmpty()) {
            heading("Copying");
            advice.forEach(sentence -> line("  - %s", sentence));
        }
        if (!plan.warnings().isEmpty()) {
            heading("Warnings");
            plan.warnings().forEach(warning -> line("  - %s", warning.text()));
        }
        return out.toString();
    }

    private void writeMoveFigures() {
        MovementBound bound = plan.bound();
        heading("Moves");
        figure(
                "partitions changed",
                "%s of %s",
                plan.moves().size(),
                plan.before().partitionCount());
        figure("replicas to copy", "%s", bound.moves());
        Optimum optimum = Optimum.of(figures.plan());
        line("  %-20s %s", "lower bound", optimum.words(optimum.least()));
        line("  %-20s %s", "gap", optimum.words(optimum.gap()));
        line("  %-20s %s", "proof", PlanSummary.proof(bound));
        if (figures.sizesKnown()) {
            line(
                    "  %-20s %s%s",
                    "data to copy",
                    Text.bytes(bound.bytes()),
                    bound.bytesLowerBound() > 0 ? ", at least " + Text.bytes(bound.bytesLowerBound()) : "");
        }
        figure("leaders changed", "%s", figures.leadersChanged());
        line(
                "  %-20s %s, racks %s",
                "moves",
                PlanSummary.movement(plan.request().movement()),
                plan.request().racks().toString().toLowerCase(Locale.ROOT).replace('_', ' '));
        if (!plan.logDirMoves().isEmpty()) {
            figure("into chosen log dirs", "%s", plan.logDirMoves().size());
        }
    }

    private void writeReasons() {
        heading("Why partitions change");
        figures.reasons().entrySet().stream()
                .sorted(Comparator.comparingInt(entry -> -entry.getValue()))
                .forEach(entry ->
                        line("  %9s  %s", Numbers.count(entry.getValue()), MoveReasonText.words(entry.getKey())));
    }

    private void writeBrokers() {
        heading("Brokers, before -> after");
        figures.measures()
                .forEach(measure ->
                        line("  %-20s %s -> %s", measure.label, range(measure, true), range(measure, false)));
        Measure order = figures.trafficKnown() ? Measure.BYTES_OUT : Measure.REPLICAS;
        List<Row> shown = figures.rows();
        if (shown.size() > MOST_ROWS) {
            shown = shown.stream()
                    .sorted(Comparator.comparingLong(
                                    (Row row) -> -Math.abs(order.of(row.after()) - order.of(row.before())))
                            .thenComparingInt(Row::broker))
                    .limit(MOST_ROWS)
                    .toList();
        }
        writeTable(
                shown,
                figures.measures().stream().filter(each -> !each.isRate()).toList());
        if (figures.trafficKnown()) {
            writeTable(shown, List.of(Measure.BYTES_IN, Measure.BYTES_OUT));
            line("  Traffic is computed from the given rates, and includes replication.");
        }
        if (shown.size() < figures.rows().size()) {
            line("  and %d more with smaller changes", figures.rows().size() - shown.size());
        }
    }

    private String range(Measure measure, boolean before) {
        Spread spread = Spread.of(figures, measure, before);
        return measure.format(spread.least()) + " to " + measure.format(spread.most());
    }

    private void writeTable(List<Row> rows, List<Measure> measures) {
        line("");
        line("  %7s  %-10s%s", "broker", "rack", columns(measures, measure -> measure.label));
        for (Row row : rows) {
            String cells = columns(
                    measures,
                    measure -> measure.format(measure.of(row.before())) + " -> "
                            + padded(measure.format(measure.of(row.after())), width(measure)));
            line("  %7d  %-10s%s  %s", row.broker(), row.rack(), cells, row.status());
        }
    }

    private static String columns(List<Measure> measures, Function<Measure, String> cell) {
        return measures.stream()
                .map(measure -> "  " + padded(cell.apply(measure), 2 * width(measure) + 4))
                .collect(Collectors.joining());
    }

    private static int width(Measure measure) {
        return measure.isRate() ? 10 : measure.inBytes() ? 8 : 6;
    }

    private static String padded(String text, int width) {
        return " ".repeat(Math.max(0, width - text.length())) + text;
    }

    private void figure(String name, String format, Object... numbers) {
        Object[] texts = new Object[numbers.length];
        for (int i = 0; i < numbers.length; i++) {
            texts[i] = Numbers.count(((Number) numbers[i]).longValue());
        }
        line("  %-20s %s", name, String.format(Locale.ROOT, format, texts));
    }

    private void heading(String text) {
        out.append(System.lineSeparator());
        line("%s", text);
    }

    @FormatMethod
    private void line(String format, Object... arguments) {
        out.append(Text.printable(String.format(Locale.ROOT, format, arguments).stripTrailing()))
                .append(System.lineSeparator());
    }
}
