// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.client.Consumers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Real clients of a socket that never responds. An interrupt in the middle of {@code close} comes from their serializer. */
class InterruptedCloseTest {
    private final ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    private final Map<String, Object> settings = Map.of("bootstrap.servers", "localhost:" + silent.getLocalPort());
    private final AtomicBoolean hasInterrupted = new AtomicBoolean();

    InterruptedCloseTest() throws IOException {}

    @AfterEach
    void closeSocketAndClearInterrupt() throws IOException {
        var _ = Thread.interrupted();
        silent.close();
    }

    /** Sets the flag and throws, as each of Kafka's waits does. */
    private void interruptOnce() {
        if (hasInterrupted.compareAndSet(false, true)) {
            throw new InterruptException("closing");
        }
    }

    @Test
    void anInterruptWhileAConsumerClosesOnlyStaysSet() {
        var consumer = KafkaClients.createConsumer("test", settings, new StringDeserializer() {
            @Override
            public void close() {
                interruptOnce();
            }
        });

        Consumers.close(consumer, Duration.ofSeconds(1));

        assertThat(Thread.interrupted()).isTrue();
        assertThatThrownBy(consumer::assignment).hasMessageContaining("closed");
    }

    @Test
    void anInterruptWhileAProducerClosesOnlyStaysSet() {
        var producer = KafkaClients.createProducer("test", settings, new StringSerializer() {
            @Override
            public void close() {
                interruptOnce();
            }
        });

        producer.close(Duration.ZERO);

        assertThat(Thread.interrupted()).isTrue();
        assertThatThrownBy(() -> producer.send(new ProducerRecord<>("orders", "value")))
                .hasMessageContaining("closed");
    }

    @Test
    void anInterruptedThreadClosesAProducer() {
        var producer = KafkaClients.createProducer("test", settings, new StringSerializer());

        Thread.currentThread().interrupt();
        producer.close();

        assertThat(Thread.interrupted()).isTrue();
    }
}
