// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.risk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OldestRecord;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.InheritedConfigs;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordLossTest {
    private static final Instant NOW = Instant.parse("2026-11-20T12:00:00Z");
    private static final Topic ORDERS = topic("orders");
    private static final Map<String, ConfigValue> KEEP_ALL = Map.of(
            "retention.ms", inherited("-1"),
            "retention.bytes", inherited("-1"),
            "cleanup.policy", inherited("delete"),
            "max.message.bytes", inherited("1000"));

    /** The oldest record is given by its age in milliseconds. A size of -1 is unknown. */
    @ParameterizedTest
    @CsvSource({
        "retention.ms=100, 101, 1, plain, CERTAIN",
        "retention.ms=100, 100, 1, plain, NONE",
        "retention.ms=100, empty, 1, plain, NONE",
        "retention.ms=100, untimed, 1, plain, AGE_UNKNOWN",
        "retention.ms=100, unknown, 1, plain, AGE_UNKNOWN",
        "retention.ms=3153600000000, unknown, 1, plain, NONE",
        "retention.ms=100, 101, 1, unread, CONFIGS_UNKNOWN",
        "retention.ms=100, 100, 1, unread, NONE",
        "retention.ms=soon, 0, 1, plain, CERTAIN",
        "retention.ms=-2, unknown, 1, unread, NONE",
        "retention.bytes=-2, unknown, -1, tiered, NONE",
        "retention.bytes=100, 0, 101, plain, CERTAIN",
        "retention.bytes=100, 0, 100, plain, NONE",
        "retention.bytes=100, 0, -1, plain, SIZE_UNKNOWN",
        "retention.bytes=100, empty, -1, plain, NONE",
        "retention.bytes=100, untimed, 101, plain, CERTAIN",
        "retention.bytes=100, unknown, 101, plain, AGE_UNKNOWN",
        "retention.bytes=100, unknown, 100, plain, NONE",
        "retention.bytes=100, 0, 1, tiered, CERTAIN",
        "retention.bytes=100, 0, 1, plain on tiering brokers, NONE",
        "retention.bytes=100, 0, 1, unread on tiering brokers, CONFIGS_UNKNOWN",
        "retention.bytes=100, 0, 1, unread, NONE",
        "cleanup.policy=compact, 0, 1, plain, CERTAIN",
        "cleanup.policy=compact, empty, 1, plain, NONE",
        "max.message.bytes=100, unknown, -1, plain, NONE"
    })
    void judgesALogByWhatIsKnownOfIt(String setting, String age, long bytes, String configs, RecordLoss expected) {
        OldestRecord oldest = switch (age) {
            case "empty" -> new OldestRecord.Empty();
            case "untimed" -> new OldestRecord.Untimed();
            case "unknown" -> new OldestRecord.Unknown();
            default -> new OldestRecord.At(NOW.minusMillis(Long.parseLong(age)));
        };
        var tiering = new ConfigValue(String.valueOf(configs.equals("tiered")), ConfigValue.Source.DYNAMIC_TOPIC);
        var overrides =
                Optional.of(Map.of("remote.storage.enable", tiering)).filter(_ -> !configs.startsWith("unread"));
        var log = new LogFacts(
                oldest, bytes < 0 ? OptionalLong.empty() : OptionalLong.of(bytes), configs.contains("tier"));

        assertThat(RecordLoss.judge(change(ORDERS, overrides, setting), log, NOW))
                .isEqualTo(expected);
    }

    @Test
    void aTopicWithoutAnAnswerIsAtRiskAndSoAreTheHiddenOnes() {
        List<InheritedChange> changes = List.of(
                change(ORDERS, Optional.of(Map.of()), "retention.ms=100"),
                change(topic("empty"), Optional.of(Map.of()), "retention.ms=100"),
                change(topic("harmless"), Optional.of(Map.of()), "max.message.bytes=100"),
                change(InheritedConfigs.UNOBSERVED_TOPIC, Optional.empty(), "retention.ms=100"));
        String hidden = InheritedConfigs.UNOBSERVED_TOPIC.name();

        Set<String> atRisk = RecordLoss.findTopicsAtRisk(
                changes,
                ClusterState.builder("cluster", NOW).build(),
                asked -> {
                    assertThat(asked).map(Topic::name).containsExactly("orders", "empty");
                    return Map.of("empty", new OldestRecord.Empty(), hidden, new OldestRecord.Empty());
                },
                false);

        assertThat(atRisk).containsExactlyInAnyOrder("orders", hidden);
    }

    @Test
    void theSizeOfATopicIsThatOfItsLargestPartitionIfAllAreKnown() {
        assertThat(sizeOfOrders(Map.of(ORDERS.topicPartition(0), 7L, ORDERS.topicPartition(1), 9L)))
                .hasValue(9);
        assertThat(sizeOfOrders(Map.of(ORDERS.topicPartition(0), 7L))).isEmpty();
    }

    private static OptionalLong sizeOfOrders(Map<TopicPartition, Long> sizes) {
        ClusterState state = ClusterState.builder("cluster", NOW)
                .logDirs(Observed.present(
                        Map.of(1, List.of(new LogDir("/a", Optional.empty(), Optional.empty(), sizes)))))
                .build();
        return LogFacts.ofTopic(change(ORDERS, Optional.empty(), "retention.bytes=1"), state, Map.of(), false)
                .localBytes();
    }

    private static InheritedChange change(Topic topic, Optional<Map<String, ConfigValue>> overrides, String setting) {
        String[] keyAndValue = setting.split("=", 2);
        Map<String, ConfigValue> after = new HashMap<>(KEEP_ALL);
        after.put(keyAndValue[0], inherited(keyAndValue[1]));
        return InheritedChange.findForKey(
                        topic, overrides, new InheritedChange.Defaults(KEEP_ALL, after), keyAndValue[0])
                .orElseThrow();
    }

    private static ConfigValue inherited(String value) {
        return new ConfigValue(value, ConfigValue.Source.STATIC_BROKER);
    }

    private static Topic topic(String name) {
        Topic.Builder topic = Topic.builder(name);
        List.of(0, 1)
                .forEach(index -> topic.partition(Partition.builder(index)
                        .replicas(List.of(1))
                        .isr(List.of(1))
                        .leader(1)
                        .build()));
        return topic.build();
    }
}
