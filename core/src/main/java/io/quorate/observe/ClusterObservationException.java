// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import io.quorate.cluster.Gap;
import io.quorate.error.KafkaOperationException;

/** No broker of the cluster answered, so nothing is known about it. */
public final class ClusterObservationException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    private final transient Gap gap;

    ClusterObservationException(Gap gap, Throwable cause) {
        super(
                "Could not read the cluster: " + gap.describe()
                        + ". Check bootstrap.servers, the security settings and that a broker is running.",
                cause);
        this.gap = gap;
    }

    /** {@return what could not be read} */
    public Gap gap() {
        return gap;
    }
}
