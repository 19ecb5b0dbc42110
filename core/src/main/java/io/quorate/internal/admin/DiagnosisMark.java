// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.cluster.Gap;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;

/**
 * Marks an error whose message has the diagnosis of a failed connection, so that {@link AdminErrors#gap} can give the diagnosis to the gap.
 * It is a suppressed exception, because such an error must keep Kafka's type and cause.
 */
public final class DiagnosisMark extends Exception {
    private static final long serialVersionUID = 1L;

    private final String summary;
    private final String remedy;

    private DiagnosisMark(Gap.Diagnosis diagnosis) {
        super("The message includes a diagnosis of the connection.", null, false, false);
        this.summary = diagnosis.summary();
        this.remedy = diagnosis.remedy();
    }

    /** Marks a new error, and returns it. */
    public static KafkaException addTo(KafkaException error, Gap.Diagnosis diagnosis) {
        error.addSuppressed(new DiagnosisMark(diagnosis));
        return error;
    }

    /** The diagnosis with which the error or one of its causes is marked. */
    public static Optional<Gap.Diagnosis> find(Throwable error) {
        return AdminErrors.causeChain(error)
                .flatMap(link -> Stream.of(link.getSuppressed()))
                .flatMap(suppressed -> suppressed instanceof DiagnosisMark mark
                        ? Stream.of(new Gap.Diagnosis(mark.summary, mark.remedy))
                        : Stream.empty())
                .findFirst();
    }
}
