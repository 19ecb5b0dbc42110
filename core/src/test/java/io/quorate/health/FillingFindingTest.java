// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.EqualValues;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** Every volume has 100 GiB. */
class FillingFindingTest {
    private static final LogDir FULL =
            dir(8, Map.of("orders-0", 30, "orders-1", 20, "audit-0", 31, "b-0", 2, "a-0", 1));
    private static final LogDir EMPTY = dir(100, Map.of());

    @Test
    void onlyATieredTopicGetsTheLocalLimits() {
        var tiered = new ConfigSet(Map.of(
                "remote.storage.enable",
                new ConfigValue("true", ConfigValue.Source.DYNAMIC_TOPIC),
                "min.insync.replicas",
                new ConfigValue("1", ConfigValue.Source.DYNAMIC_TOPIC)));
        var state = Seen.healthy().toBuilder()
                .logDirs(Observed.present(Map.of(1, List.of(FULL))))
                .topicConfigs(Observed.present(Map.of("audit", tiered, "elsewhere", tiered)));
        assertThat(Seen.check(state)
                        .finding(LogDirFinding.Filling.class)
                        .orElseThrow()
                        .remedy())
                .contains("tiered topic audit, lower local.retention.ms");
        assertThat(finding(List.of(FULL), EMPTY).remedy()).doesNotContain("tiered");
    }

    @Test
    void theFindingSaysWhatFillsTheFullestLogDir() {
        assertThat(finding(List.of(dir(14, Map.of())), FULL).message())
                .endsWith(
                        "On broker 2, /data holds 84.0 GiB of replicas (largest topics: orders 50.0 GiB, audit 31.0 GiB,"
                                + " b 2.00 GiB); other files and reserved space take 8.00 GiB of its volume.");
    }

    @Test
    void compressedReplicasLeaveNoNegativeRest() {
        assertThat(finding(List.of(dir(8, Map.of("orders-0", 200))), EMPTY).message())
                .contains("take 0 B");
    }

    @Test
    void theGoalDependsOnWhereThereIsRoom() {
        assertThat(finding(List.of(FULL), EMPTY).remedy()).startsWith("Plan ReassignmentGoal.relieveDisks(0.8)");
        assertThat(finding(List.of(FULL, EMPTY), Seen.dir(20)).remedy())
                .contains("evenLogDirs(1)")
                .doesNotContain("relieveDisks");
        assertThat(finding(List.of(FULL, EMPTY), EMPTY).remedy()).contains("evenLogDirs(1)", "relieveDisks(0.8)");
    }

    @Test
    void aLogDirThatCannotTakeEnoughIsNotProposed() {
        LogDir sameReplicas = new LogDir("/data", Optional.empty(), Seen.space(90), FULL.sizes());
        LogDir cordoned = new LogDir("/data", Optional.empty(), Seen.space(100), true, Map.of());
        LogDir failed = new LogDir("/data", Optional.of("broken"), Seen.space(100), Map.of());
        LogDir unreported = new LogDir("/data", Optional.empty(), Optional.empty(), Map.of());
        LogDir onlySmallReplicasFit = Seen.dir(35);

        assertThat(List.of(sameReplicas, cordoned, failed, unreported, onlySmallReplicasFit))
                .allSatisfy(other -> assertThat(finding(List.of(FULL), other).remedy())
                        .startsWith("No other broker")
                        .contains("shorten the retention"));
    }

    @Test
    void noGoalHelpsAVolumeThatIsFullOfOtherFiles() {
        assertThat(finding(List.of(dir(2, Map.of("orders-0", 5))), EMPTY).remedy())
                .doesNotContain("ReassignmentGoal")
                .contains("delete files that are not Kafka's");
    }

    @Test
    void theGoalEndsTheWarningOfAStricterPolicy() {
        assertThat(new FillingDisk(1, FULL, Map.of(2, List.of(EMPTY)), 0.3)
                        .explain(Optional.empty())
                        .goal())
                .contains("relieveDisks(0.65)");
    }

    @Test
    void theFindingEqualsOneBuiltFromItsComponents() {
        LogDirFinding.Filling found = finding(List.of(FULL), EMPTY);

        EqualValues.assertCopyBehavesAlike(found);
        assertThat(new LogDirFinding.Filling(found.logDirs(), found.severity(), Optional.empty()))
                .isNotEqualTo(found);
    }

    private static LogDirFinding.Filling finding(List<LogDir> first, LogDir second) {
        return Seen.check(Seen.healthy().toBuilder().logDirs(Observed.present(Map.of(1, first, 2, List.of(second)))))
                .finding(LogDirFinding.Filling.class)
                .orElseThrow();
    }

    private static LogDir dir(int usablePercent, Map<String, Integer> gibibytes) {
        Map<TopicPartition, Long> sizes = new HashMap<>();
        gibibytes.forEach((name, size) -> {
            String[] parts = name.split("-", 2);
            sizes.put(new TopicPartition(parts[0], Integer.parseInt(parts[1])), size * Seen.GIB);
        });
        return new LogDir("/data", Optional.empty(), Seen.space(usablePercent), sizes);
    }
}
