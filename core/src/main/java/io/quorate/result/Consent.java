// SPDX-License-Identifier: Apache-2.0
package io.quorate.result;

import io.quorate.problem.Subject;
import io.quorate.topic.Risk;
import java.util.Arrays;
import java.util.List;

/**
 * Your acceptance of one risk for one subject, such as the loss of records of a topic. {@link Plan#requiredConsents()} lists those that a
 * plan lacks. A consent that no change needs has no effect.
 *
 * <p>To keep an approver's answer, store the {@link #text()} of each consent, and read it with {@link #parse}. Two consents are equal if they
 * have the same text, whichever class implements them, and the hash code of a consent is that of its text.
 */
public interface Consent {
    /** {@return what the risky change affects} */
    Subject subject();

    /** {@return the accepted risk} */
    Risk risk();

    /** {@return this consent as {@code SUBJECT=RISK}, such as {@code topic orders=DATA_LOSS}} */
    default String text() {
        return subject().text() + "=" + risk().name();
    }

    /**
     * {@return a consent}
     *
     * @param subject what the risky change affects
     * @param risk the accepted risk
     * @throws IllegalArgumentException unless the risk {@linkplain Risk#canBeConsentedTo() can be consented to}, and the subject can have it
     */
    static Consent of(Subject subject, Risk risk) {
        return new GeneralConsent(subject, risk);
    }

    /**
     * Reads the {@link #text()} of a consent. The risk may be in lower case, and a topic may be given by its name alone, as in
     * {@code orders=ordering}.
     *
     * @param text {@code SUBJECT=RISK}
     * @return the consent
     * @throws IllegalArgumentException if the text has another form, or names a risk that cannot be consented to
     */
    static Consent parse(String text) {
        List<Risk> risks =
                Arrays.stream(Risk.values()).filter(Risk::canBeConsentedTo).toList();
        int separator = text.lastIndexOf('=');
        return risks.stream()
                .filter(risk -> separator > 0
                        && risk.name()
                                .equalsIgnoreCase(text.substring(separator + 1).strip()))
                .findFirst()
                .map(risk -> of(Subject.parse(text.substring(0, separator)), risk))
                .orElseThrow(() -> new IllegalArgumentException(
                        "'" + text + "' is not SUBJECT=RISK, where RISK is one of " + risks));
    }
}
