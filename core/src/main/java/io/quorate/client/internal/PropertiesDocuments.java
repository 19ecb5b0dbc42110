// SPDX-License-Identifier: Apache-2.0
package io.quorate.client.internal;

import io.quorate.internal.file.PropertiesEntry;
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

    /** Behind a byte order mark, Spring Boot binds even {@code #spring.kafka.…}, because it ignores such characters in a name. */
    private static final Pattern SPRING_KEY = Pattern.compile("[^\\w\\s]++spring\\.");

    private PropertiesDocuments() {}

    /** Returns the settings of each document, without comments and blank lines. */
    static List<List<PropertiesEntry>> split(String text) {
        List<List<PropertiesEntry>> documents = new ArrayList<>(List.of(new ArrayList<>()));
        boolean isAfterSeparator = false;
        String markerBefore = "";
        for (PropertiesEntry entry : PropertiesEntry.split(text)) {
            String content = entry.text().stripLeading();
            if (content.startsWith("#") || content.startsWith("!")) {
                String marker = content.substring(0, 1);
                isAfterSeparator = SEPARATOR.matcher(entry.text()).matches() && !marker.equals(markerBefore);
                markerBefore = isAfterSeparator ? markerBefore : marker;
                continue;
            }
            if (entry.isSetting() || SPRING_KEY.matcher(content).lookingAt()) {
                if (isAfterSeparator) {
                    documents.add(new ArrayList<>());
                    isAfterSeparator = false;
                }
                documents.getLast().add(entry);
            }
            markerBefore = "";
        }
        return documents;
    }

    static Map<String, String> parse(List<PropertiesEntry> document) {
        Map<String, String> entries = PropertiesEntry.parse(document);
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
