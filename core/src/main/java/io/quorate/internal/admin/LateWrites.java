// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** The errors of a repeated write whose first request was applied after all. Only a read can tell them from a conflict with others. */
final class LateWrites {
    private static final Map<Class<?>, Function<String, KafkaException>> CONFLICTS = Map.of(
            TopicExistsException.class,
            TopicExistsException::new,
            InvalidPartitionsException.class,
            InvalidPartitionsException::new,
            UnknownTopicOrPartitionException.class,
            UnknownTopicOrPartitionException::new,
            UnknownTopicIdException.class,
            UnknownTopicIdException::new,
            ResourceNotFoundException.class,
            ResourceNotFoundException::new);

    private LateWrites() {}

    static boolean isConflict(Throwable error) {
        return CONFLICTS.containsKey(error.getClass());
    }

    /** Marks a conflict as the response to a resent write. It makes a copy, because Kafka's client shares its exceptions. */
    static Throwable mark(Throwable thrown) {
        Throwable cause = thrown.getCause();
        Throwable error = thrown instanceof CompletionException && cause != null ? cause : thrown;
        var copy = CONFLICTS.get(error.getClass());
        return copy == null
                ? thrown
                : copy.apply(String.valueOf(error.getMessage())).initCause(new Resent());
    }

    static boolean isMarked(Throwable error) {
        return error.getCause() instanceof Resent;
    }

    private static final class Resent extends Exception {
        private static final long serialVersionUID = 1L;

        Resent() {
            super("An earlier request had no response, and may have made this change.", null, false, false);
        }
    }
}
