// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.verify;

import io.quorate.internal.text.Text;
import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReplicaMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/**
 * Lists how the cluster has changed since a plan was made: topics that were deleted, recreated or added, other partition counts or
 * replicas, and receivers that are no longer available. It is the last step of {@link PlanVerifier}.
 */
final class VerifierDrift {
    private final ReassignmentPlan plan;
    private final ReplicaMap current;
    private final VerifierNotes drift = new VerifierNotes();
    /** The current topics by name. Each topic that the plan knows is removed when it is compared, so the new ones remain. */
    private final Map<String, ReplicaMap.Topic> unmatchedTopics = new HashMap<>();

    private VerifierDrift(ReassignmentPlan plan, ReplicaMap current) {
        this.plan = plan;
        this.current = current;
        current.topics().forEach(topic -> unmatchedTopics.put(topic.name(), topic));
    }

    static List<String> findDrift(ReassignmentPlan plan, ReplicaMap current) {
        if (plan.before() == current) {
            return List.of();
        }
        VerifierDrift comparison = new VerifierDrift(plan, current);
        comparison.compareTopics();
        comparison.checkReceiversAvailable();
        return comparison.drift.toList();
    }

    private void compareTopics() {
        for (ReplicaMap.Topic plannedTopic : plan.before().topics()) {
            ReplicaMap.Topic currentTopic = unmatchedTopics.remove(plannedTopic.name());
            if (currentTopic == null) {
                drift.add("Topic " + plannedTopic.name() + " was deleted.");
            } else if (!plannedTopic.id().equals(currentTopic.id())
                    && !plannedTopic.id().equals(Uuid.ZERO_UUID)
                    && !currentTopic.id().equals(Uuid.ZERO_UUID)) {
                // The ids differ, and both are known: ZERO_UUID stands for an unknown id.
                drift.add("Topic " + plannedTopic.name() + " was deleted and recreated: expected id "
                        + plannedTopic.id() + ", found " + currentTopic.id() + ".");
            } else {
                comparePartitions(plannedTopic, currentTopic);
            }
        }
        unmatchedTopics.keySet().stream().sorted().forEach(name -> drift.add("Topic " + name + " is new."));
    }

    private void comparePartitions(ReplicaMap.Topic plannedTopic, ReplicaMap.Topic currentTopic) {
        if (plannedTopic.partitionCount() != currentTopic.partitionCount()) {
            drift.add("Topic " + plannedTopic.name() + ": expected "
                    + Text.count(plannedTopic.partitionCount(), "partition") + ", found "
                    + currentTopic.partitionCount() + ".");
        }
        for (int number = 0;
                number < Math.min(plannedTopic.partitionCount(), currentTopic.partitionCount());
                number++) {
            List<Integer> currentReplicas = current.replicas(currentTopic.firstPartition() + number);
            List<Integer> originalReplicas = plan.before().replicas(plannedTopic.firstPartition() + number);
            if (!currentReplicas.equals(originalReplicas)) {
                boolean isAtTarget =
                        currentReplicas.equals(plan.after().replicas(plannedTopic.firstPartition() + number));
                drift.add(plannedTopic.name() + "-" + number + " has replicas " + currentReplicas
                        + (isAtTarget ? ", which is the plan's target." : ", expected " + originalReplicas + "."));
            }
        }
    }

    private void checkReceiversAvailable() {
        Set<Integer> receivers = new HashSet<>();
        plan.moves().forEach(move -> receivers.addAll(move.adding()));
        receivers.stream().sorted().forEach(node -> {
            int index = current.brokerIndex(node);
            if (index < 0 || current.brokers().get(index).status() != PlacementBroker.Status.AVAILABLE) {
                drift.add("Broker " + node + " should receive replicas, but is "
                        + (index < 0
                                ? "not registered"
                                : current.brokers().get(index).status()) + ".");
            }
        });
    }
}
