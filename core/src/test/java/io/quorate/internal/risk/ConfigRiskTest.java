// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.risk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Clusters;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.ConfigType;
import io.quorate.topic.Risk;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigRiskTest {
    private static final List<Integer> ALL = List.of(1, 2, 3);
    private static final Topic FULL = Clusters.topic("a", Clusters.partition(0, ALL, ALL));

    @ParameterizedTest
    @CsvSource({
        "retention.ms,1000,500,DATA_LOSS",
        "retention.ms,1000,2000,SAFE",
        "retention.ms,1000,-1,SAFE",
        "retention.ms,-1,1000,DATA_LOSS",
        "retention.bytes,-1,1000,DATA_LOSS",
        "retention.bytes,-1073741824,1000,DATA_LOSS",
        "local.retention.ms,-2,1000,SAFE",
        "local.retention.ms,1000,-2,SAFE",
        "delete.retention.ms,1000,10,DATA_LOSS",
        "retention.ms,soon,10,DATA_LOSS",
        "cleanup.policy,delete,compact,DATA_LOSS",
        "cleanup.policy,compact,delete,DATA_LOSS",
        "unclean.leader.election.enable,false,true,DURABILITY",
        "unclean.leader.election.enable,true,false,SAFE",
        "max.message.bytes,1000,500,PRODUCER_BREAK",
        "max.message.bytes,1000,2000,SAFE",
        "message.timestamp.before.max.ms,1000,1,PRODUCER_BREAK",
        "message.timestamp.type,CreateTime,LogAppendTime,PRODUCER_BREAK",
        "remote.storage.enable,true,false,DATA_LOSS",
        "remote.storage.enable,false,true,SAFE",
        "remote.log.delete.on.disable,false,true,DATA_LOSS",
        "compression.type,producer,lz4,PRODUCER_BREAK",
        "compression.type,producer,uncompressed,PRODUCER_BREAK",
        "compression.type,lz4,uncompressed,PRODUCER_BREAK",
        "compression.type,zstd,lz4,PRODUCER_BREAK",
        "compression.type,lz4,gzip,SAFE",
        "compression.type,gzip,producer,SAFE",
        "compression.type,uncompressed,snappy,PRODUCER_BREAK",
        "segment.bytes,1000,100,PRODUCER_BREAK",
        "segment.bytes,100,1000,SAFE",
        "segment.bytes,1073741824,104857600,SAFE",
        "segment.index.bytes,10485760,4,PRODUCER_BREAK",
        "segment.index.bytes,10485760,4096,SAFE",
        "flush.ms,1000,100,SAFE",
        "min.compaction.lag.ms,1000,100,DATA_LOSS",
        "min.compaction.lag.ms,100,1000,SAFE",
        "max.compaction.lag.ms,1000,100,SAFE",
        "max.compaction.lag.ms,100,1000,SAFE",
        "min.cleanable.dirty.ratio,0.5,0.01,SAFE",
        "min.cleanable.dirty.ratio,0.5,0.9,SAFE",
        "errors.deadletterqueue.group.enable,true,false,PRODUCER_BREAK",
        "some.future.config,1,2,DATA_LOSS"
    })
    void eachChangeHasItsRisk(String key, String seen, String declared, Risk risk) {
        assertThat(ConfigRisk.of(FULL, key, seen, declared).risk()).isEqualTo(risk);
        assertThat(ConfigRisk.of(FULL, key, seen, declared).reason()).isNotBlank();
    }

    @ParameterizedTest
    @CsvSource({"5000,4000,false", "5000,6000,true", "-1,6000,false", "500,6000,false"})
    void acceptingRecordsThatRetentionDoesNotKeepIsAWarning(String retention, String limit, boolean warns) {
        String key = "message.timestamp.before.max.ms";
        Map<String, String> before = Map.of("cleanup.policy", "delete", "retention.ms", retention, key, "1000");
        Map<String, String> after = Map.of("cleanup.policy", "delete", "retention.ms", retention, key, limit);

        assertThat(ConfigRisk.between(FULL, key, before, after))
                .singleElement()
                .returns(Risk.SAFE, ConfigRisk::risk)
                .returns(warns, risk -> risk.warning().isPresent());
    }

    @Test
    void moreInSyncReplicasAreSafeOnlyWhereEveryIsrHasThemAndOneMoreReplicaIsThere() {
        Topic behind = Clusters.topic("a", Clusters.partition(0, ALL, List.of(1)));
        Topic small = Clusters.topic("a", Clusters.partition(0, List.of(1, 2), List.of(1, 2)));

        assertThat(ConfigRisk.of(FULL, "min.insync.replicas", "1", "2").risk()).isEqualTo(Risk.SAFE);
        assertThat(ConfigRisk.of(behind, "min.insync.replicas", "1", "2").risk())
                .isEqualTo(Risk.AVAILABILITY);
        assertThat(ConfigRisk.of(behind, "min.insync.replicas", "1", "2").reason())
                .contains("ISR [1]");
        assertThat(ConfigRisk.of(small, "min.insync.replicas", "1", "2").risk()).isEqualTo(Risk.AVAILABILITY);
        assertThat(ConfigRisk.of(small, "min.insync.replicas", "1", "2").reason())
                .contains("2 replicas");
    }

    @Test
    void moreInSyncReplicasWaitForAFullIsr() {
        Topic shrunken = Clusters.topic("a", Clusters.partition(0, ALL, List.of(1, 2)));

        assertThat(ConfigRisk.of(shrunken, "min.insync.replicas", "1", "2").risk())
                .isEqualTo(Risk.AVAILABILITY);
    }

    @Test
    void anUncleanElectionLosesRecordsAtOnceWhereAPartitionWaitsForItsLeader() {
        Topic waiting = Clusters.topic("a", Clusters.partition(0, ALL, List.of()));

        assertThat(ConfigRisk.of(waiting, "unclean.leader.election.enable", "false", "true")
                        .risk())
                .isEqualTo(Risk.DATA_LOSS);
    }

    @Test
    void fewerInSyncReplicasCostDurability() {
        assertThat(ConfigRisk.of(FULL, "min.insync.replicas", "2", "1").risk()).isEqualTo(Risk.DURABILITY);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "retention.ms|0604800000|604800000|true",
                "retention.ms|1|2|false",
                "min.cleanable.dirty.ratio|0.50|.5|true",
                "preallocate|FALSE|false|true",
                "preallocate|maybe|maybe|true",
                "cleanup.policy|delete,compact|compact, delete|true",
                "cleanup.policy|delete|compact|false",
                "compression.type|lz4|zstd|false",
                "some.future.config|a|a|true"
            })
    void valuesAreComparedByTheirType(String key, String one, String other, boolean same) {
        assertThat(ConfigType.same(key, one, other)).isEqualTo(same);
    }

    @Test
    void riskSaysWhatConsentMeans() {
        for (Risk risk : Risk.values()) {
            assertThat(risk.cost()).isNotBlank();
        }
        assertThat(ConfigType.knownKeys())
                .contains("retention.ms", "cleanup.policy")
                .hasSizeGreaterThan(30);
    }
}
