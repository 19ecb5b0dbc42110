// SPDX-License-Identifier: Apache-2.0
package io.quorate.policy;

import io.quorate.access.AccessConsent;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The risks that you accept when you apply a {@link ClusterPolicy}, which declares topics, ACLs, quotas and users. Each consent accepts one
 * {@link Risk} for one topic, principal or quota entity.
 *
 * @param topics the consents for topic changes
 * @param access the consents for ACL and quota changes
 */
public record PolicyConsents(Set<TopicConsent> topics, Set<AccessConsent> access) {
    /** Copies the sets. */
    public PolicyConsents {
        topics = Set.copyOf(topics);
        access = Set.copyOf(access);
    }

    /** {@return an instance that accepts no risks} */
    public static PolicyConsents none() {
        return new PolicyConsents(Set.of(), Set.of());
    }

    /**
     * Parses consents from their text form.
     *
     * @param texts entries of the form {@code SUBJECT=RISK}. The subject names what the change affects. Write the subject as it appears in
     *     the {@link PolicyReport}, for example {@code orders=ORDERING} or {@code User:shop=UNKNOWN_OWNER}
     * @return the consents
     * @throws IllegalArgumentException if an entry is malformed, or names a risk that cannot be consented to
     */
    public static PolicyConsents parse(Collection<String> texts) {
        Set<TopicConsent> topics = new HashSet<>();
        Set<AccessConsent> access = new HashSet<>();
        for (String text : texts) {
            int at = text.lastIndexOf('=');
            String subject = text.substring(0, Math.max(0, at));
            Risk risk = risk(text, text.substring(at + 1));
            // No topic can have a colon or a space in its name; principals have the one, other subjects the other.
            if (subject.contains(":") || subject.contains(" ")) {
                access.add(new AccessConsent(subject, risk));
            } else {
                topics.add(new TopicConsent(subject, risk));
            }
        }
        return new PolicyConsents(topics, access);
    }

    private static Risk risk(String text, String name) {
        List<Risk> risks =
                Arrays.stream(Risk.values()).filter(Risk::canBeConsentedTo).toList();
        return risks.stream()
                .filter(risk -> text.indexOf('=') > 0 && risk.name().equals(name.toUpperCase(Locale.ROOT)))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "'" + text + "' is not SUBJECT=RISK, where RISK is one of " + risks));
    }
}
