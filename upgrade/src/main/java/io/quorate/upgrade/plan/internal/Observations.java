// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import io.quorate.cluster.Gap;
import io.quorate.upgrade.plan.Observation;
import java.util.List;
import java.util.Optional;

/** Creates the {@link Observation}s of the preflight checks, and those of stored plans. */
public final class Observations {
    /** Precedes the topics at the end of a line of the type {@link Observation.Type#RISK}. A stored plan has these topics nowhere else. */
    public static final String TOPICS_LABEL = ". Topics: ";

    private Observations() {}

    /**
     * {@return an observation that has only a type and a text}
     *
     * @param type what kind of line it is
     * @param text what was seen
     */
    public static Observation of(Observation.Type type, String text) {
        return new Observation(type, text, List.of(), Optional.empty(), Optional.empty());
    }

    /**
     * {@return a sentence that stands alone}
     *
     * @param text what was seen
     */
    public static Observation plain(String text) {
        return of(Observation.Type.PLAIN, text);
    }

    /**
     * {@return a sentence that stands alone for each text}
     *
     * @param texts what was seen
     */
    public static List<Observation> plain(List<String> texts) {
        return texts.stream().map(Observations::plain).toList();
    }

    /**
     * {@return the observation that something could not be read}
     *
     * @param gap what is missing, and why
     */
    public static Observation unread(Gap gap) {
        return of(Observation.Type.UNREAD, gap.describe()).causedBy(gap);
    }

    /**
     * {@return a property of one topic}
     *
     * @param topic the topic's name
     * @param text the rest of the sentence, such as {@code has 1 replica}
     */
    public static Observation ofTopic(String topic, String text) {
        return new Observation(Observation.Type.OF_TOPIC, text, List.of(topic), Optional.empty(), Optional.empty());
    }

    /**
     * {@return a loss that names no topics yet}
     *
     * @param cause what will happen
     * @param explanation why that loses records; may be empty
     */
    public static Observation loss(String cause, String explanation) {
        // In a stored line the first colon ends the cause, even if it belongs to a path or to a value.
        String storedCause = cause.split(": ", 2)[0];
        String text = explanation.isEmpty() ? cause : cause + ": " + explanation;
        return new Observation(Observation.Type.RISK, text, List.of(), Optional.of(storedCause), Optional.empty());
    }
}
