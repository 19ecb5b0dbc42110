// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestArgumentsTest {
    @ParameterizedTest
    @ValueSource(doubles = {-1, Double.NaN, Double.POSITIVE_INFINITY})
    void numbersOutOfRangeAreRefused(double number) {
        ReassignmentRequest.Builder request = ReassignmentRequest.builder(ReassignmentGoal.rebalance());

        assertThatIllegalArgumentException()
                .isThrownBy(() -> new TrafficRates.Rate(number, 0))
                .withMessageContaining("bytes per second");
        assertThatIllegalArgumentException().isThrownBy(() -> new TrafficRates.Rate(0, number));
        assertThatIllegalArgumentException().isThrownBy(() -> request.capacities(Map.of(1, number)));
        assertThatIllegalArgumentException().isThrownBy(() -> request.byteTolerance(number));
        assertThatIllegalArgumentException().isThrownBy(() -> ReassignmentGoal.relieveBrokers(number));
        assertThatIllegalArgumentException().isThrownBy(() -> ReassignmentGoal.relieveDisks(number));
    }

    @Test
    void goalsWithoutATargetAreRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(ReassignmentGoal::addBrokers)
                .withMessageContaining("at least one broker");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ReassignmentGoal.moveTopics(Set.of(), 1))
                .withMessageContaining("at least one topic");
        assertThatIllegalArgumentException().isThrownBy(() -> ReassignmentGoal.replaceBroker(1, 1));
        assertThatIllegalArgumentException().isThrownBy(() -> ReassignmentGoal.changeReplicationFactor(0));
    }

    @Test
    void ratesAreCopiedAndComparedWithTheirLimitations() {
        Map<TopicPartition, TrafficRates.Rate> source =
                new HashMap<>(Map.of(new TopicPartition("t", 0), new TrafficRates.Rate(1, 2)));
        TrafficRates rates = TrafficRates.of(source);
        TrafficRates same = TrafficRates.of(source);

        source.clear();

        assertThat(rates)
                .isEqualTo(same)
                .isNotEqualTo(TrafficRates.of(source))
                .isNotEqualTo(same.withLimitations(List.of("Some groups are hidden.")));
    }
}
