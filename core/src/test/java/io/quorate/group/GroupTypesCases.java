// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.KafkaTopic;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Consumed;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group of each type. The test looks only at groups that are named after its topic, so it can share a cluster. */
abstract class GroupTypesCases {
    @Test
    void groupsOfEveryTypeAreSeenWithTheirMembersAndWhatTheyRead(
            TestCluster cluster, @KafkaTopic String topic, @TempDir Path state) throws Exception {
        StreamsBuilder topology = new StreamsBuilder();
        topology.stream(topic, Consumed.with(Serdes.String(), Serdes.String())).foreach((key, value) -> {});
        Map<String, Object> application = new HashMap<>(cluster.clientConfig());
        application.put("application.id", topic + "-streams");
        application.put("group.protocol", "streams");
        application.put("state.dir", state.toString());
        application.put("num.stream.threads", 1);
        StreamsConfig streamsConfig = new StreamsConfig(application);
        try (KafkaConsumer<String, String> classic =
                        new KafkaConsumer<>(member(cluster, topic + "-classic", "classic"), text(), text());
                KafkaConsumer<String, String> consumer =
                        new KafkaConsumer<>(member(cluster, topic + "-consumer", "consumer"), text(), text());
                KafkaShareConsumer<String, String> share =
                        new KafkaShareConsumer<>(share(cluster, topic + "-share"), text(), text());
                KafkaStreams streams = new KafkaStreams(topology.build(), streamsConfig)) {
            streams.start();
            classic.subscribe(List.of(topic));
            consumer.subscribe(List.of(topic));
            share.subscribe(List.of(topic));
            ConsumerGroups groups = ConsumerGroups.builder(cluster.admin())
                    .groups(id -> id.startsWith(topic))
                    .build();
            Map<String, GroupDescription> seen = Map.of();
            for (int looks = 0; looks < 600 && busy(seen) < 4; looks++) {
                classic.poll(Duration.ofMillis(50));
                consumer.poll(Duration.ofMillis(50));
                share.poll(Duration.ofMillis(50));
                seen = described(groups);
            }

            assertType(seen, topic + "-classic", GroupType.CLASSIC, topic);
            assertType(seen, topic + "-consumer", GroupType.CONSUMER, topic);
            assertType(seen, topic + "-share", GroupType.SHARE, topic);
            assertType(seen, topic + "-streams", GroupType.STREAMS, topic);
            assertThat(groups.list().value().orElseThrow()).hasSize(4);
            for (String read : List.of(topic, "another")) {
                var readers = ConsumerGroups.builder(cluster.admin())
                        .groups(id -> id.startsWith(topic))
                        .everyType()
                        .lagOfReaders(Set.of(read))
                        .build()
                        .observe();
                assertThat(readers.gaps()).isEmpty();
                assertThat(readers.orElse(Map.of()).values())
                        .hasSize(4)
                        .allMatch(group -> group.lag().isPresent() == read.equals(topic));
            }
            assertThat(groups.observe().value().orElseThrow())
                    .as("commits of consumers")
                    .containsOnlyKeys(topic + "-classic", topic + "-consumer");
        }
        lagResetsAndDeletionKnowShareAndStreamsGroups(cluster, topic);
    }

    /** Their members are gone by now, and nothing was ever written. */
    private static void lagResetsAndDeletionKnowShareAndStreamsGroups(TestCluster cluster, String topic)
            throws Exception {
        GroupChangesCases.write(cluster, topic, 10);
        TopicPartition partition = new TopicPartition(topic, 0);
        GroupChanges changes = Quorate.using(cluster.admin()).groupChanges();

        assertThat(everyType(cluster, topic)).hasSize(4);
        DescribedGroups byId = new DescribedGroups(new AdminCalls(cluster.admin(), Duration.ofSeconds(60)));
        assertThat(cluster.admin().listGroups().all().get())
                .filteredOn(listed -> listed.groupId().startsWith(topic))
                .hasSize(4)
                .allSatisfy(listed -> assertThat(Optional.ofNullable(
                                byId.identify(List.of(listed.groupId())).get(listed.groupId())))
                        .map(DescribedGroups.Identified::listed)
                        .hasValue(GroupsOfEveryType.translator(id -> {}).apply(listed)));
        assertThat(byId.identify(List.of(topic + "-missing"))).isEmpty();
        for (String type : List.of("-classic", "-consumer")) {
            ResetPlan again = changes.plan(ResetRequest.builder(topic + type, new ResetTarget.Current())
                    .build());
            assertThat(again.describe().contains("does not prevent expiry"))
                    .as(again.describe())
                    .isEqualTo(type.equals("-classic"));
        }
        assertThat(group(cluster, topic, "-share").lag()).hasValue(new LagSum(0, 0, 1, 0, 0));
        for (String group : List.of(topic + "-share", topic + "-streams")) {
            ResetPlan plan = changes.plan(ResetRequest.builder(group, new ResetTarget.Offset(7))
                    .partitions(Set.of(partition))
                    .build());
            changes.apply(plan).requireSuccess();

            ConsumerGroup seen =
                    Objects.requireNonNull(everyType(cluster, topic).get(group));
            assertThat(Objects.requireNonNull(
                                    seen.partitions().value().orElseThrow().get(partition))
                            .commit())
                    .map(CommittedOffset::offset)
                    .hasValue(7L);
            assertThat(seen.lag()).as(group).hasValue(new LagSum(3, 0, 0, 0, 0));
        }

        assertThat(changes.deleteOffsets(topic + "-share", Set.of(partition))).isEmpty();
        assertThat(group(cluster, topic, "-share")
                        .partitions()
                        .value()
                        .orElseThrow()
                        .values())
                .allMatch(one -> one.commit().isEmpty());
        assertThat(changes.deleteGroups(everyType(cluster, topic).keySet())).isEmpty();
        assertThat(everyType(cluster, topic)).isEmpty();
    }

    private static ConsumerGroup group(TestCluster cluster, String topic, String suffix) {
        return Objects.requireNonNull(everyType(cluster, topic).get(topic + suffix));
    }

    private static Map<String, ConsumerGroup> everyType(TestCluster cluster, String topic) {
        return ConsumerGroups.builder(cluster.admin())
                .groups(id -> id.startsWith(topic))
                .everyType()
                .build()
                .observe()
                .value()
                .orElseThrow();
    }

    private static void assertType(Map<String, GroupDescription> seen, String group, GroupType type, String topic) {
        assertThat(seen).hasEntrySatisfying(group, one -> {
            assertThat(one.type()).isEqualTo(type);
            assertThat(one.members())
                    .singleElement()
                    .satisfies(member -> assertThat(member.assignment()).containsExactly(new TopicPartition(topic, 0)));
        });
    }

    private static Map<String, GroupDescription> described(ConsumerGroups groups) {
        Map<String, GroupDescription> described = new HashMap<>();
        groups.observeMembers()
                .orElse(Map.of())
                .forEach((id, group) -> group.value().ifPresent(one -> described.put(id, one)));
        return described;
    }

    private static long busy(Map<String, GroupDescription> seen) {
        return seen.values().stream()
                .filter(group -> group.members().stream()
                        .anyMatch(member -> !member.assignment().isEmpty()))
                .count();
    }

    private static Map<String, Object> member(TestCluster cluster, String group, String protocol) {
        Map<String, Object> config = share(cluster, group);
        config.put("group.protocol", protocol);
        config.put("auto.offset.reset", "earliest");
        return config;
    }

    private static Map<String, Object> share(TestCluster cluster, String group) {
        Map<String, Object> config = new HashMap<>(cluster.clientConfig());
        config.put("group.id", group);
        return config;
    }

    private static StringDeserializer text() {
        return new StringDeserializer();
    }
}
