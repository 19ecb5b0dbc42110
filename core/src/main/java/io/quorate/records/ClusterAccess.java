// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.MissingTopics;
import io.quorate.internal.admin.Reply;
import io.quorate.internal.connection.ClientSettings;
import io.quorate.internal.poll.Poller;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * What all operations of {@link Records} share to reach the cluster: the Admin calls, the settings for consumers and producers, and whether
 * the client has been closed. It also describes topics, and turns the errors of that into gaps. Thread-safe.
 */
record ClusterAccess(AdminCalls calls, ClientSettings settings, BooleanSupplier closed) {
    /** Brokers learn of a new topic a moment after its creation has returned. */
    private static final Duration NEW_TOPIC_WAIT = Duration.ofSeconds(1);

    Duration stallTimeout() {
        return ClientSettings.stallTimeout(calls.callTimeout());
    }

    void requireOpen() {
        if (closed.getAsBoolean()) {
            throw new IllegalStateException(AdminErrors.QUORATE_IS_CLOSED);
        }
    }

    /**
     * Describes a topic, and polls for up to a second while it is not found. Uses Admin, because the metadata request of a consumer or
     * producer may create the topic.
     */
    Reply<Topic> describeTopic(String name) {
        return Poller.every(Duration.ofMillis(100), Time.system())
                .timeout(NEW_TOPIC_WAIT)
                .until(
                        "topic " + name,
                        () -> calls.topics()
                                .describe(List.of(name), ClusterAccess::toTopic)
                                .only(),
                        reply -> reply.error().filter(ClusterAccess::isMissing).isEmpty())
                .last();
    }

    static boolean isMissing(KafkaException error) {
        return AdminErrors.classify(error) == AdminErrors.Kind.NOT_FOUND;
    }

    /** For the first request about a topic, whose name may be mistyped. */
    static Gap gap(String topic, KafkaException error, MissingTopics missing) {
        return isMissing(error) ? missing.gap(Gap.topicSubject(topic), topic) : gap(topic, error);
    }

    static Gap gap(String topic, KafkaException error) {
        Subject subject = Gap.topicSubject(topic);
        if (isMissing(error)) {
            return new Gap(
                    Gap.Category.VANISHED,
                    Reason.of(
                            UnknownTopicOrPartitionException.class,
                            subject,
                            "it does not exist; check the name and the cluster"));
        }
        if (error instanceof InvalidTopicException) {
            return new Gap(
                    Gap.Category.FAILED,
                    Reason.of(
                            InvalidTopicException.class,
                            subject,
                            "\"" + topic
                                    + "\" is not a legal name: use up to 249 ASCII letters, digits, '.', '_' and '-'"));
        }
        Gap gap = AdminErrors.gap(subject, error);
        return gap.category() == Gap.Category.UNREACHABLE && gap.diagnosis().isEmpty()
                ? gap.reworded(cause ->
                        cause + "; check bootstrap.servers, the security settings and that a broker is running")
                : gap;
    }

    private static Topic toTopic(TopicDescription description) {
        Topic.Builder topic =
                Topic.builder(description.name()).id(Objects.requireNonNullElse(description.topicId(), Uuid.ZERO_UUID));
        for (TopicPartitionInfo info : description.partitions()) {
            Node leader = info.leader();
            topic.partition(Partition.builder(info.partition())
                    .leader(leader == null || leader.isEmpty() ? Partition.NO_LEADER : leader.id())
                    .replicas(info.replicas().stream().map(Node::id).toList())
                    .isr(info.isr().stream().map(Node::id).toList())
                    .build());
        }
        return (description.isInternal() ? topic.internal() : topic).build();
    }
}
