// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.problem.Reason;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KafkaLimitsTest {
    private static final List<String> VALUES = List.of(
            ("-131073 -131072 -3 -2 -1 0 1 3 4 9 10 14 17 18 22 23 1048575 1048576 2147483647 2147483648 0.5 1.5 -0.5 true"
                            + " TRUE compact compacted Compact delete,compact zstd ZSTD none CreateTime createtime")
                    .split(" "));

    /** Without the defaults of a broker, Kafka does not check combinations. */
    private static final Map<String, ?> DEFAULTS = Map.of("retention.ms", "-1");

    private final ClusterState old = new Seen()
            .topic("tiered", 1, Map.of("remote.storage.enable", Seen.set(true), "segment.ms", Seen.inherited(5)))
            .state();
    private final ClusterState recent = old.toBuilder()
            .features(Observed.present(new ClusterFeatures(Map.of("metadata.version", 27))))
            .build();

    @Test
    void eachValueOfEachConfigIsRejectedExactlyIfKafkaRejectsIt() {
        for (String key : LogConfig.nonInternalConfigNames()) {
            for (String value : key.contains("throttled") ? List.of("*") : VALUES) {
                assertAsKafka(Map.of(key, value));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "retention.mss=1",
                "message.downconversion.enable=true",
                "min.compaction.lag.ms=2 max.compaction.lag.ms=1",
                "min.compaction.lag.ms=2 max.compaction.lag.ms=2",
                "remote.storage.enable=true cleanup.policy=compact",
                "remote.storage.enable=true local.retention.ms=2 retention.ms=1",
                "remote.storage.enable=true local.retention.ms=-2 retention.ms=1",
                "remote.storage.enable=true local.retention.bytes=-1 retention.bytes=1",
                "local.retention.ms=2 retention.ms=1"
            })
    void soAreNamesAndCombinations(String text) {
        Map<String, String> configs = new HashMap<>();
        for (String pair : text.split(" ", -1)) {
            configs.put(pair.substring(0, pair.indexOf('=')), pair.substring(pair.indexOf('=') + 1));
        }
        assertAsKafka(configs);
    }

    private void assertAsKafka(Map<String, String> configs) {
        Throwable refusal = catchThrowable(() -> LogConfig.validate(Map.of(), configs, DEFAULTS, true));
        Optional<String> ours = rejection(recent, new TopicStep.Create("a", 1, 1, configs, 0));
        assertThat(ours.isPresent()).as("%s: %s, %s", configs, refusal, ours).isEqualTo(refusal != null);
    }

    @Test
    void whatAnOlderClusterOrAVendorMayAcceptIsNotRejected() {
        Map<String, String> configs = Map.of(
                "segment.bytes", "1000",
                "flush.messages", "0",
                "segment.index.bytes", "0",
                "message.format.version", "2.8",
                "confluent.value.schema.validation", "true");

        assertThat(rejection(old, new TopicStep.Create("a", 1, 3, configs, 0))).isEmpty();
    }

    @Test
    void stepsAreJudgedWithWhatTheClusterHas() {
        assertThat(rejection(old, new TopicStep.Create("a", 1, 4, Map.of(), 0)))
                .contains("replication factor 4 needs 4 brokers, found 3");
        assertThat(rejection(old, new TopicStep.GrowPartitions("tiered", Uuid.ZERO_UUID, 1, 2)))
                .isEmpty();
        assertThat(rejection(old, new TopicStep.GrowPartitions("tiered", Uuid.ZERO_UUID, 1, 10_001)))
                .isEmpty();
        assertThat(rejection(old, new TopicStep.GrowPartitions("tiered", Uuid.ZERO_UUID, 1, 10_002)))
                .isPresent();
        assertThat(alter(Map.of("cleanup.policy", "compact"), Set.of())).isPresent();
        assertThat(alter(Map.of(), Set.of("remote.storage.enable"))).isPresent();
        assertThat(alter(Map.of("remote.log.delete.on.disable", "true"), Set.of("remote.storage.enable")))
                .isEmpty();
    }

    private Optional<String> alter(Map<String, String> set, Set<String> removed) {
        return rejection(old, new TopicStep.AlterConfigs("tiered", Uuid.ZERO_UUID, set, removed, Map.of(), Map.of()));
    }

    private static Optional<String> rejection(ClusterState state, TopicStep step) {
        return new TopicReport(state, List.of(), 0, Map.of()).rejection(step).map(Reason::message);
    }
}
