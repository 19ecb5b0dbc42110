// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.internal.topic.ReplicaIntake;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;

/**
 * The controller's answer to how it would create a topic, from a CreateTopics request with {@code validateOnly}. {@code DefaultsReader}
 * uses it to learn the cluster's defaults before topics are created. The request needs only CREATE on the topic, and spends one unit of
 * mutation quota.
 *
 * @param error why the controller would not create the topic, or why the request failed
 * @param replicationFactor the factor that the topic would get; empty after an error, without DESCRIBE_CONFIGS on the topic, and before
 *     Kafka 2.4
 * @param configs the effective configs that the topic would get; empty in the same cases
 */
public record CreationPreview(Optional<KafkaException> error, OptionalInt replicationFactor, Optional<Config> configs) {
    /** Validates the creation of a topic with one partition, and waits for the answer. A factor of -1 asks for the cluster's default. */
    public static CreationPreview askController(AdminCalls calls, String topic, int replicationFactor) {
        return askController(calls, new NewTopic(topic, 1, (short) replicationFactor));
    }

    /**
     * Whether the controller rejects replica lists that name the broker, because it is cordoned; see {@link ReplicaIntake}. This also works for
     * a dead broker, and creates nothing. The answer is empty if the controller did not say, as without CREATE on the topic.
     *
     * @param topic a name that no topic has
     */
    public static Optional<Boolean> refusesBroker(AdminCalls calls, String topic, int nodeId) {
        Optional<KafkaException> error = askController(calls, new NewTopic(topic, Map.of(0, List.of(nodeId))))
                .error();
        // The controller looks for a cordon first, and then rejects a list whose only broker is fenced.
        return error.isEmpty() || error.get() instanceof InvalidReplicaAssignmentException
                ? Optional.of(error.filter(
                                found -> ReplicaIntake.cordonedBrokerIn(found).isPresent())
                        .isPresent())
                : Optional.empty();
    }

    private static CreationPreview askController(AdminCalls calls, NewTopic creation) {
        String topic = creation.name();
        AtomicReference<CreateTopicsResult> lastResult = new AtomicReference<>();
        Call<String, Void> call = Call.withoutKeys("CreateTopics", timeoutMs -> {
                    CreateTopicsResult result = calls.admin()
                            .createTopics(
                                    List.of(creation),
                                    new CreateTopicsOptions()
                                            .timeoutMs(timeoutMs)
                                            .retryOnQuotaViolation(false)
                                            .validateOnly(true));
                    lastResult.set(result);
                    return result.all();
                })
                .needsAcl(key -> RequiredAcl.topic(AclOperation.CREATE, topic));
        Optional<KafkaException> error =
                calls.write(List.of(topic), call).values().stream().findFirst();
        CreateTopicsResult result = lastResult.get();
        if (error.isPresent() || result == null) {
            return new CreationPreview(error, OptionalInt.empty(), Optional.empty());
        }
        return new CreationPreview(
                error,
                valueIfSucceeded(result.replicationFactor(topic)).stream()
                        .mapToInt(Integer::intValue)
                        .filter(factor -> factor > 0)
                        .findFirst(),
                valueIfSucceeded(result.config(topic)));
    }

    /** Whether the controller knows fewer brokers than the topic would have replicas. */
    public boolean hasTooFewBrokers() {
        return error.filter(InvalidReplicationFactorException.class::isInstance).isPresent();
    }

    /** Returns the future's value, or empty if it failed. It does not block, because the future derives from the one that was awaited. */
    private static <T> Optional<T> valueIfSucceeded(KafkaFuture<T> future) {
        return future.toCompletionStage()
                .handle((value, failure) -> Optional.ofNullable(value))
                .toCompletableFuture()
                .join();
    }
}
