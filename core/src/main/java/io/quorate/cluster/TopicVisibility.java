// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/**
 * Whether a topic listing is complete. Kafka silently omits the topics that the principal may not describe, so check the visibility before
 * you decide anything about a whole broker or cluster. Immutable.
 *
 * <p>To verify a listing, Quorate collects topic names from the ACLs and the brokers' log dirs, and tries to describe those that the
 * listing lacks. If Kafka denies access to a topic that was found in a log dir, that topic is known to be hidden.
 *
 * <p>By default, if topics are hidden or the listing cannot be verified, Quorate's health check reports the cluster's health as
 * {@code UNKNOWN}, and Quorate's metrics report the totals of unhealthy partitions as {@code NaN}. In two cases, an unverified listing
 * causes an {@code INFO} finding instead. The first is a cluster that does not support the requests that the verification needs. The second
 * is a health check that you have configured to ignore log dirs, because the verification depends on log dirs.
 */
public final class TopicVisibility {
    private static final String SUBJECT = "topics that this principal may not describe";

    /** The completeness of the listing. */
    public enum Status {
        /** The principal sees every topic. */
        COMPLETE,
        /** Some topics are hidden from the principal. */
        PARTIAL,
        /** Completeness could not be verified, or the verification was skipped. */
        UNKNOWN,
        /** Completeness could not be verified, and the caller has declared that the principal may describe every topic. */
        ASSUMED_COMPLETE
    }

    private final Status status;
    private final Set<String> hiddenTopics;
    private final Optional<Gap> gap;
    private final boolean acknowledgeable;

    private TopicVisibility(Status status, Set<String> hiddenTopics, Optional<Gap> gap, boolean acknowledgeable) {
        this.acknowledgeable = acknowledgeable;
        this.status = status;
        this.hiddenTopics = Collections.unmodifiableSet(new TreeSet<>(hiddenTopics));
        this.gap = gap;
    }

    /** {@return the visibility of a complete listing} */
    public static TopicVisibility complete() {
        return new TopicVisibility(Status.COMPLETE, Set.of(), Optional.empty(), false);
    }

    /**
     * Returns the visibility of a listing from which some topics are hidden.
     *
     * @param hiddenTopics the topics that are known to be hidden; at least one
     * @return the visibility
     */
    public static TopicVisibility partial(Set<String> hiddenTopics) {
        if (hiddenTopics.isEmpty()) {
            throw new IllegalArgumentException("Expected at least one hidden topic");
        }
        String names = Text.list(hiddenTopics.stream().sorted().toList());
        return new TopicVisibility(
                Status.PARTIAL,
                hiddenTopics,
                Optional.of(
                        new Gap(
                                Gap.Category.DENIED,
                                Reason.of(
                                        TopicAuthorizationException.class,
                                        new Subject.Other(SUBJECT),
                                        "the topic list is partial: brokers host hidden topics (" + names
                                                + "). Grant DESCRIBE on all topics, and remove any DENY ACL that overrides it"))),
                false);
    }

    /**
     * Returns the visibility of a listing that could not be verified.
     *
     * @param reason the failure that prevented the verification
     * @return the visibility
     */
    public static TopicVisibility unknown(Gap reason) {
        // An ACL that hides a particular name contradicts the acknowledgement, even if the topic's broker is down.
        boolean singledOut = reason.category() == Gap.Category.DENIED && reason.subject() instanceof Subject.Topic;
        String remedy = reason.kind() == Problem.Kind.LOGIN_FAILED
                ? "Correct the login"
                : singledOut
                        ? "Grant DESCRIBE on all topics, and remove any DENY ACL that overrides it"
                        : "Fix that or, if this principal may describe every topic, acknowledge it with assumeAllTopicsVisible() on the builder of Quorate or ClusterObserver";
        String cause = "cannot verify that the topic list is complete (" + reason.subject() + ": " + reason.cause()
                + "). " + remedy;
        return new TopicVisibility(
                Status.UNKNOWN,
                Set.of(),
                Optional.of(new Gap(reason.category(), reason.withMessage(cause).about(new Subject.Other(SUBJECT)))),
                !singledOut);
    }

    /**
     * {@return the visibility under the assumption that the principal sees every topic} Only {@code UNKNOWN} changes: it becomes
     * {@code ASSUMED_COMPLETE}. However, it stays {@code UNKNOWN} if the verification failed because an ACL denies the principal access to
     * a particular topic name or prefix. That ACL contradicts the assumption, even if no matching topic is known to exist.
     */
    public TopicVisibility acknowledged() {
        return acknowledgeable ? new TopicVisibility(Status.ASSUMED_COMPLETE, Set.of(), Optional.empty(), false) : this;
    }

    /** {@return the completeness of the listing} */
    public Status status() {
        return status;
    }

    /** {@return the topics that are known to be hidden, in alphabetical order} */
    public Set<String> hiddenTopics() {
        return hiddenTopics;
    }

    /** {@return why the listing cannot be relied on, with the remedy; empty if the listing is known or assumed to be complete} */
    public Optional<Gap> gap() {
        return gap;
    }

    /**
     * Returns a {@link Gap} that names the {@linkplain #hiddenTopics() hidden topics} among the selected topics.
     *
     * @param selected selects topics by name
     * @return the gap; empty if no selected topic is known to be hidden
     */
    public Optional<Gap> gap(Predicate<String> selected) {
        Set<String> hidden = hiddenTopics.stream().filter(selected).collect(Collectors.toSet());
        return hidden.isEmpty() ? Optional.empty() : partial(hidden).gap();
    }

    @Override
    public String toString() {
        return gap.map(Gap::cause).orElse(status.name());
    }
}
