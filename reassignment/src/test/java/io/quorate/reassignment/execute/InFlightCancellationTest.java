// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Partition;
import io.quorate.reassignment.internal.moves.Ongoing;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class InFlightCancellationTest {
    @Test
    void isSafeOnlyWhereEnoughOriginalsAreInSync() {
        TopicPartition name = new TopicPartition("orders", 0);
        Partition weak = Partition.builder(0)
                .replicas(List.of(1, 4, 2, 3))
                .isr(List.of(1, 4))
                .leader(1)
                .build();
        OngoingReassignment growth = new OngoingReassignment(name, List.of(1, 4, 2, 3), List.of(4), List.of());
        OngoingReassignment removal = new OngoingReassignment(name, List.of(1, 4, 2, 3), List.of(), List.of(3));

        assertThat(Ongoing.mayBeCancelled(weak, growth, 2)).isFalse();
        assertThat(Ongoing.mayBeCancelled(weak, growth, 1)).isTrue();
        assertThat(Ongoing.mayBeCancelled(weak, removal, 2)).isTrue();
    }

    @Test
    void aShrinkWithAnEmptyIsrIsNotCancelled() {
        Partition offline =
                Partition.builder(0).replicas(List.of(1, 2, 3)).isr(List.of()).build();
        OngoingReassignment shrink =
                new OngoingReassignment(new TopicPartition("orders", 0), List.of(1, 2, 3), List.of(), List.of(3));

        assertThat(Ongoing.mayBeCancelled(offline, shrink, 1)).isFalse();
    }
}
