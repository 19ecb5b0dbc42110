// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.testcontainers.kafka.ConfluentKafkaContainer;
import org.testcontainers.kafka.KafkaContainer;

/** What is rejected without contacting a Docker engine. */
class KafkaContainersTest {
    @Test
    void aContainerThatWasNotStartedIsRejected() {
        KafkaContainer apache = new KafkaContainer("apache/kafka:4.3.1");
        ConfluentKafkaContainer confluent = new ConfluentKafkaContainer("confluentinc/cp-kafka:7.8.0");

        assertThatThrownBy(() -> KafkaContainers.connect(apache))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("has not been started")
                .hasMessageContaining("Call start() first");
        assertThatThrownBy(() -> KafkaContainers.connect(confluent)).hasMessageContaining("has not been started");
        assertThatThrownBy(() -> KafkaContainers.connect(Map.of(), apache))
                .hasMessageContaining("has not been started");
    }

    @Test
    void atLeastOneContainerIsRequired() {
        assertThatThrownBy(() -> KafkaContainers.connect(Map.of()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("no container was given");
    }
}
