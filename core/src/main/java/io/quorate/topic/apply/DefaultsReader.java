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

/** Finds out what a cluster gives a new topic, with no more ACLs than it takes to create one. */
final class DefaultsReader {
    private static final String DEFAULT_FACTOR = "default.replication.factor";

    /** One frozen broker must leave time to ask another. */
    private static final Duration PER_BROKER = Duration.ofSeconds(2);

    private final AdminCalls calls;
    private final ClusterState state;

    DefaultsReader(AdminCalls calls, ClusterState state) {
        this.calls = calls;
        this.state = state;
    }

    /**
     * {@code topics} do not exist, and serve as names for previews.
     *
     * @throws KafkaException after a transient error, which must not lead to a weaker topic
     */
    Defaults read(List<String> topics) {
        String topic = topics.get(0);
        CreationPreview preview = preview(topic, Create.CLUSTER_DEFAULT);
        // Another instance of the application may be creating the same topics, or the principal may create only some.
        for (int next = 1; next < topics.size() && isAboutTheName(preview); next++) {
            topic = topics.get(next);
            preview = preview(topic, Create.CLUSTER_DEFAULT);
        }
        if (preview.hasTooFewBrokers() && preview(topic, 1).hasTooFewBrokers()) {
            throw new NotEnoughReplicasException("The controller reports no active broker.");
        }
        int brokers = brokers(topic);
        OptionalInt factor = preview.hasTooFewBrokers() ? OptionalInt.of(brokers + 1) : preview.replicationFactor();
        OptionalInt minIsr = number(preview.configs(), ReplicaChoice.MIN_ISR);
        if (factor.isPresent() && minIsr.orElse(0) >= ReplicaChoice.IN_SYNC) {
            return new Defaults(factor, minIsr, brokers);
        }
        // The controller decides the factor, but each broker enforces its own min.insync.replicas, which may be higher.
        Optional<Config> broker = brokerConfigs();
        return new Defaults(
                factor.isPresent() ? factor : number(broker, DEFAULT_FACTOR),
                IntStream.concat(minIsr.stream(), number(broker, ReplicaChoice.MIN_ISR).stream())
                        .max(),
                brokers);
    }

    /** Before 4.0, clients cannot list stopped brokers. The controller counts them when it places replicas. */
    private int brokers(String topic) {
        int brokers = state.brokers().orElse(List.of()).size();
        while (!state.brokers().isComplete()
                && brokers <= ReplicaChoice.REPLICAS
                && preview(topic, brokers + 1).error().isEmpty()) {
            brokers++;
        }
        return brokers;
    }

    private CreationPreview preview(String topic, int factor) {
        CreationPreview preview = CreationPreview.of(calls, topic, factor);
        preview.error().filter(AdminErrors::isTransient).ifPresent(error -> {
            throw error;
        });
        return preview;
    }

    private static boolean isAboutTheName(CreationPreview preview) {
        return preview.error()
                .map(AdminErrors::classify)
                .filter(kind -> kind == AdminErrors.Kind.ALREADY_DONE || kind == AdminErrors.Kind.DENIED)
                .isPresent();
    }

    private Optional<Config> brokerConfigs() {
        KafkaException unanswered = null;
        for (int broker : state.onlineBrokers()) {
            try {
                return Optional.of(calls.within(PER_BROKER)
                        .configs()
                        .describe(ConfigCalls.broker(broker))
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

    private static OptionalInt number(Optional<Config> configs, String key) {
        return configs
                .map(all -> all.get(key))
                .map(ConfigEntry::value)
                .filter(value -> value.matches("\\d{1,4}"))
                .stream()
                .mapToInt(Integer::parseInt)
                .findFirst();
    }
}
