// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.file;

import io.quorate.internal.yaml.YamlLimits;
import java.io.BufferedInputStream;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads the files that users supply, such as policies, settings, backups and CSV, in the encodings in which editors and shells save them:
 * UTF-8, and UTF-16 as Windows writes it, each with or without a byte order mark. {@code Files.readString} detects neither UTF-16 nor
 * a mark. The methods differ in how they treat bytes that are not valid in the detected encoding.
 */
public final class TextFile {
    private static final char BYTE_ORDER_MARK = '\uFEFF';

    /** The limit for a file that is read whole: see {@code docs/input-limits.md}. */
    private static final int MAX_BYTES = 32 << 20;

    private static final int MAX_CHARACTERS = YamlLimits.CONFIGURATION.characters();
    private static final int MAX_LINES = 400_000;
    private static final Pattern LINE_END = Pattern.compile("\\R");

    private TextFile() {}

    /** Returns which limit on characters or lines the text of a settings file or a manifest exceeds; empty if none. */
    public static Optional<String> sizeProblem(String text) {
        if (text.length() > MAX_CHARACTERS) {
            return Optional.of("it has more than " + MAX_CHARACTERS + " characters");
        }
        return LINE_END.matcher(text)
                .results()
                .skip(MAX_LINES)
                .findAny()
                .map(_ -> "it has more than " + MAX_LINES + " lines");
    }

    /** Reads a whole file. The limit is enforced while reading, because a pipe or a device has no size that could be checked first. */
    private static byte[] readBytes(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES);
            if (in.read() >= 0) {
                throw new CharConversionException("the file has more than " + MAX_BYTES + " bytes");
            }
            return bytes;
        }
    }

    /**
     * Reads a file that must be valid UTF-8 or UTF-16.
     *
     * @throws CharConversionException if it is in another encoding or larger than 32 MiB; its message says where, and what to do
     */
    public static String read(Path file) throws IOException {
        return decodeStrictly(readBytes(file));
    }

    /** Reads a file for {@link java.util.Properties}. A file that is not valid UTF-8 or UTF-16 is decoded as ISO-8859-1, all of it. */
    public static String readProperties(Path file) throws IOException {
        byte[] bytes = readBytes(file);
        try {
            return decodeStrictly(bytes);
        } catch (CharConversionException _) {
            return new String(bytes, StandardCharsets.ISO_8859_1);
        }
    }

    /** Reads another program's file. Bytes that are not valid UTF-8 or UTF-16 become U+FFFD, so that the rest can still be checked. */
    public static String readReplacingInvalidBytes(Path file) throws IOException {
        byte[] bytes = readBytes(file);
        try {
            return decodeStrictly(bytes);
        } catch (CharConversionException _) {
            return new String(bytes, detectCharset(bytes));
        }
    }

    /** Opens a file of any size as UTF-8 without a byte order mark. UTF-16 is converted; any other bytes are passed on unchecked. */
    public static InputStream openAsUtf8(Path file) throws IOException {
        InputStream in = new BufferedInputStream(Files.newInputStream(file), 1 << 16);
        try {
            in.mark(4);
            byte[] start = in.readNBytes(4);
            in.reset();
            if (isUtf16(start)) {
                in.skipNBytes(new String(start, detectCharset(start)).charAt(0) == BYTE_ORDER_MARK ? 2 : 0);
                return new Utf8Stream(
                        new InputStreamReader(in, detectCharset(start).newDecoder()));
            }
            in.skipNBytes(utf8MarkLength(start));
            return in;
        } catch (IOException e) {
            in.close();
            throw e;
        }
    }

    /** Returns whether the file starts with a byte order mark or is in UTF-16. Java's own reader of properties would misread such a file. */
    public static boolean hasByteOrderMarkOrIsUtf16(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] start = in.readNBytes(4);
            return isUtf16(start) || utf8MarkLength(start) > 0;
        }
    }

    /** Returns the clause that tells a user why a file could not be read. */
    public static String describeReadFailure(IOException problem) {
        if (problem instanceof NoSuchFileException) {
            return "there is no such file";
        }
        if (problem instanceof AccessDeniedException) {
            return "permission denied";
        }
        return problem instanceof CharConversionException ? String.valueOf(problem.getMessage()) : problem.toString();
    }

    /** Decodes the bytes, and drops a byte order mark. Throws if they are not valid in the detected encoding. */
    private static String decodeStrictly(byte[] bytes) throws CharConversionException {
        Charset charset = detectCharset(bytes);
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharsetDecoder decoder = charset.newDecoder();
        // The first pass only validates, and discards its output: new String() would replace invalid bytes silently.
        CharBuffer block = CharBuffer.allocate(8_192);
        CoderResult result;
        do {
            result = decoder.decode(in, block.clear(), true);
        } while (result.isOverflow());
        if (result.isError()) {
            throw new CharConversionException("line " + lineNumberAt(bytes, in.position()) + " is not valid " + charset
                    + "; the file may be in Windows-1252 or ISO-8859-1. Save the file as UTF-8");
        }
        int markLength = utf8MarkLength(bytes);
        String text = new String(bytes, markLength, bytes.length - markLength, charset);
        // The mark of UTF-8 was skipped as bytes. That of UTF-16 was decoded, and is the first character.
        return markLength == 0 && !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? text.substring(1) : text;
    }

    private static int lineNumberAt(byte[] bytes, int offset) {
        int line = 1;
        for (int i = 0; i < offset; i++) {
            line += bytes[i] == '\n' ? 1 : 0;
        }
        return line;
    }

    private static Charset detectCharset(byte[] start) {
        if (!isUtf16(start)) {
            return StandardCharsets.UTF_8;
        }
        return start[0] == (byte) 0xFE || start[0] == 0 ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE;
    }

    /**
     * Detects UTF-16 by its byte order mark or, without one, by exactly one zero among the first two bytes. An ASCII character has such a
     * zero in UTF-16, and a text in UTF-8 has none.
     */
    private static boolean isUtf16(byte[] start) {
        if (start.length < 2) {
            return false;
        }
        int firstTwoBytes = (start[0] & 0xFF) << 8 | (start[1] & 0xFF);
        return firstTwoBytes == 0xFEFF
                || firstTwoBytes == 0xFFFE
                || (firstTwoBytes != 0 && (start[0] == 0 || start[1] == 0));
    }

    /** Returns the length of the UTF-8 byte order mark at the start: 3, or 0 if there is none. */
    private static int utf8MarkLength(byte[] start) {
        boolean isMarked =
                start.length >= 3 && start[0] == (byte) 0xEF && start[1] == (byte) 0xBB && start[2] == (byte) 0xBF;
        return isMarked ? 3 : 0;
    }
}
