// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.internal.yaml.YamlLimits;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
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

    /** A step that reads a file, or interprets its content. */
    public interface Reading<T> {
        T get() throws IOException;
    }

    /**
     * Runs a step, and puts the name of the file into its failure.
     *
     * @throws IllegalArgumentException if the content is refused, or needs a jar that is missing
     * @throws UncheckedIOException if the file cannot be read
     */
    public static <T> T withNameInErrors(Path file, Reading<T> step) {
        String prefix = "Could not read " + file + ": ";
        try {
            return step.get();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(prefix + NOT_UTF_8, e);
        } catch (IOException e) {
            throw new UncheckedIOException(prefix + describeReadFailure(e), e);
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw new IllegalArgumentException(prefix + e.getMessage(), e);
        }
    }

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

    /** Decodes UTF-8, and drops a byte order mark. It refuses zero bytes, which no text has, but UTF-16 without a mark does. */
    public static String decode(byte[] bytes) throws CharacterCodingException {
        String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        if (text.indexOf(0) >= 0) {
            throw new CharacterCodingException();
        }
        return withoutByteOrderMark(text);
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
