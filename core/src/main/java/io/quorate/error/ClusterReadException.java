// SPDX-License-Identifier: Apache-2.0
package io.quorate.error;

import io.quorate.cluster.Gap;
import org.jspecify.annotations.Nullable;

/** Something that the caller asked for, such as the configs of a topic or a group, does not exist or could not be read. */
public final class ClusterReadException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    private final transient Gap gap;

    /**
     * Creates an exception.
     *
     * @param gap what could not be read, and why
     * @param cause what Kafka said, or {@code null}
     */
    public ClusterReadException(Gap gap, @Nullable Throwable cause) {
        super("Could not read " + gap.subject() + ": " + gap.cause(), cause);
        this.gap = gap;
    }

    /** {@return what could not be read; of the kind {@link Gap.Kind#VANISHED} if the topic or group does not exist} */
    public Gap gap() {
        return gap;
    }
}
