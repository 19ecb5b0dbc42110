// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.run.JournalKey;
import io.quorate.upgrade.internal.run.NodeUpdate;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.Wave;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Decides on the two pauses after the canary, the first node of each role in a roll: the {@link Soak}, and the wait for the operator's
 * approval. They let a fault show while only one node has the change. {@link NodeRoller} asks for the soak before each wave, and waits for
 * approvals before the first wave and after each one.
 *
 * <p>The requested pauses and the given approvals are in the journal, so a resumed run skips neither pause, even if its coordinator was
 * built without them. A rollback waits for no approval, because the wait would leave the other nodes with the change that it is to undo.
 */
record CanaryPauses(RunContext context, Roll roll) {
    private static final String APPROVAL = "approval";
    private static final String SOAK = "soak";

    /** Journals the pauses that this coordinator asks for, if they add to those that are recorded. A later call cannot shorten them. */
    void recordInJournal() {
        Map<String, String> values = new TreeMap<>();
        if (needsApproval()) {
            values.put(APPROVAL, "needed");
        }
        requestedSoak().ifPresent(soak -> values.put(SOAK, soak.toString()));
        if (!values.equals(recordedPauses())) {
            context.journal().recordIntent(JournalKey.pauses(roll.purpose()), values);
        }
    }

    /**
     * Returns the soak for these nodes, which has a length of zero unless they are the canary. Call it before the stop.
     * {@code stateBeforeStop} is empty for a resumed restart.
     */
    Soak prepareSoak(List<NodeStep> steps, Optional<ClusterState> stateBeforeStop) {
        NodeRole role = steps.getFirst().role();
        SoakLength length = hasCanary(role) && restartedNodes(role).isEmpty()
                ? requestedSoak().<SoakLength>map(SoakLength.Fixed::new).orElseGet(() -> Soak.lengthByRisk(roll, steps))
                : SoakLength.NONE;
        return new Soak(context, NodeSteps.ids(steps), length, stateBeforeStop);
    }

    /**
     * Whether the {@link FollowerCheck} may wait for the ISRs of an idle cluster to show a fault. It may only for the roll's first broker,
     * and neither if the user asked for a soak of zero, nor in a roll that undoes a change.
     */
    boolean mayAwaitIsrs() {
        return restartedNodes(NodeRole.BROKER).isEmpty()
                && restartedNodes(NodeRole.COMBINED).isEmpty()
                && requestedSoak().filter(Duration::isZero).isEmpty()
                && !context.nodeUpdate().isUndoRoll(roll);
    }

    /** If approvals are required, waits for one for each role whose canary is done and not approved yet, and journals it. */
    void awaitApprovals() {
        if (!needsApproval() || context.isRollingBack()) {
            return;
        }
        for (NodeRole role : NodeRole.values()) {
            String approvalKey = roll.purpose().name() + "/" + role;
            if (hasCanary(role)
                    && !restartedNodes(role).isEmpty()
                    && !context.journal().isApproved(approvalKey)) {
                context.signals()
                        .awaitApproval(
                                context.tracker(),
                                "the first " + role.name().toLowerCase(Locale.ROOT) + " restart ("
                                        + Text.named("node", restartedNodes(role)) + ")");
                context.journal().recordApproval(approvalKey);
            }
        }
    }

    /**
     * A forward roll has no canary during a rollback: the rollback may finish a forward restart to bring its node up, but has no reason to
     * wait and see whether the change works.
     */
    private boolean hasCanary(NodeRole role) {
        boolean isBeingUndone = context.isRollingBack() && !NodeUpdate.isRollback(roll);
        return !isBeingUndone
                && roll.waves().stream().anyMatch(wave -> wave.role() == role && wave.kind() == Wave.Kind.CANARY);
    }

    private List<Integer> restartedNodes(NodeRole role) {
        return roll.steps().stream()
                .filter(step -> step.role() == role)
                .map(NodeStep::nodeId)
                .filter(node ->
                        context.journal().node(node).restart(roll.purpose()).isDone())
                .toList();
    }

    private boolean needsApproval() {
        return context.settings().needsApproval() || recordedPauses().containsKey(APPROVAL);
    }

    /** The longer of this coordinator's soak and the journaled one; empty if the user never set one. */
    private Optional<Duration> requestedSoak() {
        return Stream.concat(
                        context.settings().canarySoak().stream(),
                        Stream.ofNullable(recordedPauses().get(SOAK)).map(Duration::parse))
                .max(Duration::compareTo);
    }

    private Map<String, String> recordedPauses() {
        Map<String, String> values = new TreeMap<>(
                context.journal().intent(JournalKey.pauses(roll.purpose())).orElse(Map.of()));
        values.keySet().retainAll(Set.of(APPROVAL, SOAK));
        return values;
    }
}
