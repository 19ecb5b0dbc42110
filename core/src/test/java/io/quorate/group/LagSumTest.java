// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Clusters;
import io.quorate.cluster.Observed;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class LagSumTest {
    @Test
    void oneExpiredOffsetInEachPartitionIsNotCalledALoss() {
        assertThat(belowLogStart(1, 1).describe()).endsWith("lag 0, 2 expired (possibly only transaction markers)");
        assertThat(belowLogStart(1, 2).describe()).endsWith("lag 0, 3 lost to retention");
    }

    private static ConsumerGroup belowLogStart(long first, long second) {
        return new ConsumerGroup(
                "g",
                GroupType.CLASSIC,
                GroupPhase.STABLE,
                OptionalInt.of(1),
                Observed.present(Map.of(
                        new TopicPartition("a", 0), partition(new PartitionLag.BelowLogStart(first, 0)),
                        new TopicPartition("a", 1), partition(new PartitionLag.BelowLogStart(second, 0)))),
                Optional.empty());
    }

    @Test
    void sumsKeepWhatIsUnknownApart() {
        ConsumerGroup group = new ConsumerGroup(
                "g",
                GroupType.CLASSIC,
                GroupPhase.EMPTY,
                OptionalInt.of(0),
                Observed.present(Map.of(
                        new TopicPartition("a", 0), partition(new PartitionLag.Lag(3)),
                        new TopicPartition("a", 1), partition(new PartitionLag.BelowLogStart(2, 5)),
                        new TopicPartition("b", 0), partition(new PartitionLag.NoCommit()),
                        new TopicPartition("b", 1), partition(new PartitionLag.EndUnknown(Clusters.gap("end"))))),
                Optional.empty());

        assertThat(group.lag()).hasValue(new LagSum(8, 2, 1, 1, 0));
        assertThat(group.lagByTopic())
                .containsExactly(Map.entry("a", new LagSum(8, 2, 0, 0, 0)), Map.entry("b", new LagSum(0, 0, 1, 1, 0)));
        assertThat(new LagSum(8, 2, 0, 0, 0).isExact()).isTrue();
        assertThat(new LagSum(0, 0, 1, 0, 0).isExact()).isFalse();
        assertThat(new LagSum(0, 0, 0, 1, 0).isExact()).isFalse();
        assertThat(group.lag().orElseThrow().describe())
                .isEqualTo("8, 2 lost to retention, 1 partition without a committed offset, 1 partition unknown");
    }

    @Test
    void aGroupThatCouldNotBeReadHasNoLagOfZero() {
        ConsumerGroup group = new ConsumerGroup(
                "g",
                GroupType.CLASSIC,
                GroupPhase.UNKNOWN,
                OptionalInt.empty(),
                Observed.unavailable(Clusters.gap("offsets")),
                Optional.empty());

        assertThat(group.lag()).isEmpty();
        assertThat(group.lagByTopic()).isEmpty();
    }

    private static GroupPartition partition(PartitionLag lag) {
        return new GroupPartition(Optional.empty(), lag);
    }
}
