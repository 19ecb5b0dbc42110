// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.internal.yaml.YamlLimits;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Reads the files that users supply, within the limits of {@code docs/input-limits.md}. No encoding is guessed, because the program that owns a
 * file does not guess either. YAML is decoded by {@code YamlLoader}, JSON by {@code JsonInput}, properties by {@link PropertiesEntry}, and
 * any other text here.
 */
public final class TextFile {
    /** The clause for a file whose bytes could not be decoded. */
    public static final String NOT_UTF_8 = "it is not valid UTF-8. Save the file as UTF-8";

    private static final int MAX_BYTES = 32 << 20;
    private static final int MAX_CHARACTERS = YamlLimits.CONFIGURATION.characters();
    private static final int MAX_LINES = 400_000;

    private TextFile() {}

    /** Returns the text of a settings file or a manifest, or throws an {@code IllegalArgumentException} that names the limit it exceeds. */
    public static String requireWithinLimits(String text) {
        if (text.length() > MAX_CHARACTERS) {
            throw new IllegalArgumentException("it has more than " + MAX_CHARACTERS + " characters");
        }
        if (text.lines().count() > MAX_LINES) {
            throw new IllegalArgumentException("it has more than " + MAX_LINES + " lines");
        }
        return text;
    }

    /** Reads a whole file. The limit is enforced while reading, because a pipe or a device has no size that could be checked first. */
    public static byte[] readBytes(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES);
            if (in.read() >= 0) {
                throw new CharConversionException("the file has more than " + MAX_BYTES + " bytes");
            }
            return bytes;
        }
    }

    /** Decodes UTF-8, and drops a byte order mark. */
    public static String decode(byte[] bytes) throws CharacterCodingException {
        return withoutByteOrderMark(
                UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
    }

    public static String withoutByteOrderMark(String text) {
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    /** Returns the clause that tells a user why a file could not be read. */
    public static String describeReadFailure(IOException problem) {
        return switch (problem) {
            case NoSuchFileException _ -> "there is no such file";
            case AccessDeniedException _ -> "permission denied";
            case CharacterCodingException _ -> NOT_UTF_8;
            case CharConversionException _ -> String.valueOf(problem.getMessage());
            default -> problem.toString();
        };
    }
}
