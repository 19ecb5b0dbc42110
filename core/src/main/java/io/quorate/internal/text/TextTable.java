// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.text;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Formats the tables in descriptions for people: left-aligned columns, two spaces apart. Control characters in cells are escaped. */
public final class TextTable {
    private final List<List<String>> rows = new ArrayList<>();

    public TextTable(String... headings) {
        rows.add(List.of(headings));
    }

    /** Adds a row with a cell for each heading. */
    public void addRow(Object... cells) {
        rows.add(Stream.of(cells).map(String::valueOf).map(Text::printable).toList());
    }

    /** The table, with a line break after each row. */
    public String text() {
        int[] widths = new int[rows.getFirst().size()];
        for (List<String> row : rows) {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        }
        StringBuilder text = new StringBuilder();
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                line.append(row.get(i)).append(" ".repeat(widths[i] - row.get(i).length() + 2));
            }
            text.append(line.toString().stripTrailing()).append('\n');
        }
        return text.toString();
    }
}
