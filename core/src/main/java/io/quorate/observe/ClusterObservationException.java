// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import io.quorate.cluster.Gap;
import io.quorate.error.KafkaOperationException;
import java.util.List;
import java.util.Optional;

/** Thrown if a cluster cannot be observed because no broker responded. */
public final class ClusterObservationException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    private final transient Gap gap;

    /**
     * For Quorate's own use.
     *
     * @param gap the data that could not be read
     * @param cause the error of the first call
     */
    public ClusterObservationException(Gap gap, Throwable cause) {
        super(
                "Could not read the cluster: " + gap.describe()
                        + (gap.diagnosis().isPresent()
                                ? ""
                                : ". Check bootstrap.servers, the security settings and that a broker is running."),
                List.of(gap),
                cause);
        this.gap = gap;
    }

    private ClusterObservationException(ClusterObservationException failure, ConnectionDiagnosis diagnosis) {
        Gap diagnosed =
                failure.gap.withDiagnosis(Optional.of(new Gap.Diagnosis(diagnosis.summary(), diagnosis.remedy())));
        super(
                "Could not read the cluster: "
                        + failure.gap.withDiagnosis(Optional.empty()).describe() + ".\n" + diagnosis.describe(),
                List.of(diagnosed),
                failure.getCause());
        this.gap = diagnosed;
    }

    /**
     * {@return a copy of this exception with the diagnosis added to its message and to {@link #gap()}} If the diagnosis found no problem,
     * this exception itself is returned.
     * @param diagnosis a diagnosis of the settings of the client that failed
     */
    public ClusterObservationException withDiagnosis(ConnectionDiagnosis diagnosis) {
        return diagnosis.isSuccess() ? this : new ClusterObservationException(this, diagnosis);
    }

    /** {@return the data that could not be read, and the cause} */
    public Gap gap() {
        return gap;
    }
}
