// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import io.quorate.testkit.cluster.Role;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.extension.ParameterResolutionException;

/**
 * Creates topics and waits until they can be used: brokers learn of a topic after the controller has created it. {@link DeclaredTopics} and
 * {@link InjectedTopic} use it.
 */
record TopicCreation(TestCluster cluster, List<NewTopic> topics) {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Waits until one broker reports all replicas in sync. Other brokers may be down. */
    void create() {
        create(List.of());
    }

    /** Also waits until every broker knows every leader. All brokers must be running. */
    void createOnAllBrokers() {
        create(List.of(cluster.bootstrapServers().split(",")));
    }

    private void create(List<String> brokers) {
        try {
            cluster.admin().createTopics(topics).all().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            await(this::areInSync, "not all replicas were in sync");
            for (String broker : brokers) {
                await(() -> areKnownTo(broker), "the broker at " + broker + " did not know all leaders");
            }
        } catch (ExecutionException | TimeoutException | KafkaException e) {
            throw failure(
                    e.getMessage() == null ? "no response within " + TIMEOUT.toSeconds() + " s" : e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failure("the thread was interrupted", e);
        }
    }

    private static void await(Condition condition, String otherwise)
            throws InterruptedException, ExecutionException, TimeoutException {
        Time time = Time.system();
        long deadline = time.nanos() + TIMEOUT.toNanos();
        while (!condition.holds()) {
            if (time.nanos() - deadline > 0) {
                throw new TimeoutException(otherwise + " after " + TIMEOUT.toSeconds() + " s");
            }
            time.sleep(Duration.ofMillis(20));
        }
    }

    private boolean areInSync() throws InterruptedException, ExecutionException, TimeoutException {
        try {
            return cluster
                    .admin()
                    .describeTopics(topics.stream().map(NewTopic::name).toList())
                    .allTopicNames()
                    .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .values()
                    .stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .allMatch(one -> one.leader() != null
                            && one.isr().size() == one.replicas().size());
        } catch (ExecutionException e) {
            if (e.getCause() instanceof UnknownTopicOrPartitionException) {
                return false;
            }
            throw e;
        }
    }

    /**
     * Whether this broker knows the leaders of all partitions. The check uses a new consumer, which sends its first request to its
     * bootstrap server; an admin client would ask any broker.
     */
    private boolean areKnownTo(String broker) {
        Map<String, Object> config = cluster.clientConfig();
        config.put(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, broker);
        config.put(ConsumerConfig.ENABLE_METRICS_PUSH_CONFIG, false);
        try (Consumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            Map<String, List<PartitionInfo>> known = consumer.listTopics(TIMEOUT);
            return topics.stream()
                    .allMatch(topic -> topic.numPartitions()
                            == known.getOrDefault(topic.name(), List.of()).stream()
                                    .filter(one -> one.leader() != null
                                            && !one.leader().isEmpty())
                                    .count());
        }
    }

    private ParameterResolutionException failure(String reason, Exception cause) {
        long brokers = cluster.nodes().stream()
                .filter(node -> node.roles().contains(Role.BROKER))
                .count();
        return new ParameterResolutionException(
                "Could not create %s %s on a cluster with %s %s: %s"
                        .formatted(
                                topics.size() == 1 ? "topic" : "topics",
                                topics.stream().map(NewTopic::name).collect(Collectors.joining(", ")),
                                brokers,
                                brokers == 1 ? "broker" : "brokers",
                                reason),
                cause);
    }

    @FunctionalInterface
    private interface Condition {
        boolean holds() throws InterruptedException, ExecutionException, TimeoutException;
    }
}
