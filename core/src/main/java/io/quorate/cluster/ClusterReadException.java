// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import io.quorate.error.KafkaOperationException;
import io.quorate.internal.text.Text;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Thrown if something that the caller asked for, such as the configs of a topic or a group, does not exist or could not be read. */
public final class ClusterReadException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    private final transient List<Gap> gaps;

    /**
     * Creates an exception.
     *
     * @param gap the data that could not be read, and why
     * @param cause the underlying Kafka exception, or {@code null}
     */
    public ClusterReadException(Gap gap, @Nullable Throwable cause) {
        super(message(gap), List.of(gap), cause);
        this.gaps = List.of(gap);
    }

    /**
     * Creates an exception for several failed reads.
     *
     * @param gaps the failed reads, each with its reason; must not be empty
     */
    public ClusterReadException(List<Gap> gaps) {
        super(message(gaps.getFirst()) + Text.more(gaps.size() - 1, "; "), gaps);
        this.gaps = List.copyOf(gaps);
    }

    private static String message(Gap gap) {
        return Text.printable("Could not read " + gap.subject() + ": " + gap.cause());
    }

    /** {@return everything that could not be read, starting with {@link #gap()}} */
    public List<Gap> gaps() {
        return gaps;
    }

    /** {@return the failed read and its cause} If the topic or group does not exist, {@link Gap#category()} is {@link Gap.Category#VANISHED}. */
    public Gap gap() {
        return gaps.getFirst();
    }
}
