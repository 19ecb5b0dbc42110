// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.github.resilience4j.core.IntervalFunction;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.error.KafkaOperationException;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.Recheck;
import io.quorate.internal.admin.WriteMode;
import io.quorate.internal.poll.Poller;
import io.quorate.internal.text.Text;
import io.quorate.internal.topic.InternalTopics;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicExistsException;

/**
 * Creates or deletes one topic, for {@link TopicOperations} and {@link TopicDeletion}. A write that is refused or fails throws
 * {@link KafkaOperationException}.
 */
final class TopicEdits {
    /** Explains a topic that the controller will not create and that brokers do not know. It has no final period. */
    static final String DELETION_MAY_HANG =
            "the controller says that it exists. It may be marked for deletion, which with"
                    + " ZooKeeper cannot finish while a broker with one of its replicas is down";

    /** Starts short, because the topic of a rival client is visible within milliseconds. */
    private static final IntervalFunction CREATION_BACKOFF =
            IntervalFunction.ofExponentialBackoff(Duration.ofMillis(10), 2, Duration.ofMillis(500));

    private final AdminCalls calls;
    private final TopicLookup lookup;

    TopicEdits(AdminCalls calls) {
        this.calls = calls;
        this.lookup = new TopicLookup(calls);
    }

    Topic create(NewTopic topic) {
        createOrReturnExistsError(topic).ifPresent(exists -> {
            throw exists;
        });
        return awaitLeaders(topic.name());
    }

    boolean createIfMissing(NewTopic topic) {
        if (createOrReturnExistsError(topic).isPresent()) {
            return false;
        }
        awaitLeaders(topic.name());
        return true;
    }

    /**
     * Creates the topic. If a topic of that name exists and is not known to be the result of this call, the error is returned, so that the
     * caller can ignore it. Any other error is thrown.
     */
    private Optional<KafkaOperationException> createOrReturnExistsError(NewTopic topic) {
        String name = topic.name();
        refuseInternal("create", name, "the brokers create it with the settings that they need");
        // With ZooKeeper, the controller says that a topic exists until its deletion has ended, so the creation is
        // repeated.
        Poller.Result<Creation> attempts = Poller.withBackoff(CREATION_BACKOFF, Time.system())
                .timeout(calls.callTimeout())
                .until(
                        "topic " + name,
                        () -> createUnlessVisible(topic),
                        attempt -> !attempt.isSaidToExistButUnknown());
        if (!attempts.isMet()) {
            throw failure(
                    TimeoutException.class,
                    name,
                    "Did not create topic " + name + ": brokers did not report it within "
                            + Text.duration(calls.callTimeout()) + ", although " + DELETION_MAY_HANG
                            + ". Start every broker, and try again.");
        }
        return attempts.last().existingTopic();
    }

    /** The result of one attempt. {@code existingTopic} is the error for a topic that is not known to be the result of this call. */
    private record Creation(Optional<KafkaOperationException> existingTopic, boolean isSaidToExistButUnknown) {
        static final Creation DONE = new Creation(Optional.empty(), false);
        static final Creation SAID_TO_EXIST = new Creation(Optional.empty(), true);

        static Creation found(KafkaOperationException existingTopic) {
            return new Creation(Optional.of(existingTopic), false);
        }
    }

    private Creation createUnlessVisible(NewTopic topic) {
        String name = topic.name();
        // Read first. Otherwise a topic that existed all along would look like the result of a write that timed out.
        if (lookup.read(name, "create topic " + name).topic(name).isPresent()) {
            return Creation.found(alreadyExistsError(name));
        }
        List<String> doubts = new ArrayList<>();
        try {
            AdminCalls.writeAndRecheck(
                    () -> AdminErrors.throwFirst(calls.topics().create(List.of(topic), WriteMode.APPLY)), () -> {
                        ClusterState now = lookup.withReassignments(lookup.read(name));
                        if (now.topic(name).isEmpty()) {
                            return Recheck.NOT_APPLIED;
                        }
                        CreatedTopic found = CreatedTopic.compare(topic, now);
                        doubts.addAll(found.differences());
                        doubts.addAll(found.unverified());
                        // A topic that differs from the request, or cannot be verified, may be another client's.
                        return doubts.isEmpty() ? Recheck.APPLIED : Recheck.UNKNOWN;
                    });
            return Creation.DONE;
        } catch (KafkaException e) {
            if (!doubts.isEmpty()) {
                return Creation.found(TopicLookup.toException(
                        AdminErrors.problem(new Subject.Topic(name), e)
                                .withKind(Problem.Kind.OUTCOME_UNKNOWN)
                                .withMessage("Topic " + name
                                        + " exists after a request to create it failed, but another client may have created it: "
                                        + String.join("; ", doubts) + ". Check the topic before you use it."),
                        e));
            }
            return switch (AdminErrors.classify(e)) {
                // The controller says that the topic exists, although the read above did not find it.
                case ALREADY_DONE -> Creation.SAID_TO_EXIST;
                case OUTCOME_UNKNOWN ->
                    throw TopicLookup.toException(
                            AdminErrors.writeProblem(new Subject.Topic(name), e)
                                    .withMessage("Topic " + name + " may or may not have been created: "
                                            + AdminErrors.reason(e) + " Check whether it exists before you retry."),
                            e);
                default ->
                    throw TopicLookup.failed(
                            "create topic " + name, AdminErrors.writeProblem(new Subject.Topic(name), e), e);
            };
        }
    }

    private static KafkaOperationException alreadyExistsError(String name) {
        return failure(
                TopicExistsException.class,
                name,
                "Did not create topic " + name
                        + ": it already exists. Use createIfMissing to accept an existing topic.");
    }

    @CanIgnoreReturnValue
    private Topic awaitLeaders(String name) {
        Poller.Result<Optional<Topic>> seen;
        try {
            seen = Poller.every(Duration.ofMillis(50), Time.system())
                    .timeout(calls.callTimeout())
                    .until(
                            "topic " + name,
                            () -> lookup.find(name),
                            found -> found.filter(
                                            topic -> topic.partitions().stream().noneMatch(Partition::isOffline))
                                    .isPresent());
        } catch (OperationInterruptedException e) {
            throw e;
        } catch (KafkaOperationException e) {
            throw TopicLookup.toException(
                    Reason.causedBy(
                            e,
                            new Subject.Topic(name),
                            "Created topic " + name + ", but could not read it back: " + e.getMessage()),
                    e.getCause());
        }
        if (!seen.isMet()) {
            throw failure(
                    TimeoutException.class,
                    name,
                    "Created topic " + name + ", but not all of its partitions had a leader within "
                            + Text.duration(calls.callTimeout()) + ". Check the health of the cluster.");
        }
        return seen.last().orElseThrow();
    }

    void delete(String topic, Uuid id) {
        refuseInternal("delete", topic, "the state of every client would be lost");
        Topic observed = requireExisting("delete", topic);
        if (observed.id().equals(Uuid.ZERO_UUID)) {
            throw refusal(
                    Problem.Kind.UNSUPPORTED,
                    topic,
                    "Did not delete topic " + topic + ": " + DeletionRules.NO_TOPIC_IDS + ".");
        }
        if (!observed.id().equals(id)) {
            throw refusal(
                    Problem.Kind.OUTDATED,
                    topic,
                    "Did not delete topic " + topic + ": expected topic id " + id + ", found " + observed.id()
                            + ". It is a different topic with the same name; check it before you delete it.");
        }
        write(
                "delete",
                topic,
                () -> calls.topics().delete(topic, id),
                () -> Recheck.appliedIf(
                        lookup.find(topic).filter(now -> now.id().equals(id)).isEmpty()));
    }

    private Topic requireExisting(String action, String topic) {
        return lookup.read(topic, action + " topic " + topic)
                .topic(topic)
                .orElseThrow(() -> lookup.missingTopicError(action, topic));
    }

    private static void write(String action, String topic, Runnable write, Supplier<Recheck> recheck) {
        try {
            AdminCalls.writeAndRecheck(write, recheck);
        } catch (KafkaException e) {
            throw TopicLookup.failed(
                    action + " topic " + topic, AdminErrors.writeProblem(new Subject.Topic(topic), e), e);
        }
    }

    private static void refuseInternal(String what, String topic, String why) {
        if (InternalTopics.contains(topic)) {
            throw refusal(
                    Problem.Kind.INVALID,
                    topic,
                    "Did not " + what + " topic " + topic + ": it is one of Kafka's internal topics; " + why + ".");
        }
    }

    private static KafkaOperationException failure(Class<? extends Throwable> errorType, String topic, String message) {
        return TopicLookup.toException(Reason.of(errorType, new Subject.Topic(topic), message), null);
    }

    private static KafkaOperationException refusal(Problem.Kind kind, String topic, String message) {
        return TopicLookup.toException(Reason.of(kind, new Subject.Topic(topic), message), null);
    }
}
