// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.observe.Live;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.KafkaTest;
import io.quorate.testkit.junit.KafkaTopic;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;

@KafkaTest(nodes = 1)
class RecreatedTargetIT {
    @Test
    void aCopyFailsAndContinuesAtTheLostRecords(TestCluster cluster, @KafkaTopic String topic) {
        try (Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            String target = topic + "-target";
            quorate.topicOperations().createIfMissing(new NewTopic(target, 1, (short) 1));
            quorate.records()
                    .send(Collections.nCopies(10, new ProducerRecord<>(topic, new byte[1], new byte[1])))
                    .requireSuccess();
            var source = RecordQuery.bytes(topic).fromOffsets(Map.of(0, 2L)).filter(record -> {
                if (record.offset() == 6) {
                    recreateOnceItEndsAt(quorate, target, 4);
                }
                return true;
            });

            CopyResult result = quorate.records().copy(source, target);

            assertThat(result.isSuccess()).isFalse();
            assertThat(result.describe()).contains("topic " + target, "recreated during the copy");
            assertThat(result.nextOffsets()).isEqualTo(Map.of(0, 2L));
        }
    }

    private static void recreateOnceItEndsAt(Quorate quorate, String topic, long end) {
        Live.until(() -> quorate.topicOperations().latestOffsets(topic), ends -> ends.equals(Map.of(0, end)));
        quorate.admin()
                .deleteTopics(List.of(topic))
                .all()
                .toCompletionStage()
                .toCompletableFuture()
                .join();
        quorate.topicOperations().createIfMissing(new NewTopic(topic, 1, (short) 1));
    }
}
