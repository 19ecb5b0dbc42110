// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import io.quorate.cluster.Gap;
import io.quorate.internal.text.Reasons;
import java.util.Optional;

/** The diagnosis of a failed connection, carried in the cause of a {@link Gap}, since that record cannot get new components. */
public record DiagnosedGap(String summary, String remedy) {
    private static final String SUMMARY = " Diagnosis: ";
    private static final String REMEDY = " Remedy: ";

    public Gap addTo(Gap gap) {
        return new Gap(
                gap.subject(), gap.kind(), Reasons.from(addTo(without(gap).cause()), gap.cause()));
    }

    public String addTo(String message) {
        return message + SUMMARY + summary + REMEDY + remedy;
    }

    /** The gap as Kafka reported it. */
    public static Gap without(Gap gap) {
        return in(gap).isEmpty()
                ? gap
                : new Gap(
                        gap.subject(),
                        gap.kind(),
                        Reasons.from(gap.cause().substring(0, gap.cause().indexOf(SUMMARY)), gap.cause()));
    }

    public static Optional<DiagnosedGap> in(Gap gap) {
        return in(gap.cause());
    }

    public static Optional<DiagnosedGap> in(String cause) {
        int summary = cause.indexOf(SUMMARY);
        int remedy = cause.lastIndexOf(REMEDY);
        return summary < 0 || remedy < summary + SUMMARY.length()
                ? Optional.empty()
                : Optional.of(new DiagnosedGap(
                        cause.substring(summary + SUMMARY.length(), remedy),
                        cause.substring(remedy + REMEDY.length())));
    }
}
