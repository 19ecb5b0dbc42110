// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load.internal.timeline;

import io.quorate.testkit.internal.Texts;
import io.quorate.testkit.load.internal.timeline.Chart.Row;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Draws a {@link Chart} as a self-contained SVG document. */
public final class TimelineSvg {
    private static final int LEFT_MARGIN = 190;
    private static final int PLOT_WIDTH = 760;
    private static final int RIGHT_MARGIN = 210;
    private static final int HEADER_HEIGHT = 74;
    private static final int MARK_LINE_HEIGHT = 16;
    private static final int ROW_HEIGHT = 40;
    private static final int ACK_BAR_HEIGHT = 22;
    private static final int READ_BAR_HEIGHT = 8;
    private static final int BOTTOM_MARGIN = 56;
    private static final int MAX_LABEL = 26;
    private static final List<Double> TICK_SECONDS =
            List.of(0.1, 0.2, 0.5, 1.0, 2.0, 5.0, 10.0, 20.0, 30.0, 60.0, 120.0, 300.0);

    private static final String STYLE = """
            <style>
            svg{font-family:system-ui,sans-serif;font-size:12px;background:#fff}
            text{fill:#1f2933}.soft{fill:#64707d;font-size:11px}.title{font-size:15px;font-weight:600}
            .end{text-anchor:end}.mid{text-anchor:middle}
            .lane{fill:#f3f5f7}.ack{fill:#2a6fb0}.read{fill:#7fb69a}
            .gap{fill:#d1495b;fill-opacity:.20}.gaptext{fill:#a3263a;font-size:11px;text-anchor:middle}
            .bad{fill:#a3263a;font-weight:600;font-size:11px}
            .mark{stroke:#b7791f;stroke-dasharray:4 3}.marktext{fill:#8a5a12;font-size:11px}
            .grid{stroke:#d9dee3}
            @media (prefers-color-scheme:dark){svg{background:#14181d}text{fill:#e6eaee}.soft{fill:#98a4b0}
            .lane{fill:#1e242b}.ack{fill:#5aa2e0}.read{fill:#5f9a7d}.gap{fill:#ff6b81;fill-opacity:.22}
            .gaptext,.bad{fill:#ff97a6}.mark{stroke:#e0a94a}.marktext{fill:#e8bd72}.grid{stroke:#303841}}
            </style>
            """;

    private final Chart timeline;
    private final List<Chart.Mark> marks;
    private final int firstRowTop;
    private final int height;
    private final StringBuilder out = new StringBuilder();

    private TimelineSvg(Chart timeline) {
        this.timeline = timeline;
        this.marks = timeline.marks();
        this.firstRowTop = HEADER_HEIGHT + marks.size() * MARK_LINE_HEIGHT;
        this.height = firstRowTop + timeline.rows().size() * ROW_HEIGHT + BOTTOM_MARGIN;
    }

    public static String of(Chart timeline) {
        return new TimelineSvg(timeline).draw();
    }

    private String draw() {
        int width = LEFT_MARGIN + PLOT_WIDTH + RIGHT_MARGIN;
        add(
                "<svg xmlns=\"http://www.w3.org/2000/svg\" role=\"img\" width=\"%d\" height=\"%d\" viewBox=\"0 0 %d %d\">%n",
                width, height, width, height);
        add("<title>%s</title>%n%s", escape(timeline.title()), STYLE);
        drawHeader();
        drawAxis();
        List<Row> rows = timeline.rows();
        for (int index = 0; index < rows.size(); index++) {
            drawRow(rows.get(index), firstRowTop + index * ROW_HEIGHT);
        }
        drawMarks();
        return add("</svg>%n").toString();
    }

    private void drawHeader() {
        add("<text class=\"title\" x=\"16\" y=\"26\">%s</text>%n", escape(timeline.title()));
        add("<text class=\"soft\" x=\"16\" y=\"45\">%s</text>%n", escape(timeline.subtitle()));
        int at = LEFT_MARGIN + PLOT_WIDTH + 16;
        drawLegendEntry("ack", "acknowledged", at, 18);
        drawLegendEntry("read", "delivered", at, 34);
        drawLegendEntry("gap", "none acknowledged", at, 50);
    }

    private void drawLegendEntry(String style, String text, int x, int y) {
        add("<rect class=\"%s\" x=\"%d\" y=\"%d\" width=\"12\" height=\"10\"/>", style, x, y - 9);
        add("<text class=\"soft\" x=\"%d\" y=\"%d\">%s</text>%n", x + 18, y, text);
    }

    private void drawAxis() {
        double seconds = Math.max(0.001, timeline.duration().toNanos() / 1e9);
        // The smallest step that divides the axis into at most 12 parts; for long runs, a multiple of 10 minutes.
        double step = TICK_SECONDS.stream()
                .filter(one -> seconds / one <= 12)
                .findFirst()
                .orElse(Math.ceil(seconds / 12 / 600) * 600);
        int bottom = height - BOTTOM_MARGIN;
        for (int tick = 0; tick * step <= seconds; tick++) {
            double x = x(Duration.ofNanos((long) (tick * step * 1e9)));
            add("<line class=\"grid\" x1=\"%.1f\" y1=\"%d\" x2=\"%.1f\" y2=\"%d\"/>", x, firstRowTop - 4, x, bottom);
            add(
                    "<text class=\"soft mid\" x=\"%.1f\" y=\"%d\">%s s</text>%n",
                    x,
                    bottom + 16,
                    step < 1
                            ? String.format(Locale.ROOT, "%.1f", tick * step)
                            : String.valueOf(Math.round(tick * step)));
        }
        add(
                "<text class=\"soft\" x=\"%d\" y=\"%d\">One bar is %d ms; half height is the median of its row, full height twice that or more.%s</text>%n",
                LEFT_MARGIN,
                bottom + 38,
                timeline.slice().toMillis(),
                timeline.hiddenRows() == 0
                        ? ""
                        : " %s partitions with shorter gaps are not shown.".formatted(timeline.hiddenRows()));
    }

    private void drawRow(Row row, int y) {
        String name = row.name();
        String label = name.length() <= MAX_LABEL ? name : "…" + name.substring(name.length() - MAX_LABEL + 1);
        add("<g><title>%s</title>%n", escape(name));
        add(
                "<text class=\"end\" x=\"%d\" y=\"%d\">%s</text>%n",
                LEFT_MARGIN - 10, y + ACK_BAR_HEIGHT - 5, escape(label));
        add(
                "<rect class=\"lane\" x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\"/>%n",
                LEFT_MARGIN, y, PLOT_WIDTH, ACK_BAR_HEIGHT);
        for (Chart.Gap gap : timeline.gaps(row)) {
            double from = x(timeline.slice().multipliedBy(gap.from()));
            double to = x(timeline.slice().multipliedBy(gap.from() + gap.slices()));
            add(
                    "<rect class=\"gap\" x=\"%.1f\" y=\"%d\" width=\"%.1f\" height=\"%d\"/>%n",
                    from, y, to - from, ACK_BAR_HEIGHT + READ_BAR_HEIGHT + 2);
            // Label the gap only if it is wide enough, in pixels, for the text.
            if (to - from > 44) {
                add(
                        "<text class=\"gaptext\" x=\"%.1f\" y=\"%d\">≈ %.1f s</text>%n",
                        (from + to) / 2,
                        y + 15,
                        timeline.slice().multipliedBy(gap.slices()).toNanos() / 1e9);
            }
        }
        drawBars("ack", row.acknowledged(), y, ACK_BAR_HEIGHT);
        drawBars("read", row.delivered(), y + ACK_BAR_HEIGHT + 2, READ_BAR_HEIGHT);
        String faults = row.faults();
        int beside = LEFT_MARGIN + PLOT_WIDTH + 12;
        add(
                "<text class=\"soft\" x=\"%d\" y=\"%d\">longest gap %s</text>%n",
                beside, y + (faults.isEmpty() ? 15 : 9), Texts.millis(row.longestGap()));
        if (!faults.isEmpty()) {
            add("<text class=\"bad\" x=\"%d\" y=\"%d\">%s</text>%n", beside, y + 24, faults);
        }
        add("</g>%n");
    }

    /** Draws all bars of a row as one path, which is a tenth of the size of one rectangle per bar. */
    private void drawBars(String style, List<Long> counts, int y, int room) {
        double full = Row.fullHeight(counts);
        StringBuilder path = new StringBuilder();
        for (int slice = 0; slice < counts.size(); slice++) {
            if (counts.get(slice) > 0) {
                double from = x(timeline.slice().multipliedBy(slice));
                double to = x(timeline.slice().multipliedBy(slice + 1L));
                double high = Math.max(1, room * Math.min(1, counts.get(slice) / full));
                path.append(String.format(
                        Locale.ROOT, "M%.1f %dV%.1fH%.1fV%dZ", from, y + room, y + room - high, to, y + room));
            }
        }
        add("<path class=\"%s\" d=\"%s\"/>%n", style, path);
    }

    private void drawMarks() {
        for (int index = 0; index < marks.size(); index++) {
            Chart.Mark mark = marks.get(index);
            double x = x(mark.beganAfter());
            int y = HEADER_HEIGHT + index * MARK_LINE_HEIGHT;
            add(
                    "<line class=\"mark\" x1=\"%.1f\" y1=\"%d\" x2=\"%.1f\" y2=\"%d\"/>",
                    x, y - 8, x, height - BOTTOM_MARGIN);
            // Text that begins far to the right would end outside of the picture.
            boolean toTheLeft = x > LEFT_MARGIN + PLOT_WIDTH * 0.75;
            add(
                    "<text class=\"marktext%s\" x=\"%.1f\" y=\"%d\">%.1f s %s</text>%n",
                    toTheLeft ? " end" : "",
                    toTheLeft ? x - 5 : x + 5,
                    y,
                    mark.beganAfter().toMillis() / 1e3,
                    escape(mark.name()));
        }
    }

    private double x(Duration after) {
        double whole = Math.max(1, timeline.duration().toNanos());
        return LEFT_MARGIN + PLOT_WIDTH * Math.min(1, after.toNanos() / whole);
    }

    @SuppressWarnings("AnnotateFormatMethod") // the testkit has no dependency on Error Prone's annotations
    private StringBuilder add(String format, Object... values) {
        return out.append(String.format(Locale.ROOT, format, values));
    }

    private static String escape(String text) {
        StringBuilder safe = new StringBuilder();
        text.codePoints().forEach(code -> {
            switch (code) {
                case '&' -> safe.append("&amp;");
                case '<' -> safe.append("&lt;");
                case '>' -> safe.append("&gt;");
                case '"' -> safe.append("&quot;");
                default -> safe.appendCodePoint(code < ' ' ? ' ' : code);
            }
        });
        return safe.toString();
    }
}
