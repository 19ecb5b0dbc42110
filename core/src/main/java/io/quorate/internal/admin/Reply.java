// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.cluster.Observed;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;

/** The reply to a read that has been sent. Reads travel concurrently until one is awaited. Not thread-safe. */
public interface Reply<V> {
    /**
     * Waits for the value.
     *
     * @throws KafkaException the error of the last attempt
     */
    V get();

    default <T> Reply<T> map(Function<V, T> convert) {
        return () -> convert.apply(get());
    }

    /** Waits, and returns the error if there is one. */
    default Optional<KafkaException> error() {
        try {
            get();
            return Optional.empty();
        } catch (KafkaException e) {
            return Optional.of(e);
        }
    }

    /** Waits, and turns an error into a gap. */
    default Observed<V> observed(String subject) {
        return observed(() -> subject);
    }

    default Observed<V> observed(Supplier<String> subject) {
        try {
            return Observed.present(get());
        } catch (KafkaException e) {
            return Observed.unavailable(AdminErrors.gap(subject.get(), e));
        }
    }

    /** {@link #observed(String)}, to be awaited later. */
    default Supplier<Observed<V>> later(String subject) {
        return () -> observed(subject);
    }
}
