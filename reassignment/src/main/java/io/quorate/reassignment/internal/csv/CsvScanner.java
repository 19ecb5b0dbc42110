// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.csv;

import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.List;

/** Splits a text into the records of RFC 4180. Accepts any line ending, and strips white space around fields. */
final class CsvScanner {
    static final int LONGEST = 1 << 20;

    private final Reader text;
    private final char separator;
    private final boolean comments;
    private final char[] block = new char[8_192];
    private int position;
    private int end;
    private int length;
    private int line = 1;

    /**
     * One record.
     *
     * @param number the line on which it starts
     * @param unclosed whether a quoted field runs to the end of the text
     */
    record Line(int number, List<String> fields, boolean unclosed) {}

    /** With {@code comments}, a line that starts with {@code #} is one field, whatever it contains. */
    CsvScanner(Reader text, char separator, boolean comments) {
        this.text = text;
        this.separator = separator;
        this.comments = comments;
    }

    boolean hasNext() throws IOException {
        if (position == end) {
            position = 0;
            end = Math.max(0, text.read(block));
        }
        return position < end && length <= LONGEST;
    }

    /** Whether reading has stopped at a record of more than {@link #LONGEST} characters. */
    boolean isTooLong() {
        return length > LONGEST;
    }

    private char take() {
        length++;
        return block[position++];
    }

    Line next() throws IOException {
        length = 0;
        int number = line;
        List<String> fields = new ArrayList<>();
        do {
            while (at(' ')) {
                take();
            }
            boolean comment = comments && fields.isEmpty() && at('#');
            StringBuilder field = new StringBuilder();
            if (skip('"') && !readQuoted(field)) {
                return new Line(number, fields, true);
            }
            while (hasNext() && !at('\r') && !at('\n') && (comment || !at(separator))) {
                field.append(take());
            }
            fields.add(field.toString().replace('\u00A0', ' ').strip());
        } while (skip(separator));
        skip('\r');
        skip('\n');
        line++;
        return new Line(number, fields, false);
    }

    /** Returns whether the closing quote was found. */
    private boolean readQuoted(StringBuilder field) throws IOException {
        while (hasNext()) {
            char next = take();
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

    private boolean at(char wanted) throws IOException {
        return hasNext() && block[position] == wanted;
    }

    private boolean skip(char wanted) throws IOException {
        boolean found = at(wanted);
        if (found) {
            take();
        }
        return found;
    }
}
