// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load;

import io.quorate.testkit.load.internal.client.TransactionShape;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerConfig;

/**
 * One producer of a {@link Workload}: its name, its configs and, if it is transactional, when it commits and aborts. A workload sends and
 * consumes test records, and returns a report of lost, duplicated and reordered records.
 *
 * <p>Immutable: configuration methods return a modified copy.
 */
public final class ProducerSpec {
    private static final Set<String> RESERVED_KEYS =
            Set.of(ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG, ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG);

    private final String name;
    private final Map<String, Object> settings;
    private final TransactionShape shape;

    private ProducerSpec(String name, Map<String, Object> settings, TransactionShape shape) {
        this.name = name;
        this.settings = Map.copyOf(settings);
        this.shape = shape;
        validate();
    }

    /**
     * Returns an idempotent producer with {@code acks=all}.
     *
     * @param name the producer's name in the report; unique within the workload
     * @return the producer
     */
    public static ProducerSpec idempotent(String name) {
        return of(name, Map.of(ProducerConfig.ACKS_CONFIG, "all", ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, "true"));
    }

    /**
     * Returns a transactional producer. It ends a transaction after 100 records or one second, whichever comes first, and deliberately
     * aborts every tenth transaction.
     *
     * @param transactionalId the {@code transactional.id}, which no other producer of the cluster may use. The report uses this id as the
     *     producer's name
     * @return the producer
     */
    public static ProducerSpec transactional(String transactionalId) {
        return idempotent(transactionalId).with(ProducerConfig.TRANSACTIONAL_ID_CONFIG, transactionalId);
    }

    /**
     * Returns a producer with custom settings, for example {@code acks=1}. The producer is transactional if the settings include a
     * {@code transactional.id}.
     *
     * @param name the producer's name in the report; unique within the workload
     * @param settings the producer configs. By default, {@code max.block.ms} is 5 seconds and {@code transaction.timeout.ms} is 20 seconds,
     *     so that a workload can be stopped while its cluster is down. All other configs have Kafka's defaults
     * @return the producer
     * @throws IllegalArgumentException if the settings include a serializer or {@code acks=0}. With {@code acks=0}, no record would ever be
     *     acknowledged
     */
    public static ProducerSpec of(String name, Map<String, ?> settings) {
        return new ProducerSpec(name, Map.copyOf(settings), TransactionShape.DEFAULT);
    }

    /**
     * Returns a copy with a producer config added or replaced.
     *
     * @param key the producer config key
     * @param value its value
     * @return the changed producer
     * @throws IllegalArgumentException if {@link #of(String, Map)} would reject the setting
     */
    public ProducerSpec with(String key, Object value) {
        Map<String, Object> changed = new LinkedHashMap<>(settings);
        changed.put(key, value);
        return new ProducerSpec(name, changed, shape);
    }

    /**
     * Returns a copy with different transaction limits. Has no effect without a {@code transactional.id}.
     *
     * @param records the maximum number of records per transaction; at least 1
     * @param atMost the maximum time that a transaction stays open; must be positive
     * @return the changed producer
     * @throws IllegalArgumentException if a value is out of its range
     */
    public ProducerSpec transactionEvery(int records, Duration atMost) {
        return new ProducerSpec(name, settings, new TransactionShape(records, atMost, shape.abortEvery()));
    }

    /**
     * Returns a copy that deliberately aborts some of its transactions.
     *
     * @param transactions how often to abort; for example, 10 aborts every tenth transaction, and 0 aborts none
     * @return the changed producer
     * @throws IllegalArgumentException if the value is negative
     */
    public ProducerSpec abortEvery(int transactions) {
        return new ProducerSpec(name, settings, new TransactionShape(shape.records(), shape.atMost(), transactions));
    }

    /** {@return the producer's name in the report} */
    public String name() {
        return name;
    }

    /** {@return the settings that were given, as an unmodifiable map} */
    public Map<String, Object> settings() {
        return settings;
    }

    /** {@return whether this producer has a {@code transactional.id}, and therefore writes in transactions} */
    public boolean isTransactional() {
        return settings.containsKey(ProducerConfig.TRANSACTIONAL_ID_CONFIG);
    }

    TransactionShape shape() {
        return shape;
    }

    /** {@return the producer's name and kind} The settings are omitted because they may contain secrets. */
    @Override
    public String toString() {
        return (isTransactional() ? "transactional producer " : "producer ") + name;
    }

    private void validate() {
        if (name.isBlank()) {
            throw new IllegalArgumentException("A producer of a workload needs a name, found \"%s\".".formatted(name));
        }
        for (String key : settings.keySet()) {
            if (RESERVED_KEYS.contains(key)) {
                throw new IllegalArgumentException(
                        "Producer %s sets %s=%s, but the workload writes its own records. Leave it out."
                                .formatted(name, key, settings.get(key)));
            }
        }
        if ("0".equals(String.valueOf(settings.get(ProducerConfig.ACKS_CONFIG)))) {
            throw new IllegalArgumentException(
                    "Producer %s sets acks=0, under which no record is ever acknowledged and".formatted(name)
                            + " nothing could be verified. Use acks=1 or acks=all.");
        }
    }
}
