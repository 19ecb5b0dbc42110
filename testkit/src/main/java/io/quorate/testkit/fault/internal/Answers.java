// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.fault.internal;

import io.quorate.testkit.internal.Texts;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.jspecify.annotations.Nullable;

/** Waits for the answers of an admin client; public only for the delivery check. */
public final class Answers {
    private final Duration atMost;
    private final BiFunction<String, @Nullable Throwable, RuntimeException> failure;

    /**
     * Sets the timeout and the exception.
     *
     * @param atMost how long to wait for each answer
     * @param failure creates the caller's exception from a message and Kafka's error
     */
    public Answers(Duration atMost, BiFunction<String, @Nullable Throwable, RuntimeException> failure) {
        this.atMost = atMost;
        this.failure = failure;
    }

    /** Returns an answer, or throws the caller's exception with a message that names {@code what} was requested. */
    public <T> T get(String what, KafkaFuture<T> answer) throws InterruptedException {
        try {
            return answer.get(atMost.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw failure.apply("The request for the " + what + " failed: " + e.getCause(), e.getCause());
        } catch (TimeoutException e) {
            throw failure.apply("The request for the " + what + " got no answer within " + Texts.seconds(atMost), e);
        }
    }

    /** Describes all topics, the internal ones too. Each can fail alone: a new topic is not yet known to every broker. */
    public Map<String, KafkaFuture<TopicDescription>> topics(Admin admin) throws InterruptedException {
        Set<String> names = get(
                "topics",
                admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
        return admin.describeTopics(names).topicNameValues();
    }
}
