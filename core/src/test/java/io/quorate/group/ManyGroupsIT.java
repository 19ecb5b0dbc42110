// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.KafkaTest;
import io.quorate.testkit.junit.KafkaTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@KafkaTest(nodes = 1)
@Tag("full")
class ManyGroupsIT {
    private static final int MANY = 5_000;
    private static final int CHUNK = 250;

    @Test
    void fiveThousandGroupsAreReadAndDeletedInChunks(TestCluster cluster, @KafkaTopic String topic) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        for (int begin = 0; begin < MANY; begin += CHUNK) {
            List<KafkaFuture<Void>> commits = new ArrayList<>();
            for (int i = begin; i < begin + CHUNK; i++) {
                commits.add(cluster.admin()
                        .alterConsumerGroupOffsets(topic + "-" + i, Map.of(partition, new OffsetAndMetadata(0)))
                        .all());
            }
            KafkaFuture.allOf(commits.toArray(KafkaFuture<?>[]::new)).get(120, TimeUnit.SECONDS);
        }

        Observed<Map<String, ConsumerGroup>> seen = ConsumerGroups.builder(cluster.admin())
                .groups(id -> id.startsWith(topic))
                .callTimeout(Duration.ofSeconds(60))
                .build()
                .observe();
        assertThat(seen.gaps()).isEmpty();
        assertThat(seen.value().orElseThrow())
                .hasSize(MANY)
                .allSatisfy((id, group) -> assertThat(group.lag()).hasValue(new LagSum(0, 0, 0, 0, 0)));

        List<Gap> left = Quorate.connector()
                .callTimeout(Duration.ofSeconds(60))
                .using(cluster.admin())
                .groupChanges()
                .deleteGroups(seen.value().orElseThrow().keySet());
        assertThat(left).isEmpty();
        assertThat(ConsumerGroups.builder(cluster.admin())
                        .groups(id -> id.startsWith(topic))
                        .build()
                        .list()
                        .value()
                        .orElseThrow())
                .isEmpty();
    }
}
