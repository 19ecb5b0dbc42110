// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** A text that was saved in UTF-16, as bytes of UTF-8, a block at a time. */
final class Utf8Stream extends InputStream {
    private final Reader text;
    private final char[] block = new char[8_192];
    private ByteBuffer bytes = ByteBuffer.allocate(0);

    Utf8Stream(Reader text) {
        this.text = text;
    }

    @Override
    public int read() throws IOException {
        return fill() ? bytes.get() & 0xFF : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (length > 0 && !fill()) {
            return -1;
        }
        int count = Math.min(length, bytes.remaining());
        bytes.get(target, offset, count);
        return count;
    }

    private boolean fill() throws IOException {
        if (bytes.hasRemaining()) {
            return true;
        }
        try {
            int length = text.read(block, 0, block.length - 1);
            if (length > 0 && Character.isHighSurrogate(block[length - 1])) {
                block[length++] = (char) text.read();
            }
            bytes = StandardCharsets.UTF_8.encode(CharBuffer.wrap(block, 0, Math.max(0, length)));
            return length > 0;
        } catch (CharacterCodingException e) {
            IOException problem = new CharConversionException(
                    "the file starts as UTF-16 but is not valid UTF-16. Save the file as UTF-8");
            problem.initCause(e);
            throw problem;
        }
    }

    @Override
    public void close() throws IOException {
        text.close();
    }
}
