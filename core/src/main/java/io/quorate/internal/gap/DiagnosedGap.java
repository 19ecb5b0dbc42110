// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.gap;

import io.quorate.cluster.Gap;
import io.quorate.internal.text.Reasons;
import java.util.Optional;

/**
 * The diagnosis of a failed connection, in the form in which it is appended to the cause of a {@link Gap} or to an exception's message:
 * {@code CAUSE Diagnosis: SUMMARY Remedy: REMEDY}. It travels as text because {@code Gap} has no component for it.
 *
 * <p>Calls and observations append it when they cannot connect. Health findings parse it again, to show the summary and the remedy
 * separately.
 */
public record DiagnosedGap(String summary, String remedy) {
    private static final String SUMMARY_LABEL = " Diagnosis: ";
    private static final String REMEDY_LABEL = " Remedy: ";

    /** Returns a copy of the gap whose cause ends with this diagnosis, in place of any earlier one. */
    public Gap addTo(Gap gap) {
        return new Gap(
                gap.subject(),
                gap.category(),
                Reasons.from(addTo(withoutDiagnosis(gap).cause()), gap.cause()));
    }

    public String addTo(String message) {
        return message + SUMMARY_LABEL + summary + REMEDY_LABEL + remedy;
    }

    /** Returns the gap as Kafka reported it, without a diagnosis. */
    public static Gap withoutDiagnosis(Gap gap) {
        return diagnosisIn(gap).isEmpty()
                ? gap
                : new Gap(
                        gap.subject(),
                        gap.category(),
                        Reasons.from(gap.cause().substring(0, gap.cause().indexOf(SUMMARY_LABEL)), gap.cause()));
    }

    public static Optional<DiagnosedGap> diagnosisIn(Gap gap) {
        return diagnosisIn(gap.cause());
    }

    /** Parses the diagnosis at the end of a cause or message; empty if there is none. */
    public static Optional<DiagnosedGap> diagnosisIn(String cause) {
        int summaryStart = cause.indexOf(SUMMARY_LABEL);
        int remedyStart = cause.lastIndexOf(REMEDY_LABEL);
        return summaryStart < 0 || remedyStart < summaryStart + SUMMARY_LABEL.length()
                ? Optional.empty()
                : Optional.of(new DiagnosedGap(
                        cause.substring(summaryStart + SUMMARY_LABEL.length(), remedyStart),
                        cause.substring(remedyStart + REMEDY_LABEL.length())));
    }
}
