// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.file;

import java.util.regex.Pattern;

/** Helps the writers of offsets and of traffic to keep users' text from being split, or evaluated by a spreadsheet. */
public final class CsvText {
    /** Spreadsheets may trim a cell first, and those for East Asia accept the full-width signs too. */
    private static final String FORMULA = "[\\h\\v\\p{Cc}\\p{Cf}]*+[-=+@\uFF0D\uFF1D\uFF0B\uFF20]";

    private static final Pattern FORMULA_CELL = Pattern.compile(FORMULA);
    private static final Pattern FORMULA_AFTER_SEPARATOR = Pattern.compile("[,;\\t] *+\"?" + FORMULA);

    private CsvText() {}

    /** Returns whether a spreadsheet may evaluate a cell with this text. Quotes do not prevent that. */
    public static boolean startsFormula(String cell) {
        return FORMULA_CELL.matcher(cell).lookingAt();
    }

    /** Returns a comment line. It is quoted if a spreadsheet could otherwise split a formula off it. */
    public static String comment(String text) {
        String line = "# " + text.replaceAll("\\R", " ");
        return FORMULA_AFTER_SEPARATOR.matcher(line).find() ? quoted(line) : line;
    }

    public static String quoted(String text) {
        return "\"" + text.replace("\"", "\"\"") + "\"";
    }
}
