// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The result of reading one section of the cluster state, such as the topics. The section was read fully, partly or not at all, and a
 * {@link Gap} explains each missing part. A failed read is never reported as empty.
 *
 * @param <T> the type of the value
 */
public sealed interface Observed<T> {
    /** {@return the value, even if it is partial; empty if nothing could be read} */
    Optional<T> value();

    /** {@return the parts that could not be read; empty if and only if the section is complete} */
    List<Gap> gaps();

    /** {@return whether everything was read, so that there is no gap} */
    default boolean isComplete() {
        return gaps().isEmpty();
    }

    /**
     * Returns the value, or a fallback if nothing could be read.
     *
     * @param other the fallback
     * @return the value, or {@code other}
     */
    default T orElse(T other) {
        return value().orElse(other);
    }

    /**
     * {@return the value, provided that it is complete} This method tolerates {@link Gap.Category#UNSUPPORTED} gaps, because no retry or ACL
     * would resolve them. For example, Kafka before 4.0 does not list fenced brokers.
     *
     * @throws ClusterReadException if there is a gap of another kind, or if nothing was read; the exception lists the gaps
     */
    default T orElseThrow() {
        List<Gap> missing = gaps().stream()
                .filter(gap -> value().isEmpty() || gap.category() != Gap.Category.UNSUPPORTED)
                .toList();
        return value().filter(_ -> missing.isEmpty()).orElseThrow(() -> new ClusterReadException(missing));
    }

    /**
     * Transforms the value, for example into an immutable copy, and keeps the gaps.
     *
     * @param change the transformation; not called if nothing was read
     * @return the changed section
     */
    default Observed<T> map(UnaryOperator<T> change) {
        return value().map(content -> of(change.apply(content), gaps())).orElse(this);
    }

    /**
     * A section that was read completely.
     *
     * @param content the value that was read
     * @param <T> the type of the value
     */
    record Present<T>(T content) implements Observed<T> {
        @Override
        public Optional<T> value() {
            return Optional.of(content);
        }

        @Override
        public List<Gap> gaps() {
            return List.of();
        }
    }

    /**
     * A section that was read partially.
     *
     * @param content the value that was read
     * @param gaps the parts that could not be read; at least one
     * @param <T> the type of the value
     */
    record Partial<T>(T content, List<Gap> gaps) implements Observed<T> {
        /** Copies the gaps. */
        public Partial {
            gaps = List.copyOf(gaps);
            if (gaps.isEmpty()) {
                throw new IllegalArgumentException("A partial section needs at least one gap");
            }
        }

        @Override
        public Optional<T> value() {
            return Optional.of(content);
        }
    }

    /**
     * A section that could not be read.
     *
     * @param gap the cause of the failure
     * @param <T> the type of the value
     */
    record Unavailable<T>(Gap gap) implements Observed<T> {
        @Override
        public Optional<T> value() {
            return Optional.empty();
        }

        @Override
        public List<Gap> gaps() {
            return List.of(gap);
        }
    }

    /**
     * Returns a section with the given value and gaps.
     *
     * @param content the value that was read
     * @param gaps the parts that could not be read; empty if the section is complete
     * @param <T> the type of the value
     * @return a {@link Present} or {@link Partial} section
     */
    static <T> Observed<T> of(T content, List<Gap> gaps) {
        return gaps.isEmpty() ? new Present<>(content) : new Partial<>(content, gaps);
    }

    /**
     * Returns a section that was read completely.
     *
     * @param content the value that was read
     * @param <T> the type of the value
     * @return the section
     */
    static <T> Observed<T> present(T content) {
        return new Present<>(content);
    }

    /**
     * Returns a section that could not be read at all.
     *
     * @param gap the cause of the failure
     * @param <T> the type of the value
     * @return the section
     */
    static <T> Observed<T> unavailable(Gap gap) {
        return new Unavailable<>(gap);
    }
}
