// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.file;

import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Encodes the characters of a reader as UTF-8, a block at a time. {@link TextFile#openAsUtf8} uses it to stream a file saved in UTF-16. */
final class Utf8Stream extends InputStream {
    private final Reader text;
    private final char[] block = new char[8_192];
    private ByteBuffer encoded = ByteBuffer.allocate(0);

    Utf8Stream(Reader text) {
        this.text = text;
    }

    @Override
    public int read() throws IOException {
        return fillIfEmpty() ? encoded.get() & 0xFF : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (length > 0 && !fillIfEmpty()) {
            return -1;
        }
        int count = Math.min(length, encoded.remaining());
        encoded.get(target, offset, count);
        return count;
    }

    /** Encodes the next block if the current one is used up. Returns false at the end of the text. */
    private boolean fillIfEmpty() throws IOException {
        if (encoded.hasRemaining()) {
            return true;
        }
        try {
            // One slot is kept free, so that a surrogate pair at the end of the block can be completed. Half of a pair
            // cannot be encoded.
            int length = text.read(block, 0, block.length - 1);
            if (length > 0 && Character.isHighSurrogate(block[length - 1])) {
                block[length++] = (char) text.read();
            }
            encoded = StandardCharsets.UTF_8.encode(CharBuffer.wrap(block, 0, Math.max(0, length)));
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
