// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.cluster.ClusterReadException;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;

/** Turns a failed read into an exception, for public methods that return a plain value and so cannot report a gap. */
public final class RequiredReads {
    private RequiredReads() {}

    /**
     * Returns the value of the read, or throws its {@code KafkaException} as the cause of a {@link ClusterReadException}.
     *
     * @param subject names what is read, such as "ACLs"
     */
    public static <V> V orThrow(String subject, Supplier<V> read) {
        try {
            return read.get();
        } catch (KafkaException e) {
            throw new ClusterReadException(AdminErrors.gap(subject, e), e);
        }
    }
}
