// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import io.quorate.internal.text.Reasons;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Something that could not be read from the cluster, and why.
 *
 * <p>If Quorate throws an exception because of a gap, the cause is a new exception of the same type as the Kafka error that prevented the
 * read. Some gaps have no Kafka error, such as those that you construct yourself. The type is then {@code AuthorizationException} for a
 * {@code DENIED} gap, and {@code TimeoutException} for an {@code UNREACHABLE} gap.
 *
 * @param subject the requested data, for example {@code configs of topic orders}
 * @param category the category of the failure, such as a missing resource, denied access or a timeout
 * @param cause the error message
 */
public record Gap(String subject, Category category, String cause) {
    /** Why something could not be read. */
    public enum Category {
        /** The principal is not authorized to read the data. */
        DENIED,
        /** No response arrived in time. */
        UNREACHABLE,
        /**
         * The brokers are too old to support the request, the feature is disabled, or the kafka-clients on the class path is too old to
         * send the request (see {@link Gap#needsNewerClient()}).
         */
        UNSUPPORTED,
        /** The resource was not found, for example because it was deleted after it was listed. */
        VANISHED,
        /** Any other error. */
        FAILED,
        /** The data was not requested. */
        NOT_ASKED
    }

    private static final String TOPIC = "topic ";
    private static final String NEEDS_CLIENT = "needs kafka-clients ";

    /** Creates a gap. */
    public Gap {
        if (category == Category.DENIED || category == Category.UNREACHABLE) {
            cause = Reasons.typed(
                    cause, category == Category.DENIED ? AuthorizationException::new : TimeoutException::new);
        }
    }

    /**
     * Returns the {@link #subject()} of a gap for a topic that could not be read.
     *
     * @param name the topic
     * @return the subject
     */
    public static String topicSubject(String name) {
        return TOPIC + name;
    }

    /**
     * Returns the {@link #subject()} of a gap for topic configs that could not be read.
     *
     * @param name the topic
     * @return the subject
     */
    public static String topicConfigsSubject(String name) {
        return "configs of " + TOPIC + name;
    }

    /**
     * Returns a gap for a request that the kafka-clients on the class path is too old to send.
     *
     * @param subject the requested data
     * @param needed the first kafka-clients version that supports the request
     * @param present the version on the class path
     * @return an {@code UNSUPPORTED} gap
     */
    public static Gap ofOldClient(String subject, String needed, String present) {
        return new Gap(
                subject,
                Category.UNSUPPORTED,
                NEEDS_CLIENT + needed + " or newer; " + present + " is on the class path");
    }

    /**
     * Returns whether reading the data requires a newer kafka-clients. This distinguishes an outdated client from a cluster that lacks a
     * feature. If the cluster lacks the feature, the requested data does not exist. If only the client is too old, the cluster may have
     * data that was not read.
     *
     * @return {@code true} if {@linkplain #ofOldClient an outdated kafka-clients} caused this gap, even if the gap was loaded from a backup
     */
    public boolean needsNewerClient() {
        return category == Category.UNSUPPORTED && cause.startsWith(NEEDS_CLIENT);
    }

    /** {@return a human-readable description, for example {@code quorum: UNREACHABLE (TimeoutException: ...)}} */
    public String describe() {
        // What is not found may never have existed, as after a typo.
        if (category == Category.VANISHED) {
            return Reasons.from(
                    subject + ": " + (cause.startsWith("not found") ? cause : "not found (" + cause + ")"), cause);
        }
        return Reasons.from(subject + ": " + category + " (" + cause + ")", cause);
    }
}
