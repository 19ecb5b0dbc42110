// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.planning;

import io.quorate.error.ConsentRequiredException;
import io.quorate.internal.text.Reasons;
import java.util.List;
import java.util.stream.Stream;

/**
 * Chooses which of the reasons for a refusal may become the cause of its exception. A reason is a text to which {@link Reasons} may have
 * attached an exception type. Results and exceptions that list several reasons call this class when they build their message.
 *
 * <p>A missing consent is the cause only if nothing else is in the way. Otherwise a caller would see a {@link ConsentRequiredException},
 * give the consent, and be refused again.
 */
public final class RefusalCause {
    private RefusalCause() {}

    /** Returns the reasons other than missing consents, or all reasons if each is a missing consent. */
    public static Stream<String> decisiveReasons(List<String> reasons) {
        List<String> otherThanConsent = reasons.stream()
                .filter(reason -> !(Reasons.cause(reason) instanceof ConsentRequiredException))
                .toList();
        return (otherThanConsent.isEmpty() ? reasons : otherThanConsent).stream();
    }

    /**
     * Like {@link #decisiveReasons}, but first drops the reasons that have no exception type. A step that merely waits for a step which lacks
     * consent has such a reason, and must not hide the missing consent.
     */
    public static Stream<String> decisiveTypedReasons(Stream<String> reasons) {
        return decisiveReasons(
                reasons.filter(reason -> Reasons.cause(reason) != null).toList());
    }
}
