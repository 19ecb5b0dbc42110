// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import static io.quorate.cluster.Clusters.partition;
import static io.quorate.cluster.Clusters.topic;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Clusters;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Topic;
import io.quorate.problem.Reason;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class PartitionGrowthTest {
    private static final List<Integer> TWO = List.of(1, 2);
    private static final List<Integer> THREE = List.of(1, 2, 3);
    private static final Topic SETTLED = topic("orders", partition(0, TWO, TWO));
    private static final Topic BEHIND = topic("orders", partition(0, THREE, TWO));

    @Test
    void aMoveIsAnObjectionAlsoIfItStartedAfterTheTopicWasDescribed() {
        for (Topic topic : List.of(BEHIND, SETTLED)) {
            assertThat(PartitionGrowth.objection(topic, adding("orders", List.of(2))))
                    .hasValueSatisfying(
                            text -> assertThat(text.message()).contains("replication factor 3 instead of 2"));
        }
        assertThat(PartitionGrowth.objection(BEHIND, adding("other", List.of(2))))
                .isEmpty();
    }

    @Test
    void aRisingFactorIsAnObjectionOnlyUntilEveryPartitionHasIt() {
        Topic half = topic("orders", partition(0, THREE, TWO), partition(1, TWO, TWO));

        assertThat(PartitionGrowth.objection(half, adding("orders", List.of())))
                .hasValueSatisfying(text -> assertThat(text.message()).contains("replication factor 2 instead of 3"));
        assertThat(PartitionGrowth.objection(BEHIND, adding("orders", List.of())))
                .isEmpty();
    }

    @Test
    void withoutTheListAFullIsrRulesOutAMove() {
        Topic confirmed = topic("orders", partition(0, THREE, TWO), partition(1, THREE, THREE));

        for (Topic topic : List.of(SETTLED, confirmed, Clusters.withoutReplicas("orders"))) {
            assertThat(PartitionGrowth.objection(topic, unlisted(Gap.Category.DENIED)))
                    .isEmpty();
        }
        assertThat(PartitionGrowth.objection(BEHIND, unlisted(Gap.Category.DENIED)))
                .hasValueSatisfying(
                        text -> assertThat(text.message()).endsWith("in sync, or grant DESCRIBE on the cluster"));
        assertThat(PartitionGrowth.objection(BEHIND, unlisted(Gap.Category.UNSUPPORTED))
                        .map(Reason::message))
                .hasValueSatisfying(text -> assertThat(text).endsWith("when all replicas are in sync"));
    }

    private static Observed<List<OngoingReassignment>> adding(String topic, List<Integer> removing) {
        return Observed.present(
                List.of(new OngoingReassignment(new TopicPartition(topic, 0), THREE, List.of(3), removing)));
    }

    private static Observed<List<OngoingReassignment>> unlisted(Gap.Category kind) {
        return Observed.unavailable(new Gap("reassignments", kind, "no"));
    }
}
