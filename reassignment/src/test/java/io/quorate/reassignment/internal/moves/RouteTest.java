// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.moves;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Partition;
import io.quorate.reassignment.internal.moves.Route.Pace;
import io.quorate.reassignment.internal.moves.Route.Standing;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** Which replicas to ask for next, and where a partition stands. */
class RouteTest {
    private static final Set<Integer> ALL = Set.of(1, 2, 3, 4, 5, 6);

    private final Route route = Route.of(List.of(1, 2, 3), List.of(4, 5, 6));

    @Test
    void addsOneReplicaAtATimeAndDropsTheLeaderLast() {
        assertThat(route.nextStep(List.of(1, 2, 3), ALL, Pace.ONE_REPLICA_AT_A_TIME, brokers -> 1, step -> true))
                .containsExactly(1, 2, 4);
        assertThat(route.nextStep(List.of(1, 2, 4), ALL, Pace.ONE_REPLICA_AT_A_TIME, brokers -> 1, step -> true))
                .containsExactly(1, 4, 5);
        assertThat(route.nextStep(List.of(1, 4, 5), ALL, Pace.ONE_REPLICA_AT_A_TIME, brokers -> 1, step -> true))
                .containsExactly(4, 5, 6);
        assertThat(route.nextStep(List.of(1, 2, 3), ALL, Pace.ALL_AT_ONCE, brokers -> 1, step -> true))
                .containsExactly(4, 5, 6);
    }

    @Test
    void replacesAllThatAreOfflineInOneStep() {
        assertThat(route.nextStep(
                        List.of(1, 2, 3), Set.of(2, 3, 5, 6), Pace.ONE_REPLICA_AT_A_TIME, brokers -> 1, step -> true))
                .containsExactly(2, 3, 5);
        assertThat(route.nextStep(
                        List.of(1, 2, 3), Set.of(1, 4, 5, 6), Pace.ONE_REPLICA_AT_A_TIME, brokers -> 1, step -> true))
                .containsExactly(1, 4, 5);
    }

    @Test
    void dropsNothingWhileThePartitionHasFewerThanItShallHave() {
        Route growth = Route.of(List.of(1), List.of(1, 2, 3));

        assertThat(growth.nextStep(List.of(1), ALL, Pace.ONE_REPLICA_AT_A_TIME, brokers -> 1, step -> true))
                .containsExactly(1, 2);
        assertThat(growth.nextStep(List.of(1, 2), ALL, Pace.ONE_REPLICA_AT_A_TIME, brokers -> 1, step -> true))
                .containsExactly(1, 2, 3);
    }

    @Test
    void knowsItsOwnReassignmentsFromThoseOfOthers() {
        assertThat(standing(List.of(4, 5, 6), Optional.empty())).isEqualTo(Standing.ARRIVED);
        assertThat(standing(List.of(5, 4, 6), Optional.empty())).isEqualTo(Standing.ON_THE_WAY);
        assertThat(standing(List.of(1, 2, 9), Optional.empty())).isEqualTo(Standing.DRIFTED);
        assertThat(standing(List.of(1, 2, 4, 3), ongoing(List.of(1, 2, 4, 3), List.of(4), List.of(3))))
                .isEqualTo(Standing.IN_FLIGHT);
        assertThat(standing(List.of(1, 2, 9, 3), ongoing(List.of(1, 2, 9, 3), List.of(9), List.of(3))))
                .isEqualTo(Standing.FOREIGN);
        assertThat(standing(List.of(1, 2, 3, 4), ongoing(List.of(1, 2, 3, 4), List.of(4), List.of(4))))
                .isEqualTo(Standing.WEDGED);
    }

    private Standing standing(List<Integer> replicas, Optional<OngoingReassignment> ongoing) {
        return route.standing(
                Partition.builder(0).replicas(replicas).isr(replicas).leader(1).build(), ongoing);
    }

    private static Optional<OngoingReassignment> ongoing(
            List<Integer> replicas, List<Integer> adding, List<Integer> removing) {
        return Optional.of(new OngoingReassignment(new TopicPartition("orders", 0), replicas, adding, removing));
    }
}
