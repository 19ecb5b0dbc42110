// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.internal.text.Text;
import io.quorate.reassignment.plan.internal.placement.BrokerRoles;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/**
 * Warns of the partitions that break {@link RackRule#STRICT} in a plan that is not refused, because the goal leaves them on their brokers.
 * Pinned and out-of-scope partitions are left out. So is an explicit target, which has its own check.
 */
final class StrictRackNotes {
    private static final int MAX_NAMED_PARTITIONS = 5;

    private StrictRackNotes() {}

    static Optional<PlanWarning> findWarning(ReplicaMap after, ReassignmentRequest request) {
        if (request.racks() != RackRule.STRICT || request.goal() instanceof ReassignmentGoal.ExplicitTarget) {
            return Optional.empty();
        }
        BrokerRoles roles = BrokerRoles.of(after, request);
        if (roles.rackCount() == 1) {
            return Optional.empty();
        }
        int[] rackOf = roles.rackOf();
        List<TopicPartition> crowded = IntStream.range(0, after.partitionCount())
                .filter(partition -> hasTwoInOneRack(after, partition, rackOf))
                .mapToObj(after::name)
                .filter(name -> request.inScope(name.topic()) && !request.isPinned(name.topic(), name.partition()))
                .toList();
        if (crowded.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new PlanWarning(
                PlanWarning.Kind.RACKS,
                Text.count(crowded.size(), "partition has", "partitions have") + " two replicas in one rack ("
                        + Text.list(crowded, MAX_NAMED_PARTITIONS)
                        + "), which this goal neither causes nor repairs. Use the goal RepairRacks, and add racks first if"
                        + " there are fewer racks than replicas."));
    }

    private static boolean hasTwoInOneRack(ReplicaMap map, int partition, int[] rackOf) {
        for (int slot = map.firstSlot(partition); slot < map.firstSlot(partition + 1); slot++) {
            for (int other = map.firstSlot(partition); other < slot; other++) {
                if (rackOf[map.brokerAt(slot)] == rackOf[map.brokerAt(other)]) {
                    return true;
                }
            }
        }
        return false;
    }
}
