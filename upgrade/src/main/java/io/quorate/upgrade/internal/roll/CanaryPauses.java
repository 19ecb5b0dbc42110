// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.run.NodeUpdate;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunJournal.Action;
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
 * The soak and the approval after the first node of each role. Both follow from the journal, so a resumed run skips neither, even if
 * its coordinator was built without them.
 */
record CanaryPauses(RunContext context, Roll roll) {
    private static final String APPROVAL = "approval";
    private static final String SOAK = "soak";

    void record() {
        Map<String, String> values = new TreeMap<>();
        if (needsApproval()) {
            values.put(APPROVAL, "needed");
        }
        fixedSoak().ifPresent(soak -> values.put(SOAK, soak.toString()));
        if (!values.equals(recorded())) {
            context.journal().intend(Action.PAUSES, roll.purpose().name(), values);
        }
    }

    /** {@code before} is the state before the stop; a resumed restart has none. */
    Soak soak(List<NodeStep> steps, Optional<ClusterState> before) {
        NodeRole role = steps.get(0).role();
        Optional<Duration> length = hasCanary(role) && restarted(role).isEmpty()
                ? fixedSoak().or(() -> Soak.byRisk(roll, steps))
                : Optional.of(Duration.ZERO);
        return new Soak(context, NodeSteps.ids(steps), length, before);
    }

    /** Whether the run may wait for the ISRs to show a fault: after its first broker, unless the user wants no soak. */
    boolean mayAwaitIsrs() {
        return restarted(NodeRole.BROKER).isEmpty()
                && restarted(NodeRole.COMBINED).isEmpty()
                && fixedSoak().filter(Duration::isZero).isEmpty()
                && !context.update().restores(roll);
    }

    void awaitApprovals() {
        if (!needsApproval()) {
            return;
        }
        for (NodeRole role : NodeRole.values()) {
            String of = roll.purpose().name() + "/" + role;
            if (hasCanary(role)
                    && !restarted(role).isEmpty()
                    && !context.journal().isApproved(of)) {
                context.signals()
                        .awaitApproval(
                                context.tracker(),
                                "the first " + role.name().toLowerCase(Locale.ROOT) + " restart ("
                                        + Text.named("node", restarted(role)) + ")");
                context.journal().approved(of);
            }
        }
    }

    /** A rollback may complete a forward restart to bring its node up, and does not wait to see that it works. */
    private boolean hasCanary(NodeRole role) {
        boolean isBeingUndone =
                context.journal().mode().equals(Optional.of(RunJournal.Mode.ROLL_BACK)) && !NodeUpdate.isRollback(roll);
        return !isBeingUndone
                && roll.waves().stream().anyMatch(wave -> wave.role() == role && wave.kind() == Wave.Kind.CANARY);
    }

    private List<Integer> restarted(NodeRole role) {
        return roll.steps().stream()
                .filter(step -> step.role() == role)
                .map(NodeStep::nodeId)
                .filter(node -> context.journal()
                        .isDone(
                                Action.TURN,
                                RunJournal.restartKey(roll.purpose().name(), node)))
                .toList();
    }

    private boolean needsApproval() {
        return context.settings().needsApproval() || recorded().containsKey(APPROVAL);
    }

    private Optional<Duration> fixedSoak() {
        return Stream.concat(
                        context.settings().canarySoak().stream(),
                        Stream.ofNullable(recorded().get(SOAK)).map(Duration::parse))
                .max(Duration::compareTo);
    }

    private Map<String, String> recorded() {
        Map<String, String> values = new TreeMap<>(
                context.journal().intent(Action.PAUSES, roll.purpose().name()).orElse(Map.of()));
        values.keySet().retainAll(Set.of(APPROVAL, SOAK));
        return values;
    }
}
