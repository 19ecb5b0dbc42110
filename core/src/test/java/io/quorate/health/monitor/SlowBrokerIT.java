// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.fault.Faults;
import io.quorate.testkit.fault.Peers;
import io.quorate.testkit.fault.Target;
import io.quorate.testkit.security.Security;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A new login to a slow broker takes too long, so a monitor must keep its connection, as the application's producer does. */
@Tag("full")
class SlowBrokerIT {
    @Test
    void aSlowBrokerWithTlsAndScramLeavesTheApplicationReady() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                .node(NodeSpec.combined(1))
                .node(NodeSpec.broker(2))
                .links()
                .timeouts(Timeouts.KAFKA_DEFAULTS)
                .security(Security.saslScram().overTls())
                .startTimeout(Duration.ofMinutes(3))
                .start()) {
            cluster.admin()
                    .createTopics(List.of(new NewTopic("orders", Map.of(0, List.of(1, 2), 1, List.of(2, 1)))))
                    .all()
                    .get();
            try (var producer = new KafkaProducer<>(
                            cluster.clientConfig(), new StringSerializer(), new StringSerializer());
                    HealthMonitor monitor = HealthMonitor.builder(cluster.clientConfig())
                            .topics(Set.of("orders"))
                            .withoutGroups()
                            .start();
                    Faults faults = Faults.on(cluster)) {
                ProducerRecord<String, String> order = new ProducerRecord<>("orders", 1, null, "order");
                producer.send(order).get();
                // After its first poll, the monitor is connected to both leaders.
                Await.until(() -> assertThat(monitor.counters().looks()).isGreaterThan(1));
                Await.until(() -> assertThat(monitor.readiness().ok()).isTrue());

                // A response takes 2.7 s. Ten in a row, as in two polls, stay below the snapshot's limit of 30 s.
                faults.links(Target.node(2)).with(Peers.CLIENTS).slow(Duration.ofMillis(1350));

                for (int second = 0; second < 55; second++) {
                    assertThat(monitor.readiness().ok())
                            .as(monitor.readiness().reason())
                            .isTrue();
                    Time.system().sleep(Duration.ofSeconds(1));
                }
                assertThat(producer.send(order)).succeedsWithin(Await.LIMIT);
            }
        }
    }
}
