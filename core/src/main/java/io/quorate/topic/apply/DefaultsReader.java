// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.cluster.ClusterState;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.ConfigCalls;
import io.quorate.internal.admin.CreationPreview;
import io.quorate.topic.TopicStep.Create;
import io.quorate.topic.apply.ReplicaChoice.Defaults;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.NotEnoughReplicasException;

/**
 * Finds the replication factor and {@code min.insync.replicas} that a cluster gives a new topic by default, and counts its brokers. It uses
 * previews, which are {@code validateOnly} requests to create a topic, and so need only the ACL to create one. If the principal may read
 * the configs of a broker, they add to what the preview shows. {@link TopicCreation} and {@link TopicInspector} use it.
 */
final class DefaultsReader {
    private static final String DEFAULT_FACTOR = "default.replication.factor";

    /** One frozen broker must leave time to ask another. */
    private static final Duration TIMEOUT_PER_BROKER = Duration.ofSeconds(2);

    private final AdminCalls calls;
    private final ClusterState state;

    DefaultsReader(AdminCalls calls, ClusterState state) {
        this.calls = calls;
        this.state = state;
    }

    /**
     * Reads the defaults. A default that cannot be found out is empty.
     *
     * @param topics names of topics that do not exist, for the previews; a later one is used only if the earlier ones exist or are denied
     * @throws KafkaException after a transient error, because unknown defaults could lead to a less durable topic
     */
    Defaults read(List<String> topics) {
        String topic = topics.get(0);
        CreationPreview preview = preview(topic, Create.CLUSTER_DEFAULT);
        // Another instance of the application may be creating the same topics, or the principal may create only some.
        for (int next = 1; next < topics.size() && isNameTakenOrDenied(preview); next++) {
            topic = topics.get(next);
            preview = preview(topic, Create.CLUSTER_DEFAULT);
        }
        if (preview.hasTooFewBrokers() && preview(topic, 1).hasTooFewBrokers()) {
            throw new NotEnoughReplicasException("The controller reports no active broker.");
        }
        int brokers = countBrokers(topic);
        // If there are too few brokers for the default factor, all that is known is that it exceeds their number.
        OptionalInt factor = preview.hasTooFewBrokers() ? OptionalInt.of(brokers + 1) : preview.replicationFactor();
        OptionalInt minIsr = intConfig(preview.configs(), ReplicaChoice.MIN_ISR);
        // With a default min ISR of 2 or more, ReplicaChoice sets none, so no broker's configs are read.
        if (factor.isPresent() && minIsr.orElse(0) >= ReplicaChoice.IN_SYNC) {
            return new Defaults(factor, minIsr, brokers);
        }
        // The controller decides the factor, but each broker enforces its own min.insync.replicas, which may be higher.
        Optional<Config> broker = brokerConfigs();
        return new Defaults(
                factor.isPresent() ? factor : intConfig(broker, DEFAULT_FACTOR),
                IntStream.concat(minIsr.stream(), intConfig(broker, ReplicaChoice.MIN_ISR).stream())
                        .max(),
                brokers);
    }

    /**
     * Counts the brokers, including stopped ones. Before 4.0, clients cannot list stopped brokers, but the controller counts them when it
     * places replicas. So if the list is incomplete, this method previews higher replication factors until one fails or the count exceeds
     * {@link ReplicaChoice#REPLICAS}.
     */
    private int countBrokers(String topic) {
        int brokers = state.brokers().orElse(List.of()).size();
        while (!state.brokers().isComplete()
                && brokers <= ReplicaChoice.REPLICAS
                && preview(topic, brokers + 1).error().isEmpty()) {
            brokers++;
        }
        return brokers;
    }

    private CreationPreview preview(String topic, int factor) {
        CreationPreview preview = CreationPreview.askController(calls, topic, factor);
        preview.error().filter(AdminErrors::isTransient).ifPresent(error -> {
            throw error;
        });
        return preview;
    }

    private static boolean isNameTakenOrDenied(CreationPreview preview) {
        return preview.error()
                .map(AdminErrors::classify)
                .filter(kind -> kind == AdminErrors.Kind.ALREADY_DONE || kind == AdminErrors.Kind.DENIED)
                .isPresent();
    }

    /** Returns the configs of the first broker that answers, or empty after a lasting error. Throws if all errors were transient. */
    private Optional<Config> brokerConfigs() {
        KafkaException unanswered = null;
        for (int broker : state.onlineBrokers()) {
            try {
                return Optional.of(calls.within(TIMEOUT_PER_BROKER)
                        .configs()
                        .describe(ConfigCalls.brokerResource(broker))
                        .get());
            } catch (KafkaException e) {
                if (!AdminErrors.isTransient(e)) {
                    return Optional.empty();
                }
                unanswered = e;
            }
        }
        if (unanswered != null) {
            throw unanswered;
        }
        return Optional.empty();
    }

    private static OptionalInt intConfig(Optional<Config> configs, String key) {
        return configs
                .map(all -> all.get(key))
                .map(ConfigEntry::value)
                .filter(value -> value.matches("\\d{1,4}"))
                .stream()
                .mapToInt(Integer::parseInt)
                .findFirst();
    }
}
