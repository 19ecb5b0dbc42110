// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import com.google.errorprone.annotations.CheckReturnValue;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.upgrade.plan.internal.Observations;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * One thing that a preflight check saw. Its {@link #line()} is stored in plans, tickets and journals, and is compared with the lines of
 * stored plans, so its words cannot change.
 *
 * @param type what kind of line it is
 * @param text what was seen, without the label of its type and without the topics
 * @param topics the topics at risk for {@link Type#RISK}, the one topic for {@link Type#OF_TOPIC}, and otherwise none
 * @param lossCause for {@link Type#RISK}, what will happen, without its explanation. Tickets store these words
 * @param readFailure the problem of the read that failed, if the check saw less than it needs
 */
public record Observation(
        Type type, String text, List<String> topics, Optional<String> lossCause, Optional<Reason> readFailure) {
    /** The kinds of lines. */
    public enum Type {
        /** A sentence that stands alone. */
        PLAIN(""),
        /** A setting that must be changed before the run. */
        MUST_CHANGE("change before: "),
        /** A setting that should be checked before the run. */
        SHOULD_CHECK("check before: "),
        /** Something to know or to do after the run. */
        AFTER_RUN("after: "),
        /** A part of the cluster's state that could not be read. */
        UNREAD("could not read "),
        /** A property of one topic, whose name begins the line. */
        OF_TOPIC(""),
        /** A loss that needs consent. The line ends with the topics that it affects. */
        RISK("");

        private final String label;

        Type(String label) {
            this.label = label;
        }

        /** {@return the words with which a stored line of this type begins, if any} */
        public String label() {
            return label;
        }
    }

    /** Copies the list. */
    public Observation {
        topics = List.copyOf(topics);
    }

    /**
     * {@return this loss with the topics that it affects}
     *
     * @param affectedTopics their names
     */
    @CheckReturnValue
    public Observation affecting(Collection<String> affectedTopics) {
        return new Observation(type, text, List.copyOf(affectedTopics), lossCause, readFailure);
    }

    /**
     * {@return this observation as the result of a read that failed}
     *
     * @param failure the problem of that read. Its message is replaced by the {@link #line()}
     */
    @CheckReturnValue
    public Observation causedBy(Problem failure) {
        return new Observation(type, text, topics, lossCause, Optional.of(failure.withMessage(line())));
    }

    /** {@return the sentence that {@link PreflightFinding#saw()} and the JSON have for this observation} */
    public String line() {
        return switch (type) {
            case OF_TOPIC -> String.join(", ", topics) + " " + text;
            case RISK -> topics.isEmpty() ? text : text + Observations.TOPICS_LABEL + String.join(", ", topics);
            case PLAIN, MUST_CHANGE, SHOULD_CHECK, AFTER_RUN, UNREAD -> type.label() + text;
        };
    }

    /** {@return the {@link #line()}} */
    @Override
    public String toString() {
        return line();
    }
}
