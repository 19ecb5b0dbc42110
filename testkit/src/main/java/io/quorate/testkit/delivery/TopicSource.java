// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/** Writes items to a topic with an idempotent producer. It is the source of a check with {@link DeliveryCheck#inputTopic}. */
final class TopicSource implements Source {
    static final String TRANSACTIONAL_ID_PREFIX = "quorate-delivery-check-";

    private final Map<String, Object> config;
    private final Function<Item, ProducerRecord<String, byte[]>> records;
    private final Producer<String, byte[]> producer;
    private volatile @Nullable Producer<String, byte[]> transactional;

    TopicSource(Map<String, Object> clientConfig, Function<Item, ProducerRecord<String, byte[]>> records) {
        this.records = records;
        this.config = new HashMap<>(clientConfig);
        config.put("acks", "all");
        config.put("enable.idempotence", true);
        config.put("linger.ms", 20);
        config.put("max.block.ms", 8_000);
        // A frozen leader is noticed only by this timeout.
        config.put("request.timeout.ms", 5_000);
        config.put("delivery.timeout.ms", 30_000);
        this.producer = producer(config);
    }

    private static Producer<String, byte[]> producer(Map<String, Object> config) {
        return new KafkaProducer<>(config, new StringSerializer(), new ByteArraySerializer());
    }

    @Override
    public Future<?> put(Item item) {
        return producer.send(records.apply(item));
    }

    /** Returns when the item is in the log and its transaction is aborted. No commit is ever requested. */
    synchronized void putAndAbort(Item item) throws InterruptedException, ExecutionException {
        Producer<String, byte[]> client = transactional;
        boolean usable = false;
        try {
            if (client == null) {
                Map<String, Object> own = new HashMap<>(config);
                own.put("transactional.id", TRANSACTIONAL_ID_PREFIX + UUID.randomUUID());
                own.put("transaction.timeout.ms", 30_000);
                client = producer(own);
                transactional = client;
                client.initTransactions();
            }
            client.beginTransaction();
            client.send(records.apply(item)).get();
            client.abortTransaction();
            usable = true;
        } finally {
            if (!usable && client != null) {
                transactional = null;
                client.close(Duration.ZERO);
            }
        }
    }

    @Override
    public void close() {
        // On an interrupted thread a producer's close throws, and the caller would not close its consumers.
        boolean interrupted = Thread.interrupted();
        try {
            producer.close(Duration.ZERO);
        } finally {
            Producer<String, byte[]> client = transactional;
            if (client != null) {
                client.close(Duration.ZERO);
            }
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
