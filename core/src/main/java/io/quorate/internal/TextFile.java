// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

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

/** The text of a file in the encodings in which people save one: UTF-8, and UTF-16 as Windows writes it, with or without a mark. */
public final class TextFile {
    private static final char MARK = '\uFEFF';

    /** No text that is read whole is larger: see {@code docs/limits.md}. */
    private static final int MOST_BYTES = 32 << 20;

    private static final int MOST_CHARACTERS = YamlLimits.CONFIGURATION.characters();
    private static final int MOST_LINES = 400_000;
    private static final Pattern LINE_END = Pattern.compile("\\R");

    private TextFile() {}

    /** What is wrong with the size of a file of settings or a manifest, if anything. */
    public static Optional<String> tooLarge(String text) {
        if (text.length() > MOST_CHARACTERS) {
            return Optional.of("it has more than " + MOST_CHARACTERS + " characters");
        }
        return LINE_END.matcher(text)
                .results()
                .skip(MOST_LINES)
                .findAny()
                .map(any -> "it has more than " + MOST_LINES + " lines");
    }

    /** The size is not asked for, because a pipe or a device has none. */
    private static byte[] bytes(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MOST_BYTES);
            if (in.read() >= 0) {
                throw new CharConversionException("the file has more than " + MOST_BYTES + " bytes");
            }
            return bytes;
        }
    }

    /**
     * Reads a file.
     *
     * @throws CharConversionException if it is in another encoding or larger than 32 MiB; its message says where, and what to do
     */
    public static String read(Path file) throws IOException {
        return text(bytes(file));
    }

    /** Reads a file for {@link java.util.Properties}: what is not in UTF-8 is in ISO-8859-1. */
    public static String readProperties(Path file) throws IOException {
        byte[] bytes = bytes(file);
        try {
            return text(bytes);
        } catch (CharConversionException e) {
            return new String(bytes, StandardCharsets.ISO_8859_1);
        }
    }

    /** Reads a file of another program: what is not in UTF-8 or UTF-16 becomes U+FFFD, so that the rest can be looked at. */
    public static String readAllOfIt(Path file) throws IOException {
        byte[] bytes = bytes(file);
        try {
            return text(bytes);
        } catch (CharConversionException e) {
            return new String(bytes, charset(bytes));
        }
    }

    /** Opens a file of any size, whose text comes in UTF-8 without a mark, however it was saved. */
    public static InputStream open(Path file) throws IOException {
        InputStream in = new BufferedInputStream(Files.newInputStream(file), 1 << 16);
        try {
            in.mark(4);
            byte[] start = in.readNBytes(4);
            in.reset();
            if (isUtf16(start)) {
                in.skipNBytes(new String(start, charset(start)).charAt(0) == MARK ? 2 : 0);
                return new Utf8Stream(new InputStreamReader(in, charset(start).newDecoder()));
            }
            in.skipNBytes(utf8Mark(start));
            return in;
        } catch (IOException e) {
            in.close();
            throw e;
        }
    }

    /** Whether Java's own reader of properties, which knows no marks and no UTF-16, would read something else. */
    public static boolean isMarked(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] start = in.readNBytes(4);
            return isUtf16(start) || utf8Mark(start) > 0;
        }
    }

    /** Why a file was not read, in words. */
    public static String why(IOException problem) {
        if (problem instanceof NoSuchFileException) {
            return "there is no such file";
        }
        if (problem instanceof AccessDeniedException) {
            return "permission denied";
        }
        return problem instanceof CharConversionException ? String.valueOf(problem.getMessage()) : problem.toString();
    }

    private static String text(byte[] bytes) throws CharConversionException {
        Charset charset = charset(bytes);
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharsetDecoder decoder = charset.newDecoder();
        CharBuffer block = CharBuffer.allocate(8_192);
        CoderResult result;
        do {
            result = decoder.decode(in, block.clear(), true);
        } while (result.isOverflow());
        if (result.isError()) {
            throw new CharConversionException("line " + line(bytes, in.position()) + " is not valid " + charset
                    + "; the file may be in Windows-1252 or ISO-8859-1. Save the file as UTF-8");
        }
        int mark = utf8Mark(bytes);
        String text = new String(bytes, mark, bytes.length - mark, charset);
        return mark == 0 && !text.isEmpty() && text.charAt(0) == MARK ? text.substring(1) : text;
    }

    private static int line(byte[] bytes, int end) {
        int line = 1;
        for (int i = 0; i < end; i++) {
            line += bytes[i] == '\n' ? 1 : 0;
        }
        return line;
    }

    private static Charset charset(byte[] start) {
        if (!isUtf16(start)) {
            return StandardCharsets.UTF_8;
        }
        return start[0] == (byte) 0xFE || start[0] == 0 ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE;
    }

    /** Without a mark it is told by the zeros beside the first letter, which no text in UTF-8 has. */
    private static boolean isUtf16(byte[] start) {
        if (start.length < 2) {
            return false;
        }
        int first = (start[0] & 0xFF) << 8 | (start[1] & 0xFF);
        return first == 0xFEFF || first == 0xFFFE || (first != 0 && (start[0] == 0 || start[1] == 0));
    }

    private static int utf8Mark(byte[] start) {
        boolean isMarked =
                start.length >= 3 && start[0] == (byte) 0xEF && start[1] == (byte) 0xBB && start[2] == (byte) 0xBF;
        return isMarked ? 3 : 0;
    }
}
