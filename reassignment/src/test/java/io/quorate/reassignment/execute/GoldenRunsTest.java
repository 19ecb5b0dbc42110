// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static io.quorate.architecture.Golden.assertGolden;

import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.progress.ReassignmentEvent;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class GoldenRunsTest {
    private final Rig rig = new Rig();
    private final ControllerModel cluster =
            new ControllerModel(Rules.FROM_4_3, 1, 2, 3, 4).topic("orders", 2, List.of(List.of(1, 2, 3)));

    @Test
    void aCompletedRunReadsAsRecorded() {
        assertGolden("run-completed", run());
    }

    @Test
    void aCancelledRunReadsAsRecorded() {
        rig.atFirstFlight(rig::cancel);

        assertGolden("run-cancelled", run());
    }

    @Test
    void aRunThatLosesItsReceiverReadsAsRecorded() {
        rig.atFirstFlight(() -> cluster.kill(4));

        assertGolden("run-receiver-lost", run());
    }

    private String run() {
        ReassignmentResult result =
                rig.run(cluster, Plans.of(cluster, Map.of(new TopicPartition("orders", 0), List.of(1, 2, 4))));
        String events =
                rig.events.stream().map(ReassignmentEvent::describe).distinct().collect(Collectors.joining("\n"));
        return (events + "\n\n" + result.describe()).replaceAll("after [\\d.]+ (ms|s|min)\\b", "after N ms");
    }
}
