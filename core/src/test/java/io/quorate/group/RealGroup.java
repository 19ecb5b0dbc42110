// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.testkit.cluster.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Consumed;

/** A group of any type, run with Kafka's own clients. Without an offset it starts at the log end, so a lost offset skips records. */
record RealGroup(TestCluster cluster, GroupType type, String id, String topic, Path state) {
    private static final Duration POLL = Duration.ofMillis(100);

    void startAtZero(TopicPartition partition) throws Exception {
        if (type == GroupType.SHARE) {
            cluster.admin()
                    .alterShareGroupOffsets(id, Map.of(partition, 0L))
                    .all()
                    .get();
        } else {
            cluster.admin()
                    .alterConsumerGroupOffsets(id, Map.of(partition, new OffsetAndMetadata(0)))
                    .all()
                    .get();
        }
    }

    void receives(int from, int until) throws Exception {
        receives(from, until, () -> {});
    }

    /** Runs a member, which must receive exactly these numbers, and waits until it has left. */
    void receives(int from, int until, Runnable whileAMember) throws Exception {
        List<Integer> received = new CopyOnWriteArrayList<>();
        Map<String, Object> config = new HashMap<>(cluster.clientConfig());
        config.put(type == GroupType.STREAMS ? "application.id" : "group.id", id);
        if (type != GroupType.SHARE) {
            config.put("group.protocol", type.name().toLowerCase(Locale.ROOT));
            config.put("auto.offset.reset", "latest");
        }
        if (type == GroupType.STREAMS) {
            config.put("state.dir", state.toString());
            StreamsBuilder topology = new StreamsBuilder();
            topology.stream(topic, Consumed.with(Serdes.Integer(), Serdes.Integer()))
                    .foreach((key, value) -> received.add(value));
            try (var streams = new KafkaStreams(topology.build(), new StreamsConfig(config))) {
                streams.start();
                Await.until(() -> assertThat(received).contains(until - 1));
                whileAMember.run();
            }
        } else if (type == GroupType.SHARE) {
            try (var consumer =
                    new KafkaShareConsumer<>(config, new IntegerDeserializer(), new IntegerDeserializer())) {
                consumer.subscribe(List.of(topic));
                Await.until(() -> {
                    consumer.poll(POLL).forEach(one -> received.add(one.value()));
                    assertThat(received).contains(until - 1);
                });
                assertThat(consumer.commitSync().values()).allMatch(error -> error.isEmpty());
                whileAMember.run();
            }
        } else {
            try (var consumer = new KafkaConsumer<>(config, new IntegerDeserializer(), new IntegerDeserializer())) {
                consumer.subscribe(List.of(topic));
                Await.until(() -> {
                    consumer.poll(POLL).forEach(one -> received.add(one.value()));
                    assertThat(received).contains(until - 1);
                });
                consumer.commitSync();
                whileAMember.run();
            }
        }
        assertThat(received).isEqualTo(IntStream.range(from, until).boxed().toList());
        Await.until(() -> assertThat(cluster.admin().listGroups().all().get())
                .filteredOn(group -> group.groupId().equals(id))
                .singleElement()
                .satisfies(group -> assertThat(group.groupState()).hasValue(GroupState.EMPTY)));
    }
}
