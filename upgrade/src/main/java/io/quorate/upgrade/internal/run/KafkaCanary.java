// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.internal.Consumers;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.ClientSettings;
import io.quorate.internal.admin.KafkaClients;
import io.quorate.internal.admin.Reply;
import io.quorate.internal.admin.WriteMode;
import io.quorate.internal.connection.Diagnoses;
import io.quorate.internal.text.Reasons;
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

/** A record to each partition of a topic of its own, with {@code acks=all}, and all of them read back. */
public final class KafkaCanary implements Canary {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration POLL = Duration.ofMillis(500);

    private final String topic;
    private final Map<String, Object> clientConfig;
    private final Map<TopicPartition, Long> next = new HashMap<>();
    private Optional<Producer<String, String>> producer = Optional.empty();
    private Optional<Consumer<String, String>> consumer = Optional.empty();
    private Optional<Admin> admin = Optional.empty();
    private int partitionCount;
    private int round;

    public KafkaCanary(String topic, Map<String, Object> clientConfig) {
        this.topic = topic;
        this.clientConfig = Diagnoses.attachTo(clientConfig);
    }

    /** While the controller changes, brokers in a migration speak of an unexpected error of the server (seen on 3.9.2). */
    @Override
    public List<String> createTopic() {
        boolean unanswered = false;
        try {
            Admin client = admin.orElseGet(() -> ClientSettings.of(clientConfig).admin("canary", PATIENCE));
            admin = Optional.of(client);
            partitionCount = describeOrCreate(new AdminCalls(client, PATIENCE));
            return List.of();
        } catch (KafkaException e) {
            unanswered = AdminErrors.classify(e) == AdminErrors.Kind.OUTCOME_UNKNOWN;
            if (AdminErrors.isTransient(e)
                    || AdminErrors.classify(e) == AdminErrors.Kind.ALREADY_DONE
                    || AdminErrors.isUnknownServerError(e)) {
                return List.of("Kafka could not create " + topic + " yet: " + AdminErrors.reason(e));
            }
            throw e;
        } finally {
            // While ZooKeeper is down, each new client would hold more request handlers.
            if (!unanswered) {
                closeAdmin();
            }
        }
    }

    private void closeAdmin() {
        admin.ifPresent(one -> one.close(Duration.ZERO));
        admin = Optional.empty();
    }

    /** Returns the partition count. Reads before it writes, so it can be repeated after any error. */
    public int describeOrCreate(AdminCalls calls) {
        Reply<Integer> existing = calls.topics()
                .describe(List.of(topic), found -> found.partitions().size())
                .only();
        if (existing.error()
                .filter(error -> AdminErrors.classify(error) == AdminErrors.Kind.NOT_FOUND)
                .isEmpty()) {
            return existing.get();
        }
        int brokers = calls.cluster().describe().get().nodes().size();
        AdminErrors.throwFirst(calls.topics()
                .create(List.of(new NewTopic(topic, brokers, (short) Math.min(3, brokers))), WriteMode.APPLY));
        return brokers;
    }

    @Override
    public void prepare() {
        close(); // what an earlier attempt left
        ClientSettings settings = ClientSettings.of(clientConfig);
        Map<String, Object> producing = settings.forProducerWithin(PATIENCE, Duration.ofSeconds(5));
        producing.put("enable.idempotence", false); // needs a right of its own on old clusters; one record needs none
        producer = Optional.of(KafkaClients.producer("canary", producing, new StringSerializer()));
        Map<String, Object> consuming =
                settings.forConsumer(PATIENCE.dividedBy(2), IsolationLevel.READ_UNCOMMITTED, POLL);
        consuming.put("auto.offset.reset", "latest");
        Consumer<String, String> reader = KafkaClients.consumer("canary", consuming, new StringDeserializer());
        consumer = Optional.of(reader);
        List<TopicPartition> partitions = IntStream.range(0, partitionCount)
                .mapToObj(index -> new TopicPartition(topic, index))
                .toList();
        reader.assign(partitions);
        next.putAll(reader.endOffsets(partitions, PATIENCE));
    }

    @Override
    public List<String> check() {
        round++;
        String operation = "WRITE";
        try {
            Map<TopicPartition, Long> written = write();
            operation = "READ";
            return read(written);
        } catch (KafkaException e) {
            return List.of(Reasons.from(
                    "The canary topic " + topic + " could not be written and read: " + AdminErrors.reason(e)
                            + (AdminErrors.isMissingAcl(e)
                                    ? " Missing ACL: " + operation + " on topic " + topic + "."
                                    : ""),
                    AdminErrors.reason(e)));
        }
    }

    private Map<TopicPartition, Long> write() {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (TopicPartition partition : next.keySet()) {
            producer.ifPresent(to ->
                    sent.add(to.send(new ProducerRecord<>(topic, partition.partition(), null, String.valueOf(round)))));
        }
        Map<TopicPartition, Long> written = new HashMap<>();
        for (Future<RecordMetadata> one : sent) {
            RecordMetadata where = get(one);
            written.put(new TopicPartition(topic, where.partition()), where.offset());
        }
        return written;
    }

    private static RecordMetadata get(Future<RecordMetadata> future) {
        try {
            return future.get(PATIENCE.plusSeconds(10).toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KafkaException known ? known : new KafkaException(e.getCause());
        } catch (TimeoutException e) {
            throw new KafkaException("timed out waiting for the acknowledgement", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new org.apache.kafka.common.errors.InterruptException(e);
        }
    }

    private List<String> read(Map<TopicPartition, Long> written) {
        Consumer<String, String> reader = consumer.orElseThrow();
        next.forEach(reader::seek);
        Map<TopicPartition, Long> seen = new HashMap<>();
        for (int polls = 0; polls < PATIENCE.toMillis() / POLL.toMillis() && seen.size() < written.size(); polls++) {
            for (ConsumerRecord<String, String> record : reader.poll(POLL)) {
                TopicPartition partition = new TopicPartition(topic, record.partition());
                if (String.valueOf(round).equals(record.value())
                        && record.offset() == written.getOrDefault(partition, -1L)) {
                    seen.put(partition, record.offset());
                }
            }
        }
        written.forEach((partition, offset) -> next.put(partition, offset + 1));
        List<String> lost = written.entrySet().stream()
                .filter(entry -> !seen.containsKey(entry.getKey()))
                .map(entry -> entry.getKey() + " offset " + entry.getValue())
                .sorted()
                .collect(Collectors.toList());
        return lost.isEmpty()
                ? List.of()
                : List.of("Canary records were acknowledged but cannot be read: " + lost + ".");
    }

    @Override
    public void close() {
        closeAdmin();
        try {
            producer.ifPresent(one -> one.close(Duration.ofSeconds(5)));
        } finally {
            consumer.ifPresent(one -> Consumers.close(one, Duration.ofSeconds(5)));
        }
    }
}
