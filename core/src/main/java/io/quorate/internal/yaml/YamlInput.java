// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.yaml;

import java.io.Reader;

/** Hands a text to the parser, and stops it when it reads too far without finding the end of a value. */
final class YamlInput extends Reader {
    static final int CHUNK = 1 << 16;

    private final String text;
    private int position;
    private int positionAtEvent;
    private int line = 1;

    YamlInput(String text) {
        this.text = text;
    }

    void eventAt(int eventLine) {
        positionAtEvent = position;
        line = eventLine;
    }

    /** The line of the last event. */
    int line() {
        return line;
    }

    @Override
    public int read(char[] buffer, int offset, int length) {
        if (position == text.length()) {
            return -1;
        }
        if (position - positionAtEvent > YamlLimits.VALUE_LENGTH) {
            throw new YamlException(
                    line, "a value or comment has more than " + YamlLimits.VALUE_LENGTH + " characters");
        }
        // snakeyaml-engine 2.10 overruns its buffer if a full one ends in the first half of a surrogate pair.
        int count = Math.min(Math.max(1, length - 1), text.length() - position);
        text.getChars(position, position + count, buffer, offset);
        position += count;
        return count;
    }

    @Override
    public void close() {
        // A string holds no resource.
    }
}
