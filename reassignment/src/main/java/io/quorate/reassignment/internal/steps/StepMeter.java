// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.steps;

import io.quorate.reassignment.durability.DurabilityStep.ReplicaChange;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.progress.DurabilityEvent;
import io.quorate.reassignment.progress.DurabilityEvent.Position;
import io.quorate.reassignment.progress.MoveState;
import io.quorate.reassignment.progress.PartitionProgress;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.reassignment.progress.ReassignmentListener;
import io.quorate.reassignment.progress.StepProgress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;

/**
 * Listens to one reassignment that carries out several durability steps, and reports the progress of each step. Used by
 * {@code DurabilityRun}.
 */
public final class StepMeter implements ReassignmentListener {
    private final List<Position> steps;
    private final Consumer<DurabilityEvent> listener;
    /** What is still to be copied, of partitions that are not done. */
    private final Map<TopicPartition, Long> left = new HashMap<>();

    private final Map<Position, StepProgress> lastReported = new HashMap<>();

    public StepMeter(List<Position> steps, ReassignmentPlan plan, Consumer<DurabilityEvent> listener) {
        this.steps = steps;
        this.listener = listener;
        MoveTable table = MoveTable.of(plan);
        for (int move = 0; move < table.size(); move++) {
            // An unknown size is negative, and counts as 0.
            left.put(table.partition(move), plan.moves().get(move).adding().size() * Math.max(0, table.bytes(move)));
        }
    }

    @Override
    public void onEvent(ReassignmentEvent event) {
        if (event instanceof ReassignmentEvent.MoveSettled settled && settled.state() == MoveState.DONE) {
            left.remove(settled.partition());
        } else if (event instanceof ReassignmentEvent.Advanced advanced) {

            reportStepProgress(advanced.progress().inFlight());
        } else if (event instanceof ReassignmentEvent.Holding holding
                && !holding.reasons().isEmpty()) {
            listener.accept(new DurabilityEvent.StepWaiting(steps.getFirst(), holding.reasons()));
        }
    }

    private void reportStepProgress(List<PartitionProgress> inFlight) {
        Map<String, Long> bytes = new HashMap<>();
        Map<String, Integer> partitions = new HashMap<>();
        left.forEach((partition, size) -> {
            bytes.merge(partition.topic(), size, Long::sum);
            partitions.merge(partition.topic(), 1, Integer::sum);
        });
        inFlight.forEach(copy -> bytes.merge(copy.partition().topic(), -copy.bytes(), Long::sum));
        for (Position position : steps) {
            ReplicaChange step = (ReplicaChange) position.step();
            int all = step.moves().size();
            long missing = Math.min(step.bytes(), Math.max(0, bytes.getOrDefault(step.topic(), 0L)));
            StepProgress now = new StepProgress(
                    all - partitions.getOrDefault(step.topic(), 0), all, step.bytes() - missing, step.bytes());
            if (!now.equals(lastReported.put(position, now))) {
                listener.accept(new DurabilityEvent.StepAdvanced(position, now));
            }
        }
    }
}
