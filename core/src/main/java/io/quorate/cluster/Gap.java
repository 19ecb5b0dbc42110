// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import io.quorate.internal.text.Reasons;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Something that could not be read from the cluster, and why.
 *
 * @param subject what was asked for, for example {@code configs of topic orders}
 * @param kind the class of the reason: absent, denied and unreachable are three different answers
 * @param cause what Kafka said
 */
public record Gap(String subject, Kind kind, String cause) {
    /** Why something could not be read. */
    public enum Kind {
        /** The principal may not read it. */
        DENIED,
        /** Nobody answered in time. */
        UNREACHABLE,
        /**
         * The brokers are too old to know the question, or what it is about is switched off. Or the kafka-clients on the
         * class path is too old to ask it, which {@link Gap#needsNewerClient()} tells.
         */
        UNSUPPORTED,
        /** It was there when listed and gone when asked. */
        VANISHED,
        /** Any other error. */
        FAILED,
        /** Nobody asked. */
        NOT_ASKED
    }

    private static final String TOPIC = "topic ";
    private static final String NEEDS_CLIENT = "needs kafka-clients ";

    /** Creates a gap. Where Kafka gave no error, the kind decides the cause of an exception for it. */
    public Gap {
        if (kind == Kind.DENIED || kind == Kind.UNREACHABLE) {
            cause = Reasons.typed(cause, kind == Kind.DENIED ? AuthorizationException::new : TimeoutException::new);
        }
    }

    /**
     * Returns the subject of a gap that a whole topic leaves.
     *
     * @param name the topic
     * @return the subject
     */
    public static String topicSubject(String name) {
        return TOPIC + name;
    }

    /**
     * Returns the subject of a gap that the configs of a topic leave.
     *
     * @param name the topic
     * @return the subject
     */
    public static String topicConfigsSubject(String name) {
        return "configs of " + TOPIC + name;
    }

    /**
     * Returns the gap that is left where kafka-clients is too old to ask.
     *
     * @param subject what would be asked for
     * @param needed the first version that can
     * @param present the version on the class path
     * @return the gap, unsupported
     */
    public static Gap ofOldClient(String subject, String needed, String present) {
        return new Gap(
                subject, Kind.UNSUPPORTED, NEEDS_CLIENT + needed + " or newer; " + present + " is on the class path");
    }

    /**
     * Tells whether a newer kafka-clients could ask. What the cluster does not support, it does not have; what only the client
     * does not support may be there.
     *
     * @return {@code true} for gaps {@linkplain #ofOldClient of an old client}, also when they were read from a backup
     */
    public boolean needsNewerClient() {
        return kind == Kind.UNSUPPORTED && cause.startsWith(NEEDS_CLIENT);
    }

    /**
     * Returns the gap as a sentence for people.
     *
     * @return for example {@code quorum: UNREACHABLE (TimeoutException: ...)}
     */
    public String describe() {
        // What is not found may never have existed, as after a typo.
        if (kind == Kind.VANISHED) {
            return Reasons.from(
                    subject + ": " + (cause.startsWith("not found") ? cause : "not found (" + cause + ")"), cause);
        }
        return Reasons.from(subject + ": " + kind + " (" + cause + ")", cause);
    }
}
