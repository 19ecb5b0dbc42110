// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import static io.quorate.internal.file.Misreading.AS_ISO_8859_1;
import static io.quorate.internal.file.Misreading.AS_UTF_8;
import static io.quorate.internal.file.Misreading.BYTE_ORDER_MARK;

import io.quorate.client.internal.ApplicationSettings;
import io.quorate.client.internal.SavedProperties;
import io.quorate.internal.file.Misreading;
import io.quorate.internal.file.PropertiesEntry;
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
        boolean isOfQuarkus = clients instanceof QuarkusClients;
        List<AuditFinding> findings = new ArrayList<>();
        for (SavedProperties saved : settings.savedProperties()) {
            for (PropertiesEntry entry : saved.entries()) {
                if (entry.isBehindByteOrderMark()) {
                    // Spring Boot ignores the mark when it binds the key.
                    boolean isBound = clients instanceof SpringClients && entry.isSetting();
                    findings.add(finding(isBound ? Severity.WARNING : Severity.ERROR, saved, entry, BYTE_ORDER_MARK));
                } else if (isOfQuarkus ? entry.inUtf8().text().contains("\uFFFD") : entry.wasSavedInAnotherEncoding()) {
                    findings.add(finding(Severity.WARNING, saved, entry, isOfQuarkus ? AS_UTF_8 : AS_ISO_8859_1));
                }
            }
        }
        return findings;
    }

    /** Returns a clause for the refusal of a file, which may have lost the very key that shows its client; empty if there is no mark. */
    static String describeByteOrderMark(ApplicationSettings settings) {
        return settings.savedProperties().stream()
                .flatMap(saved -> saved.entries().stream())
                .filter(PropertiesEntry::isBehindByteOrderMark)
                .findFirst()
                .map(entry -> "; " + BYTE_ORDER_MARK.describe(entry.line()))
                .orElse("");
    }

    private static AuditFinding finding(
            Severity severity, SavedProperties saved, PropertiesEntry entry, Misreading how) {
        String place = "line " + entry.line() + " of " + saved.file();
        return new AuditFinding("F04", severity, "", place, how.reason(), how.remedy());
    }
}
