// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Consumed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A roll compares the offsets of a group with the streams protocol. The upgrade module's tests have no Kafka Streams. */
@Tag("full")
class StreamsGroupRestartIT {
    private static final Duration LONG = Duration.ofMinutes(2);

    @Test
    void anOffsetThatGoesBackDuringARestartBlocksIt() throws Exception {
        try (TestCluster cluster = TestCluster.builder().nodes(3).start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            cluster.admin()
                    .createTopics(List.of(new NewTopic("orders", 1, (short) 3)))
                    .all()
                    .get();
            createGroup(cluster);
            Await.until(() -> assertThat(commit(cluster, 200)).succeedsWithin(LONG));
            BrokerLifecycle real = new TestClusterLifecycle(cluster);
            BrokerLifecycle resetting = (BrokerLifecycle) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {BrokerLifecycle.class}, (self, method, arguments) -> {
                        if (method.getName().equals("stop")) {
                            commit(cluster, 0).get();
                        }
                        return method.invoke(real, arguments);
                    });
            Upgrades upgrades =
                    Upgrades.of(quorate, resetting, new MemoryUpgradeJournal()).canarySoak(Duration.ZERO);
            UpgradePlan plan =
                    upgrades.plan(UpgradeRequest.restart().onlyNodes(Set.of(3)).build());

            assertThat(upgrades.start(plan).await(LONG).describe())
                    .contains("BLOCKED", "group shop moved backwards from 200 to 0");
            assertThat(cluster.admin()
                            .describeStreamsGroups(List.of("shop"))
                            .all()
                            .get())
                    .containsKey("shop");
            upgrades.start(plan).await(LONG).requireSuccess();
        }
    }

    private static void createGroup(TestCluster cluster) throws Exception {
        StreamsBuilder topology = new StreamsBuilder();
        topology.stream("orders", Consumed.with(Serdes.String(), Serdes.String()))
                .foreach((key, value) -> {});
        Map<String, Object> config = new HashMap<>(cluster.clientConfig());
        config.put("application.id", "shop");
        config.put("group.protocol", "streams");
        config.put("state.dir", cluster.directory().resolve("streams").toString());
        try (KafkaStreams streams = new KafkaStreams(topology.build(), new StreamsConfig(config))) {
            streams.start();
            Await.until(() -> assertThat(streams.state()).isEqualTo(KafkaStreams.State.RUNNING));
        }
    }

    private static Future<Void> commit(TestCluster cluster, long offset) {
        return cluster.admin()
                .alterStreamsGroupOffsets(
                        "shop", Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(offset)))
                .all();
    }
}
