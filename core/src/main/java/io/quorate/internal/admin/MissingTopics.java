// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.cluster.Gap;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.text.NearestName;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/**
 * Writes the error text for a topic that does not exist, with a similar name as a suggestion if there is one. An operation creates one
 * instance for all such errors. The instance lists the cluster's topics once, when it first needs them. Not thread-safe.
 */
public final class MissingTopics {
    private final AdminCalls calls;
    private @Nullable Set<String> existingTopics;

    public MissingTopics(AdminCalls calls) {
        this.calls = calls;
    }

    /** The problem that a topic does not exist. Its message follows the topic's name; it begins with "does not exist". */
    public Reason problem(String topic) {
        String advice = findSimilarTopic(topic)
                .map(name -> "did you mean " + name + "?")
                .orElse("check the name and the cluster");
        return Reason.of(UnknownTopicOrPartitionException.class, new Subject.Topic(topic), "does not exist; " + advice);
    }

    public Gap gap(Subject subject, String topic) {
        return new Gap(Gap.Category.VANISHED, problem(topic).about(subject)).reworded(text -> "it " + text);
    }

    /** Returns the topic that was probably meant, among those that the principal may describe. */
    public Optional<String> findSimilarTopic(String topic) {
        if (existingTopics == null) {
            existingTopics = listTopicsOrNone();
        }
        return NearestName.find(topic, existingTopics);
    }

    /**
     * Lists the topics without a retry, and returns none if that fails: the caller already has an error to report, which a suggestion must
     * neither replace nor delay. After an interrupt, the thread's interrupt flag stays set.
     */
    private Set<String> listTopicsOrNone() {
        try {
            return calls.withoutRetries().topics().listNames().get();
        } catch (KafkaException | OperationInterruptedException _) {
            return Set.of();
        }
    }
}
