// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Gap;
import io.quorate.internal.gap.StoredSubjects;
import io.quorate.observe.Section;
import io.quorate.reassignment.progress.ReassignmentEvent;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** A partition on brokers 1 and 2, with a min ISR of 2 that the run cannot read, gains brokers 3 and 4. Broker 4 dies. */
class UnreadableMinIsrTest {
    private final ControllerModel cluster = new ControllerModel(PartitionModel.Rules.FROM_4_3, 1, 2, 3, 4)
            .topic("orders", 2, List.of(List.of(1, 2)))
            .allowingAtOnce(2);
    private final PartitionModel partition = cluster.partition("orders", 0);
    private final Rig rig = new Rig()
            .with(builder ->
                    builder.limits(AdmissionLimits.builder().allReplicasAtOnce().build()));

    @Test
    void theCopyIsNotCancelledWhileAnOriginalReplicaLags() {
        runWithIsr(List.of(1, 3));

        assertThat(partition.isr).containsExactlyInAnyOrder(1, 3);
    }

    @Test
    void theCopyIsCancelledIfAllOriginalReplicasAreInSync() {
        runWithIsr(List.of(1, 2));

        assertThat(rig.events).anyMatch(ReassignmentEvent.DestinationLost.class::isInstance);
        assertThat(partition.replicas).containsExactly(1, 2);
    }

    private void runWithIsr(List<Integer> isr) {
        cluster.restrictions.reads.put(
                Section.TOPIC_CONFIGS,
                new Gap(StoredSubjects.parse("configs of topic orders"), Gap.Category.DENIED, "no DESCRIBE_CONFIGS"));
        rig.atFirstFlight(() -> {
            assertThat(partition.adding).containsExactlyInAnyOrder(3, 4);
            cluster.kill(4);
            partition.copied.put(3, partition.size);
            partition.isr.clear();
            partition.isr.addAll(isr);
            partition.isrFrozen = true;
        });
        rig.run(cluster, Plans.of(cluster, Map.of(new TopicPartition("orders", 0), List.of(1, 2, 3, 4))));
    }
}
