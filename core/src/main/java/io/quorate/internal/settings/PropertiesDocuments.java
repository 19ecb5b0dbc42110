// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.settings;

import io.quorate.internal.file.DataFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Splits a properties file into documents at the lines {@code #---} and {@code !---}, and parses each of them. As in Spring Boot's
 * {@code OriginTrackedPropertiesLoader}, such a line separates nothing if it directly follows a comment with the same marker, or if another
 * comment comes before the next setting.
 */
final class PropertiesDocuments {
    private static final Pattern SEPARATOR = Pattern.compile("[#!]---\\s*");
    private static final Pattern CODE_OR_MARKUP = Pattern.compile("[(){};,]|^<");

    private PropertiesDocuments() {}

    static List<Map<String, String>> read(String text) {
        List<StringBuilder> documents = new ArrayList<>(List.of(new StringBuilder()));
        boolean isAfterSeparator = false;
        boolean continuesValue = false;
        String markerBefore = "";
        for (String line : text.lines().toList()) {
            String content = line.stripLeading();
            if (!continuesValue && (content.startsWith("#") || content.startsWith("!"))) {
                String marker = content.substring(0, 1);
                isAfterSeparator = SEPARATOR.matcher(line).matches() && !marker.equals(markerBefore);
                markerBefore = isAfterSeparator ? markerBefore : marker;
                continue;
            }
            if (isAfterSeparator && !content.isEmpty()) {
                documents.add(new StringBuilder());
                isAfterSeparator = false;
            }
            documents.getLast().append(line).append('\n');
            continuesValue = endsWithUnescapedBackslash(line);
            markerBefore = "";
        }
        return documents.stream().map(document -> entries(document.toString())).toList();
    }

    private static boolean endsWithUnescapedBackslash(String line) {
        int start = line.length();
        while (start > 0 && line.charAt(start - 1) == '\\') {
            start--;
        }
        return (line.length() - start) % 2 == 1;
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
