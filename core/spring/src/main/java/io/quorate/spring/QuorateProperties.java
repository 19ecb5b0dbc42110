// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.client.ClientGoal;
import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.io.Resource;

/**
 * The properties of the starter. A name that is not among them is an error, since a setting that is misspelt would be left out
 * silently.
 *
 * @param enabled Whether Quorate does anything in this application.
 * @param topics Topics that the application needs, by name or by an id of your own. What is not declared is not checked.
 * @param rules Rules for every topic of the cluster: 'highly-available', or single ones below this.
 * @param clusterId Id of the cluster that the topics are for. Any other one is refused.
 * @param topicsFile File that declares topics and rules in place of these properties, such as 'classpath:topics.yml'.
 * @param startup What happens to topics when the application starts.
 * @param clients Settings of the producers and consumers of the application.
 * @param health Health and metrics of the topics that the application uses.
 */
@ConfigurationProperties(prefix = "quorate", ignoreUnknownFields = false)
record QuorateProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue Map<String, TopicSettings> topics,
        @NestedConfigurationProperty @Nullable RuleSettings rules,
        @Nullable String clusterId,
        @Nullable Resource topicsFile,
        @DefaultValue StartUp startup,
        @DefaultValue Clients clients,
        @DefaultValue Health health) {

    /** What to do about topics that are not as declared. */
    enum OnDrift {
        /** The application does not start with less than it declared. More than declared is a warning. */
        FAIL_IF_HARMFUL,
        /** The application does not start with any difference, nor if something could not be verified. */
        FAIL,
        /** The application starts, and the log says what is wrong. */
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
     * @param mode What may be changed in the cluster.
     * @param timeout Time limit for the whole check.
     * @param onDrift What to do if topics are not as declared.
     * @param onUnreachable What to do if the cluster does not respond within the timeout.
     * @param inspect Whether the log warns about the undeclared topics of listeners and Kafka Streams.
     * @param newTopics Whether NewTopic beans count as declared topics.
     * @param consents Risks that you take in mode 'reconcile', by the name of the topic.
     */
    record StartUp(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("validate") Mode mode,
            @DefaultValue("30s") Duration timeout,
            @DefaultValue("fail-if-harmful") OnDrift onDrift,
            @DefaultValue("fail") OnUnreachable onUnreachable,
            @DefaultValue("true") boolean inspect,
            @DefaultValue("true") boolean newTopics,
            @DefaultValue Map<String, Set<Risk>> consents) {}

    /**
     * The properties below {@code quorate.clients}.
     *
     * @param producer What the producers of the application are to be good at. Settings of your own win.
     * @param consumer What the consumers of the application are to be good at. Settings of your own win.
     * @param audit Whether the log tells what is wrong with the settings of producers and consumers.
     */
    record Clients(
            @Nullable ClientPreset producer,
            @Nullable ClientPreset consumer,
            @DefaultValue("true") boolean audit) {}

    /** What a client is to be good at. */
    enum ClientPreset {
        /** Keeps what was acknowledged, processes what was read at least once. */
        ZERO_LOSS(ClientGoal.ZERO_LOSS),
        /** Transactions; the producer needs 'spring.kafka.producer.transaction-id-prefix'. */
        EXACTLY_ONCE(ClientGoal.EXACTLY_ONCE),
        /** Answers soon, and gives up soon. */
        LOW_LATENCY(ClientGoal.LOW_LATENCY),
        /** Much data. */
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
     * @param enabled Whether the brokers and the application's topics are looked at while it runs.
     * @param interval Time between two looks.
     * @param metrics Whether what is seen is shown as metrics.
     */
    record Health(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("30s") Duration interval,
            @DefaultValue("true") boolean metrics) {}
}
