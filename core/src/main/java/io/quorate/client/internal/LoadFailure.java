// SPDX-License-Identifier: Apache-2.0
package io.quorate.client.internal;

import java.util.ArrayList;
import java.util.List;

/**
 * A reason for which Spring Boot refuses to load a file, whether or not the document that has it is active (see
 * {@code InvalidConfigDataPropertyException} and {@code InactiveConfigDataAccessException}). Other frameworks may accept the same file.
 *
 * @param name the setting at fault
 * @param reason what is wrong with it
 * @param fix what to do
 */
public record LoadFailure(String name, String reason, String fix) {
    private static final String OLD_CONDITION = "spring.profiles";

    /** Returns the failures of a file that is read for every profile. */
    static List<LoadFailure> ofCommonFile(String file, List<Document> documents) {
        List<LoadFailure> failures = new ArrayList<>();
        for (Document document : documents) {
            addFailuresOfAnyFile(file, document, failures);
            if (!document.profiles().isEmpty()
                    && document.list(Profiles.INCLUDE).isPresent()) {
                failures.add(selectsProfiles(Profiles.INCLUDE, "a document of " + file));
            }
        }
        return failures;
    }

    /** Returns the failures of a file such as {@code application-prod.yml}. */
    static List<LoadFailure> ofProfileFile(String file, List<Document> documents) {
        List<LoadFailure> failures = new ArrayList<>();
        for (Document document : documents) {
            addFailuresOfAnyFile(file, document, failures);
            Profiles.SELECTORS.stream()
                    .filter(name -> document.list(name).isPresent())
                    .forEach(name -> failures.add(selectsProfiles(name, file)));
        }
        return failures;
    }

    private static void addFailuresOfAnyFile(String file, Document document, List<LoadFailure> failures) {
        document.repeatedKey()
                .ifPresent(name -> failures.add(new LoadFailure(
                        name, "the key occurs twice in one mapping of " + file, "Merge the two entries into one")));
        if (document.list(OLD_CONDITION).isPresent()) {
            failures.add(new LoadFailure(
                    OLD_CONDITION,
                    "Spring Boot 3 and later refuse this key in " + file,
                    "Use spring.config.activate.on-profile, or remove the key if it is empty"));
        }
    }

    private static LoadFailure selectsProfiles(String name, String place) {
        return new LoadFailure(
                name,
                "it is set in " + place + ", which itself depends on a profile",
                "Select profiles outside the files and documents of a profile, for example with spring.profiles.group");
    }
}
