// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.Nullable;

/** An application with a plain consumer. It stops between two records, without a last commit, as in a crash. */
final class Worker {
    enum Commit {
        BEFORE_PROCESSING,
        AFTER_PROCESSING
    }

    private static final Duration WORK = Duration.ofMillis(60);

    final List<String> processed = new CopyOnWriteArrayList<>();
    private final Map<String, Object> config;
    private final String topic;
    private final Commit commit;
    private volatile boolean running;
    private @Nullable Thread thread;

    Worker(Map<String, Object> clientConfig, String topic, Commit commit) {
        this.topic = topic;
        this.commit = commit;
        this.config = new HashMap<>(clientConfig);
        config.put("group.id", topic);
        config.put("enable.auto.commit", false);
        config.put("auto.offset.reset", "earliest");
        config.put("isolation.level", "read_committed");
    }

    void start() {
        running = true;
        thread = new Thread(this::consume, topic);
        thread.start();
    }

    void stop() throws InterruptedException {
        running = false;
        if (thread != null) {
            thread.join(90_000);
        }
    }

    private void consume() {
        try (Consumer<String, String> consumer =
                new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            while (running) {
                ConsumerRecords<String, String> records = consumer.poll(Duration.ofMillis(200));
                commitIf(consumer, !records.isEmpty() && commit == Commit.BEFORE_PROCESSING);
                for (ConsumerRecord<String, String> record : records) {
                    if (!running) {
                        return;
                    }
                    LockSupport.parkNanos(WORK.toNanos());
                    processed.add(record.value());
                }
                commitIf(consumer, !records.isEmpty() && commit == Commit.AFTER_PROCESSING);
            }
        }
    }

    private static void commitIf(Consumer<String, String> consumer, boolean now) {
        try {
            if (now) {
                consumer.commitSync();
            }
        } catch (CommitFailedException | RebalanceInProgressException | TimeoutException e) {
            // The next commit covers these records, or they are delivered again.
        }
    }
}
