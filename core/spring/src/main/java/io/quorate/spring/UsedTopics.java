// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.text.Text;
import io.quorate.observe.ClusterObservationException;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.apply.TopicInspection;
import io.quorate.topic.apply.TopicUsage;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.config.KafkaStreamsConfiguration;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.MessageListenerContainer;
import org.springframework.kafka.support.TopicPartitionOffset;

/**
 * Warns about the topics that listeners and Kafka Streams use but that are not declared. {@link TopicsAtStart} runs it before the listeners
 * start. It never stops the application, and delays it by at most {@code HEAD_START}.
 */
final class UsedTopics implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(UsedTopics.class);

    /** Listeners wait this long, because a consumer may auto-create the very topic whose name is wrong. */
    private static final Duration HEAD_START = Duration.ofSeconds(2);

    private final ConfigurableListableBeanFactory beans;
    private final Connections connections;
    private final Map<Map<String, String>, Usage> usages = new LinkedHashMap<>();
    private volatile @Nullable Thread thread;

    /** What the clients of one cluster and login use. */
    private static final class Usage {
        final Map<String, Object> configs;
        final TopicUsage.Builder topics = TopicUsage.builder();
        boolean hasUndeclared;

        Usage(Map<String, Object> configs) {
            this.configs = configs;
        }
    }

    UsedTopics(ConfigurableListableBeanFactory beans, Connections connections) {
        this.beans = beans;
        this.connections = connections;
    }

    /** Collects the topics in use, inspects them in a background thread, and closes the connections when that is done. */
    void inspect(Set<String> declared) {
        // The registry's getAllListenerContainers() would create the prototypes among the containers that are beans.
        for (KafkaListenerEndpointRegistry registry : ApplicationBeans.existing(
                        beans, KafkaListenerEndpointRegistry.class)
                .values()) {
            Stream.concat(
                            registry.getListenerContainers().stream(),
                            ApplicationBeans.existing(beans, MessageListenerContainer.class).values().stream())
                    .filter(MessageListenerContainer::isAutoStartup)
                    .forEach(container -> addListener(container, registry, declared));
        }
        ApplicationBeans.existing(beans, KafkaStreamsConfiguration.class)
                .values()
                .forEach(this::addStreams);
        usages.values().removeIf(usage -> !usage.hasUndeclared);
        if (usages.isEmpty()) {
            connections.close();
            return;
        }
        Thread inspection = new Thread(() -> report(declared), "quorate-topic-inspection");
        inspection.setDaemon(true);
        thread = inspection;
        inspection.start();
        try {
            inspection.join(HEAD_START.toMillis());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void addListener(
            MessageListenerContainer container, KafkaListenerEndpointRegistry registry, Set<String> declared) {
        // A custom factory may not tell its settings, and then its cluster is unknown.
        ConsumerFactory<?, ?> factory = ClientFactories.consumers(container)
                .filter(DefaultKafkaConsumerFactory.class::isInstance)
                .orElse(null);
        if (factory == null) {
            return;
        }
        Map<String, Object> configs = new HashMap<>(factory.getConfigurationProperties());
        configs.putAll(asMap(container.getContainerProperties().getKafkaConsumerProperties()));
        Usage usage = usage(configs);
        // A container for a retry topic names its main listener, from whose topics it gets the failed records.
        List<String> mainTopics = Optional.ofNullable(container.getMainListenerId())
                .map(registry::getListenerContainer)
                .map(UsedTopics::topics)
                .orElse(List.of());
        for (String topic : topics(container)) {
            usage.hasUndeclared |= !declared.contains(topic);
            usage.topics.consumes(topic);
            // If the main listener has several topics, take the longest one that the retry topic's name contains.
            mainTopics.stream()
                    .filter(main -> !main.equals(topic) && (mainTopics.size() == 1 || topic.contains(main)))
                    .max(Comparator.comparingInt(String::length))
                    .ifPresent(main -> usage.topics.retries(main, topic));
        }
    }

    private static List<String> topics(MessageListenerContainer container) {
        ContainerProperties properties = container.getContainerProperties();
        return Stream.concat(
                        Stream.ofNullable(properties.getTopics()).flatMap(Stream::of),
                        Stream.ofNullable(properties.getTopicPartitions())
                                .flatMap(Stream::of)
                                .map(TopicPartitionOffset::getTopic))
                .distinct()
                .toList();
    }

    private void addStreams(KafkaStreamsConfiguration streams) {
        Map<String, Object> configs = adminSettings(streams);
        String factor =
                String.valueOf(configs.getOrDefault("replication.factor", -1)).trim();
        if (configs.containsKey("application.id") && factor.matches("-?\\d{1,4}")) {
            Usage usage = usage(configs);
            usage.topics.streams(String.valueOf(configs.get("application.id")), Integer.parseInt(factor));
            usage.hasUndeclared = true;
        }
    }

    /** Kafka Streams gives its {@code Admin} the keys with the prefix {@code admin.}, too. */
    static Map<String, Object> adminSettings(KafkaStreamsConfiguration streams) {
        Map<String, Object> all = asMap(streams.asProperties());
        Map.copyOf(all).forEach((key, value) -> {
            if (key.startsWith("admin.")) {
                all.put(key.substring("admin.".length()), value);
            }
        });
        return all;
    }

    private Usage usage(Map<String, Object> configs) {
        return usages.computeIfAbsent(ClientSource.identity(configs), key -> new Usage(configs));
    }

    private static Map<String, Object> asMap(Properties properties) {
        Map<String, Object> map = new HashMap<>();
        properties.forEach((key, value) -> map.put(String.valueOf(key), value));
        return map;
    }

    private void report(Set<String> declared) {
        try (connections) {
            usages.values().forEach(usage -> report(usage, declared));
        } catch (OperationInterruptedException _) {
            LOGGER.debug("The application closed before its topics were inspected.");
        }
    }

    private void report(Usage usage, Set<String> declared) {
        TopicInspection found;
        try {
            found = connections.call(usage.configs, (topics, timeout) -> topics.inspect(usage.topics.build(), timeout));
        } catch (ClusterObservationException | KafkaException | IllegalArgumentException e) {
            LOGGER.warn("The topics of listeners and Kafka Streams were not inspected: {}", e.getMessage());
            return;
        }
        found.warnings().forEach(LOGGER::warn);
        String yaml = found.declarations().policies().stream()
                .filter(policy -> !declared.contains(policy.subject()))
                .map(UsedTopics::yaml)
                .collect(Collectors.joining());
        if (!yaml.isEmpty()) {
            LOGGER.info(
                    "Listeners use Kafka topics that are not declared. This YAML declares their current settings;"
                            + " update it after any fix:\n\nquorate:\n  topics:\n{}",
                    yaml);
        }
    }

    static String yaml(TopicPolicy policy) {
        String name = policy.subject();
        // YAML and Spring would read other keys as numbers, booleans or paths.
        boolean plain = name.matches("[a-z][a-z0-9-]*") && !name.matches("true|false|y|n|yes|no|on|off|null");
        StringBuilder text = new StringBuilder("    ")
                .append(plain ? name : "\"[" + name + "]\"")
                .append(":\n");
        policy.partitions()
                .ifPresent(range -> text.append("      partitions: ")
                        .append(range.minimum())
                        .append('\n'));
        policy.replicationFactor()
                .ifPresent(factor ->
                        text.append("      replication-factor: ").append(factor).append('\n'));
        policy.configs()
                .forEach((key, value) -> text.append("      configs.")
                        .append(key)
                        .append(": ")
                        .append(quoted(value))
                        .append('\n'));
        return text.toString();
    }

    /** Only double quotes have escapes, which a value with a line break or another control character needs. */
    private static String quoted(String value) {
        return Text.printable(value).equals(value)
                ? "'" + value.replace("'", "''") + "'"
                : '"' + Text.printable(value.replace("\\", "\\\\").replace("\"", "\\\"")) + '"';
    }

    @Override
    public void close() {
        Thread inspection = thread;
        if (inspection != null) {
            inspection.interrupt();
        }
    }
}
