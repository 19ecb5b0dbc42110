// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.csv;

import java.util.ArrayList;
import java.util.List;

/** Splits a text into the records of RFC 4180. Accepts any line ending, and strips white space around fields. */
final class CsvScanner {
    private final String text;
    private final char separator;
    private final boolean comments;
    private int position;
    private int line = 1;

    /**
     * One record.
     *
     * @param number the line on which it starts
     * @param unclosed whether a quoted field runs to the end of the text
     */
    record Line(int number, List<String> fields, boolean unclosed) {}

    /** With {@code comments}, a line that starts with {@code #} is one field, whatever it contains. */
    CsvScanner(String text, char separator, boolean comments) {
        this.text = text;
        this.separator = separator;
        this.comments = comments;
    }

    boolean hasNext() {
        return position < text.length();
    }

    Line next() {
        int number = line;
        List<String> fields = new ArrayList<>();
        do {
            while (at(' ')) {
                position++;
            }
            boolean comment = comments && fields.isEmpty() && at('#');
            StringBuilder field = new StringBuilder();
            if (skip('"') && !readQuoted(field)) {
                return new Line(number, fields, true);
            }
            while (hasNext() && !at('\r') && !at('\n') && (comment || !at(separator))) {
                field.append(text.charAt(position++));
            }
            fields.add(field.toString().replace('\u00A0', ' ').strip());
        } while (skip(separator));
        skip('\r');
        skip('\n');
        line++;
        return new Line(number, fields, false);
    }

    /** Returns whether the closing quote was found. */
    private boolean readQuoted(StringBuilder field) {
        while (hasNext()) {
            char next = text.charAt(position++);
            if (next == '"' && !skip('"')) {
                return true;
            }
            if (next == '\n' || (next == '\r' && !at('\n'))) {
                line++;
            }
            field.append(next);
        }
        return false;
    }

    private boolean at(char wanted) {
        return hasNext() && text.charAt(position) == wanted;
    }

    private boolean skip(char wanted) {
        boolean found = at(wanted);
        position += found ? 1 : 0;
        return found;
    }
}
