// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.settings;

import io.quorate.internal.file.DataFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Splits a properties file into documents at the lines {@code #---} and {@code !---}, and parses each of them. */
final class PropertiesDocuments {
    private static final Pattern CODE_OR_MARKUP = Pattern.compile("[(){};,]|^<");

    private PropertiesDocuments() {}

    static List<Map<String, String>> read(String text) {
        List<Map<String, String>> documents = new ArrayList<>();
        StringBuilder document = new StringBuilder();
        String before = "";
        for (String line : text.split("\\R", -1)) {
            boolean looksLikeSeparator = line.matches("[#!]---\\s*");
            // The line is no separator after a comment with the same marker, where it is one more comment, or after a
            // backslash, where it continues a value.
            if (looksLikeSeparator && !before.startsWith(line.substring(0, 1)) && !before.endsWith("\\")) {
                documents.add(entries(document.toString()));
                document.setLength(0);
            } else {
                document.append(line).append('\n');
            }
            before = line;
        }
        documents.add(entries(document.toString()));
        return documents;
    }

    private static Map<String, String> entries(String text) {
        Map<String, String> entries = DataFile.parse(text);
        for (String name : entries.keySet()) {
            if (CODE_OR_MARKUP.matcher(name).find()) {
                throw new IllegalArgumentException(
                        "it contains code, markup or other text instead of settings. Write its settings as a .properties"
                                + " file, or audit the map that the client gets");
            }
        }
        return entries;
    }
}
