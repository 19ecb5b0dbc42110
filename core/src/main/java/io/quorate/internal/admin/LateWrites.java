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

/**
 * Recognizes the errors that a repeated write gets if its first request was applied after all, such as "topic exists" for a creation. Only
 * a read can tell that from a conflict with another client's change. {@link ZooKeeperGuard} marks such an error when it has resent a write,
 * and {@link AdminCalls} then reads the state. Without that, a write that succeeded would be reported as failed.
 */
final class LateWrites {
    /** The exact types of those errors, each with its constructor for {@link #markIfConflict}. */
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

    /**
     * Marks a conflict as the response to a resent write, and returns any other error as it is. It marks a copy, because Kafka's client
     * shares its exceptions.
     */
    static Throwable markIfConflict(Throwable thrown) {
        Throwable cause = thrown.getCause();
        Throwable error = thrown instanceof CompletionException && cause != null ? cause : thrown;
        var constructor = CONFLICTS.get(error.getClass());
        return constructor == null
                ? thrown
                : constructor.apply(String.valueOf(error.getMessage())).initCause(new Resent());
    }

    static boolean isConflictAfterResend(Throwable error) {
        return error.getCause() instanceof Resent;
    }

    private static final class Resent extends Exception {
        private static final long serialVersionUID = 1L;

        Resent() {
            super("An earlier request had no response, and may have made this change.", null, false, false);
        }
    }
}
