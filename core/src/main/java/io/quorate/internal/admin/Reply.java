// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.cluster.Observed;
import io.quorate.problem.Subject;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;

/**
 * The value or error of a read, or of one of its keys, as {@link AdminCalls} hands it to a feature. The read is normally under way already,
 * so a caller that starts several reads before it awaits one has them run concurrently. Not thread-safe.
 */
public interface Reply<V> {
    /**
     * Waits for the value.
     *
     * @throws KafkaException the error of the last attempt
     */
    V get();

    /** A reply with the converted value. It does not wait, and converts anew at each {@link #get}. */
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

    /** Waits, and turns an error into a gap about the subject, which names what was read. */
    default Observed<V> observed(String subject) {
        return observed(() -> new Subject.Other(subject));
    }

    /** The value, or a gap with this subject. */
    default Observed<V> observed(Subject subject) {
        return observed(() -> subject);
    }

    default Observed<V> observed(Supplier<Subject> subject) {
        try {
            return Observed.present(get());
        } catch (KafkaException e) {
            return Observed.unavailable(AdminErrors.gap(subject.get(), e));
        }
    }

    /** Does not wait: the result calls {@link #observed(String)} when it is asked. */
    default Supplier<Observed<V>> observedLater(String subject) {
        return () -> observed(subject);
    }

    /** Does not wait: the result calls {@link #observed(Subject)} when it is asked. */
    default Supplier<Observed<V>> observedLater(Subject subject) {
        return () -> observed(subject);
    }
}
