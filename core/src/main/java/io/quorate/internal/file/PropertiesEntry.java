// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A logical line of a properties file: a setting with its continuation lines, a comment, or a blank line. The lint, the audit and the
 * editor of ConfigMaps use it, because {@link java.util.Properties} keeps neither lines nor comments.
 *
 * @param line the number of its first line
 * @param text as it is written, with {@code \n} between its lines
 */
public record PropertiesEntry(int line, String text) {
    /** The mark of UTF-8, decoded as UTF-8 or as ISO-8859-1. */
    private static final String MARK = "(?:\uFEFF|\u00EF\u00BB\u00BF)";

    private static final Pattern BEHIND_MARK = Pattern.compile(MARK);
    private static final Pattern COMMENT = Pattern.compile("[ \t\f]*+[#!]");

    /** Behind a mark, Java takes a comment for a setting. That is harmless, unless it continues in the next line or has an escape. */
    private static final Pattern NO_SETTING =
            Pattern.compile("(?s)[ \t\f]*+(?:[#!].*)?|" + MARK + "[ \t\f]*+(?:[#!](?!.*(?:\n|\\\\u)).*)?");

    /** What ISO-8859-1 makes of UTF-8, and of the characters that Windows-1252 adds. */
    private static final Pattern OF_ANOTHER_ENCODING = Pattern.compile("[\\xC2-\\xF4][\\x80-\\xBF]|[\\x80-\\x9F]");

    /** Decodes a file as Kafka and Spring Boot do. */
    public static String decode(byte[] file) {
        return new String(file, ISO_8859_1);
    }

    /** Returns the text that Kafka finds when Kubernetes mounts this value of a ConfigMap as a file, which it writes in UTF-8. */
    public static String asMounted(String value) {
        return decode(value.getBytes(UTF_8));
    }

    /** Splits a text where {@code Properties.load} ends its logical lines. */
    public static List<PropertiesEntry> split(String text) {
        List<PropertiesEntry> entries = new ArrayList<>();
        Iterator<String> lines = text.lines().iterator();
        for (int number = 1; lines.hasNext(); number++) {
            int first = number;
            String line = lines.next();
            boolean isComment = COMMENT.matcher(line).lookingAt();
            StringBuilder entry = new StringBuilder(line);
            for (; !isComment && line.replace("\\\\", "").endsWith("\\") && lines.hasNext(); number++) {
                line = lines.next();
                entry.append('\n').append(line);
            }
            entries.add(new PropertiesEntry(first, entry.toString()));
        }
        return entries;
    }

    /**
     * Returns the settings of these entries, by key.
     *
     * @throws IllegalArgumentException if Java cannot load them, or would find none of their keys
     */
    public static Map<String, String> parse(List<PropertiesEntry> entries) {
        String text = entries.stream().map(PropertiesEntry::text).collect(Collectors.joining("\n", "", "\n"));
        if (text.indexOf(0) >= 0) {
            throw new IllegalArgumentException(
                    "it has the zero bytes of UTF-16, in which Java finds no setting. " + Misreading.SAVE);
        }
        try {
            return DataFile.parse(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "\\u is not followed by four hexadecimal digits. Write a backslash as \\\\", e);
        }
    }

    /**
     * Reads a file as Kafka's tools read {@code --command-config}.
     *
     * @throws IllegalArgumentException if they would lose a setting, which may be the one that turns on encryption
     */
    public static Map<String, String> readCommandConfig(Path file) throws IOException {
        String text = TextFile.requireWithinLimits(decode(TextFile.readBytes(file)));
        List<PropertiesEntry> settings =
                split(text).stream().filter(PropertiesEntry::isSetting).toList();
        for (PropertiesEntry setting : settings) {
            if (setting.isBehindByteOrderMark()) {
                throw new IllegalArgumentException(Misreading.BYTE_ORDER_MARK.describe(setting.line()));
            }
        }
        return parse(settings);
    }

    public boolean isSetting() {
        return !NO_SETTING.matcher(text).matches();
    }

    public boolean isBehindByteOrderMark() {
        return BEHIND_MARK.matcher(text).lookingAt();
    }

    /** Returns whether this entry of a {@linkplain #decode decoded} file has other characters than its author typed. */
    public boolean wasSavedInAnotherEncoding() {
        return OF_ANOTHER_ENCODING.matcher(text).find();
    }

    /** Returns this entry of a {@linkplain #decode decoded} file as Quarkus reads it: in UTF-8, with U+FFFD for invalid bytes. */
    public PropertiesEntry inUtf8() {
        return new PropertiesEntry(line, new String(text.getBytes(ISO_8859_1), UTF_8));
    }

    /** Leaves out the text, which may have a secret. */
    @Override
    public String toString() {
        return "line " + line;
    }
}
