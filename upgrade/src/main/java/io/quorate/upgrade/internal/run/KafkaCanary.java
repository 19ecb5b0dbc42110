// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.Reply;
import io.quorate.internal.admin.UsableReplicas;
import io.quorate.internal.admin.WriteMode;
import io.quorate.internal.client.Consumers;
import io.quorate.internal.connection.ClientSettings;
import io.quorate.internal.connection.Diagnoses;
import io.quorate.internal.connection.KafkaClients;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * The {@link Canary} of a run whose user has named a canary topic. Each check writes one record with {@code acks=all} to every partition,
 * and expects to read it at the acknowledged offset. A new topic gets as many partitions as there are brokers. The topic is not deleted.
 */
public final class KafkaCanary implements Canary {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(500);

    private final String topic;
    private final Map<String, Object> clientConfig;
    /** For each partition, the offset from which the next check reads. */
    private final Map<TopicPartition, Long> nextReadOffsets = new HashMap<>();

    private Optional<Producer<String, String>> producer = Optional.empty();
    private Optional<Consumer<String, String>> consumer = Optional.empty();
    private Optional<Admin> admin = Optional.empty();
    private int partitionCount;
    /** The number of the current check, which is also the value of its records. */
    private int round;

    public KafkaCanary(String topic, Map<String, Object> clientConfig) {
        this.topic = topic;
        this.clientConfig = Diagnoses.attachTo(clientConfig);
    }

    @Override
    public List<Problem> tryCreateTopic() {
        boolean isUnanswered = false;
        try {
            Admin client = admin.orElseGet(() -> ClientSettings.of(clientConfig).createAdmin("canary", TIMEOUT));
            admin = Optional.of(client);
            partitionCount = describeOrCreateTopic(new AdminCalls(client, TIMEOUT));
            return List.of();
        } catch (KafkaException e) {
            isUnanswered = AdminErrors.classify(e) == AdminErrors.Kind.OUTCOME_UNKNOWN;
            // These errors are temporary, so the caller polls again. That includes an unknown server error, which
            // brokers in a migration return while the controller changes (observed on 3.9.2).
            if (AdminErrors.isTransient(e)
                    || AdminErrors.classify(e) == AdminErrors.Kind.ALREADY_DONE
                    || AdminErrors.isUnknownServerError(e)) {
                return List.of(
                        problem(e).withMessage("Kafka could not create " + topic + " yet: " + AdminErrors.reason(e)));
            }
            throw e;
        } finally {
            // Keep the client after an unanswered request. While ZooKeeper is down, such a request holds a request
            // handler of the broker, and each new client would hold more.
            if (!isUnanswered) {
                closeAdmin();
            }
        }
    }

    private Problem problem(KafkaException error) {
        return AdminErrors.problem(new Subject.Topic(topic), error);
    }

    private void closeAdmin() {
        admin.ifPresent(client -> client.close(Duration.ZERO));
        admin = Optional.empty();
    }

    /**
     * Creates the topic unless it exists, and returns its partition count. Reads before it writes, so it can be repeated after any error.
     */
    public int describeOrCreateTopic(AdminCalls calls) {
        Reply<Integer> existing = calls.topics()
                .describe(List.of(topic), found -> found.partitions().size())
                .only();
        if (existing.error()
                .filter(error -> AdminErrors.classify(error) == AdminErrors.Kind.NOT_FOUND)
                .isEmpty()) {
            return existing.get();
        }
        int brokerCount = calls.cluster().describe().get().nodes().size();
        return UsableReplicas.createWithUpTo(Math.min(3, brokerCount), replicas -> {
            AdminErrors.throwFirst(calls.topics()
                    .create(List.of(new NewTopic(topic, brokerCount, (short) replicas)), WriteMode.APPLY));
            return brokerCount;
        });
    }

    @Override
    public void openClients() {
        // Close the clients that an earlier attempt has left open.
        close();
        ClientSettings settings = ClientSettings.of(clientConfig);
        Map<String, Object> producerConfig = settings.forSingleRecordProducer(TIMEOUT, Duration.ofSeconds(5));
        // Idempotence needs an ACL of its own on old clusters, and a single record per partition can do without it.
        producerConfig.put("enable.idempotence", false);
        producer = Optional.of(KafkaClients.createProducer("canary", producerConfig, new StringSerializer()));
        Map<String, Object> consumerConfig =
                settings.forConsumer(TIMEOUT.dividedBy(2), IsolationLevel.READ_UNCOMMITTED, POLL_TIMEOUT);
        consumerConfig.put("auto.offset.reset", "latest");
        Consumer<String, String> reader =
                KafkaClients.createConsumer("canary", consumerConfig, new StringDeserializer());
        consumer = Optional.of(reader);
        List<TopicPartition> partitions = IntStream.range(0, partitionCount)
                .mapToObj(index -> new TopicPartition(topic, index))
                .toList();
        reader.assign(partitions);
        nextReadOffsets.putAll(reader.endOffsets(partitions, TIMEOUT));
    }

    @Override
    public List<Problem> writeAndReadBack() {
        round++;
        String operation = "WRITE";
        try {
            Map<TopicPartition, Long> writtenOffsets = writeToEachPartition();
            operation = "READ";
            return readBack(writtenOffsets);
        } catch (KafkaException e) {
            return List.of(problem(e)
                    .withMessage(
                            "The canary topic " + topic + " could not be written and read: " + AdminErrors.reason(e)
                                    + (AdminErrors.isMissingAcl(e)
                                            ? " Missing ACL: " + operation + " on topic " + topic + "."
                                            : "")));
        }
    }

    /** Writes one record to each partition, and returns the acknowledged offsets. */
    private Map<TopicPartition, Long> writeToEachPartition() {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (TopicPartition partition : nextReadOffsets.keySet()) {
            producer.ifPresent(writer -> sent.add(
                    writer.send(new ProducerRecord<>(topic, partition.partition(), null, String.valueOf(round)))));
        }
        Map<TopicPartition, Long> writtenOffsets = new HashMap<>();
        for (Future<RecordMetadata> future : sent) {
            RecordMetadata metadata = awaitAcknowledgement(future);
            writtenOffsets.put(new TopicPartition(topic, metadata.partition()), metadata.offset());
        }
        return writtenOffsets;
    }

    private static RecordMetadata awaitAcknowledgement(Future<RecordMetadata> future) {
        try {
            return future.get(TIMEOUT.plusSeconds(10).toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KafkaException kafkaError ? kafkaError : new KafkaException(e.getCause());
        } catch (TimeoutException e) {
            throw new KafkaException("timed out waiting for the acknowledgement", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new org.apache.kafka.common.errors.InterruptException(e);
        }
    }

    /**
     * Polls until each written record was read at its offset, or the time is up. Returns a sentence that names the missing ones, if any.
     */
    private List<Problem> readBack(Map<TopicPartition, Long> writtenOffsets) {
        Consumer<String, String> reader = consumer.orElseThrow();
        nextReadOffsets.forEach(reader::seek);
        Map<TopicPartition, Long> readOffsets = new HashMap<>();
        for (int polls = 0;
                polls < TIMEOUT.toMillis() / POLL_TIMEOUT.toMillis() && readOffsets.size() < writtenOffsets.size();
                polls++) {
            for (ConsumerRecord<String, String> record : reader.poll(POLL_TIMEOUT)) {
                TopicPartition partition = new TopicPartition(topic, record.partition());
                if (String.valueOf(round).equals(record.value())
                        && record.offset() == writtenOffsets.getOrDefault(partition, -1L)) {
                    readOffsets.put(partition, record.offset());
                }
            }
        }
        writtenOffsets.forEach((partition, offset) -> nextReadOffsets.put(partition, offset + 1));
        List<String> lost = writtenOffsets.entrySet().stream()
                .filter(entry -> !readOffsets.containsKey(entry.getKey()))
                .map(entry -> entry.getKey() + " offset " + entry.getValue())
                .sorted()
                .collect(Collectors.toList());
        return lost.isEmpty()
                ? List.of()
                : List.of(Reason.of(
                        Problem.Kind.FAILED,
                        new Subject.Topic(topic),
                        "Canary records were acknowledged but cannot be read: " + lost + "."));
    }

    @Override
    public void close() {
        closeAdmin();
        try {
            producer.ifPresent(client -> client.close(Duration.ofSeconds(5)));
        } finally {
            consumer.ifPresent(client -> Consumers.close(client, Duration.ofSeconds(5)));
        }
    }
}
