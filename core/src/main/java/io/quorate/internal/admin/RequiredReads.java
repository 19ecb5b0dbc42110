// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.error.ClusterReadException;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;

/** For reads whose caller cannot continue without the value. */
public final class RequiredReads {
    private RequiredReads() {}

    /** Returns what a read returns, and translates its error into a {@link ClusterReadException}. */
    public static <V> V orThrow(String what, Supplier<V> read) {
        try {
            return read.get();
        } catch (KafkaException e) {
            throw new ClusterReadException(AdminErrors.gap(what, e), e);
        }
    }
}
