// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import io.quorate.cluster.Gap;
import io.quorate.error.KafkaOperationException;
import io.quorate.internal.gap.DiagnosedGap;

/** Thrown if a cluster cannot be observed because no broker responded. */
public final class ClusterObservationException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    private final transient Gap gap;

    ClusterObservationException(Gap gap, Throwable cause) {
        super(
                "Could not read the cluster: " + gap.describe()
                        + (DiagnosedGap.diagnosisIn(gap).isPresent()
                                ? ""
                                : ". Check bootstrap.servers, the security settings and that a broker is running."),
                cause);
        this.gap = gap;
    }

    private ClusterObservationException(ClusterObservationException failure, ConnectionDiagnosis diagnosis) {
        super(
                "Could not read the cluster: "
                        + DiagnosedGap.withoutDiagnosis(failure.gap).describe() + ".\n" + diagnosis.describe(),
                failure.getCause());
        this.gap = new DiagnosedGap(diagnosis.summary(), diagnosis.remedy()).addTo(failure.gap);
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
