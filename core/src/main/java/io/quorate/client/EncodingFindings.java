// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import io.quorate.internal.file.PropertiesEntry;
import io.quorate.internal.settings.ApplicationSettings;
import io.quorate.internal.settings.SavedProperties;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the settings of properties files that their program does not get as they were typed, for {@link ClientConfigFile}. A finding has
 * the line, and not the text, which may be a secret. Other characters are only a warning, because a password that was set from such a file
 * works.
 */
final class EncodingFindings {
    private EncodingFindings() {}

    static List<AuditFinding> of(ApplicationSettings settings, FileClients clients) {
        List<AuditFinding> findings = new ArrayList<>();
        for (SavedProperties saved : settings.savedProperties()) {
            for (PropertiesEntry entry : saved.entries()) {
                String place = "line " + entry.line() + " of " + saved.file();
                if (entry.isBehindByteOrderMark()) {
                    // Spring Boot ignores the mark when it binds the key.
                    findings.add(finding(
                            clients instanceof SpringClients && entry.isSetting() ? Severity.WARNING : Severity.ERROR,
                            place,
                            "a byte order mark becomes part of the key, so the line is not read as it was typed",
                            PropertiesEntry.SAVE_WITHOUT_MARK));
                } else if (clients instanceof QuarkusClients) {
                    if (entry.inUtf8().text().contains("\uFFFD")) {
                        findings.add(finding(
                                Severity.WARNING,
                                place,
                                "Quarkus reads the file as UTF-8, and loses characters of this setting",
                                PropertiesEntry.SAVE_WITHOUT_MARK));
                    }
                } else if (entry.wasSavedInAnotherEncoding()) {
                    findings.add(finding(
                            Severity.WARNING,
                            place,
                            "the file is read as ISO-8859-1, so this setting gets other characters than were typed",
                            PropertiesEntry.WRITE_ESCAPES));
                }
            }
        }
        return findings;
    }

    /** Returns a sentence for the refusal of a file, which may have lost the very key that shows its client; empty if there is no mark. */
    static String describeByteOrderMark(ApplicationSettings settings) {
        boolean isMarked = settings.savedProperties().stream()
                .flatMap(saved -> saved.entries().stream())
                .anyMatch(PropertiesEntry::isBehindByteOrderMark);
        return isMarked ? ". A byte order mark is part of its first key. " + PropertiesEntry.SAVE_WITHOUT_MARK : "";
    }

    private static AuditFinding finding(Severity severity, String place, String reason, String remedy) {
        return new AuditFinding("F04", severity, "", place, reason, remedy);
    }
}
