// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import io.quorate.internal.admin.ClusterPin;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.ClusterResourceListener;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * Tests the cluster of a producer against the {@link ClusterPin}s. Kafka tells a serializer the cluster id of each metadata response, on
 * the thread that sends the records. Thread-safe.
 */
final class PinningSerializer<T> implements Serializer<T>, ClusterResourceListener {
    private final Serializer<T> format;
    private final ClientContext context;
    private volatile Runnable onRefusal = () -> {};
    private volatile @Nullable KafkaException refusal;

    PinningSerializer(Serializer<T> format, ClientContext context) {
        this.format = format;
        this.context = context;
    }

    @Override
    public void onUpdate(ClusterResource cluster) {
        ClusterPin.refusal(context, cluster.clusterId()).ifPresent(error -> {
            refusal = error;
            onRefusal.run();
        });
    }

    void onRefusal(Runnable action) {
        onRefusal = action;
    }

    void throwIfRefused() {
        KafkaException error = refusal;
        if (error != null) {
            throw error;
        }
    }

    @Override
    public byte[] serialize(String topic, T data) {
        return format.serialize(topic, data);
    }

    @Override
    public byte[] serialize(String topic, Headers headers, T data) {
        return format.serialize(topic, headers, data);
    }
}
