// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.client.ClientGoal;
import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.io.Resource;

/**
 * The properties of the starter. An unknown name is an error, because a misspelled setting would otherwise be ignored silently.
 *
 * @param enabled Whether to enable Quorate.
 * @param topics Topics that the application needs, by name or by a key of your choice. Anything undeclared is not checked.
 * @param rules Rules for declared, matched and owned topics: 'highly-available', or individual rules as nested properties. With 'on-drift: fail' and no owned names, they apply to every topic of the cluster.
 * @param owns Names that the application owns besides its declared topics, such as 'shop.*'. Rules and patterns then apply to no other topic.
 * @param clusterId Id of the expected cluster. The application does not start with any other.
 * @param topicsFile File that declares topics and rules instead of these properties, such as 'classpath:topics.yml'.
 * @param startup Topic check at start-up.
 * @param clients Settings of the producers and consumers of the application.
 * @param health Health and metrics of the topics that the application uses.
 */
@ConfigurationProperties(prefix = "quorate", ignoreUnknownFields = false)
record QuorateProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue Map<String, TopicSettings> topics,
        @NestedConfigurationProperty @Nullable RuleSettings rules,
        @DefaultValue List<String> owns,
        @Nullable String clusterId,
        @Nullable Resource topicsFile,
        @DefaultValue StartUp startup,
        @DefaultValue Clients clients,
        @DefaultValue Health health) {

    /** Spring AOT decides the conditions of beans when the application is built, so the beans read the off switches once more. */
    boolean checksAtStart() {
        return enabled && startup.enabled();
    }

    boolean isMonitoringEnabled() {
        return enabled && health.enabled();
    }

    Clients clientsInEffect() {
        return enabled ? clients : new Clients(null, null, false);
    }

    /** What to do about topics that are not as declared. */
    enum OnDrift {
        /** Fail if a topic provides less than declared, and warn if it provides more. */
        FAIL_IF_HARMFUL,
        /** Fail only if a topic is unusable or less durable than declared, and warn of the rest, such as a shorter retention. */
        FAIL_IF_UNSAFE,
        /** Fail on any difference, and on anything that could not be verified. */
        FAIL,
        /** Log the differences and start anyway. */
        WARN
    }

    /** What to do if the cluster does not respond within the timeout. */
    enum OnUnreachable {
        /** The application does not start. */
        FAIL,
        /** The application starts, and the check continues in the background. */
        BACKGROUND
    }

    /**
     * The properties below {@code quorate.startup}.
     *
     * @param enabled Whether topics are checked when the application starts.
     * @param mode Changes that the check may make to the cluster.
     * @param timeout Overall timeout of the check.
     * @param onDrift What to do if topics are not as declared.
     * @param onUnreachable What to do if the cluster does not respond within the timeout.
     * @param inspect Whether to log warnings about the undeclared topics of listeners and Kafka Streams.
     * @param newTopics Whether NewTopic beans count as declared topics.
     * @param consents Risks to accept in mode 'reconcile', by topic name.
     */
    record StartUp(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("validate") Mode mode,
            @DefaultValue("30s") Duration timeout,
            @DefaultValue("fail-if-harmful") OnDrift onDrift,
            @DefaultValue("fail") OnUnreachable onUnreachable,
            @DefaultValue("true") boolean inspect,
            @DefaultValue("true") boolean newTopics,
            @DefaultValue Map<String, Set<Risk>> consents) {

        boolean startsWithoutCluster() {
            return onUnreachable == OnUnreachable.BACKGROUND || TrainingRun.isActive();
        }
    }

    /**
     * The properties below {@code quorate.clients}.
     *
     * @param producer Preset for the application's producers. Explicit settings take precedence.
     * @param consumer Preset for the application's consumers. Explicit settings take precedence.
     * @param audit Whether to log problems in the settings of producers and consumers.
     */
    record Clients(
            @Nullable ClientPreset producer,
            @Nullable ClientPreset consumer,
            @DefaultValue("true") boolean audit) {}

    /** The goal that a client is configured for. */
    enum ClientPreset {
        /** No loss of acknowledged records, and at-least-once processing. */
        ZERO_LOSS(ClientGoal.ZERO_LOSS),
        /** Transactions; the producer needs 'spring.kafka.producer.transaction-id-prefix'. */
        EXACTLY_ONCE(ClientGoal.EXACTLY_ONCE),
        /** Low latency and short timeouts. */
        LOW_LATENCY(ClientGoal.LOW_LATENCY),
        /** High throughput. */
        HIGH_THROUGHPUT(ClientGoal.HIGH_THROUGHPUT);

        private final ClientGoal goal;

        ClientPreset(ClientGoal goal) {
            this.goal = goal;
        }

        ClientGoal goal() {
            return goal;
        }
    }

    /**
     * The properties below {@code quorate.health}.
     *
     * @param enabled Whether to monitor the brokers and the application's topics.
     * @param interval Time between two polls.
     * @param metrics Whether to publish the results as metrics.
     */
    record Health(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("30s") Duration interval,
            @DefaultValue("true") boolean metrics) {}
}
