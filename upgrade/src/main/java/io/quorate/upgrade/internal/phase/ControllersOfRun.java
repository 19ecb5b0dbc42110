// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.Observation;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.Wave;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Gives a plan that continues a run the controllers that the run knows. The coordinator calls it before it opens the run.
 *
 * <p>The planner takes the controllers from the quorum. A plan that is made again while there is no quorum therefore omits dedicated
 * controllers, and takes combined nodes for brokers. Its call would restore no controller, and would skip the checks that keep a
 * controller's metadata.
 */
public final class ControllersOfRun {
    private ControllersOfRun() {}

    /** Whether this plan restarts nodes of a KRaft cluster, and was made without a quorum to tell it the controllers. */
    public static boolean mayBeMissingFrom(UpgradePlan plan) {
        return plan.era() == Era.KRAFT
                && !plan.rolls().isEmpty()
                && (controllerIds(plan).isEmpty() || wasQuorumUnread(plan));
    }

    /** Whether the plan was made without a quorum. Otherwise it has every voter, whichever controllers its request names. */
    static boolean wasQuorumUnread(UpgradePlan plan) {
        return plan.preflight().findings().stream()
                .filter(finding -> finding.check() == PreflightCheck.QUORUM)
                .flatMap(finding -> finding.observations().stream())
                .anyMatch(observation -> observation.type() == Observation.Type.UNREAD);
    }

    private static List<Integer> controllerIds(UpgradePlan plan) {
        return plan.roles().entrySet().stream()
                .filter(node -> node.getValue().isController())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the plan with the nodes, roles and waves of the run's plan, or unchanged if it has all controllers of that plan. */
    public static UpgradePlan addTo(UpgradePlan plan, UpgradePlan planOfRun) {
        if (controllerIds(plan).containsAll(controllerIds(planOfRun))) {
            return plan;
        }
        Map<Integer, DetectedVersion> versions = new TreeMap<>(planOfRun.versions());
        versions.putAll(plan.versions());
        Map<Integer, NodeRole> roles = new TreeMap<>(plan.roles());
        roles.putAll(planOfRun.roles());
        List<Wave> waves = mergeWaves(plan, planOfRun);
        UnaryOperator<Roll> withWaves = roll -> new Roll(roll.purpose(), roll.version(), roll.change(), waves);
        return Membership.rebuild(plan, versions, roles, withWaves);
    }

    /**
     * The run's waves keep their order. They are followed by the nodes that only the new plan restarts, because it has corrected settings
     * for more roles, or because a broker has joined. With KRaft, a plan has one roll.
     */
    private static List<Wave> mergeWaves(UpgradePlan plan, UpgradePlan planOfRun) {
        Roll rollOfRun = planOfRun.rolls().getFirst();
        List<Wave> waves = new ArrayList<>(rollOfRun.waves());
        Set<Integer> included = new HashSet<>();
        rollOfRun.steps().forEach(step -> included.add(step.nodeId()));
        planOfRun.versions().forEach((node, version) -> {
            NodeRole role = planOfRun.roles().getOrDefault(node, NodeRole.BROKER);
            if (role.isController() && Changes.restarts(plan.request(), node, role) && included.add(node)) {
                waves.add(new Wave(
                        role, Wave.Kind.REGULAR, List.of(new NodeStep(node, role, Optional.empty(), version))));
            }
        });
        for (Wave wave : plan.rolls().getFirst().waves()) {
            List<NodeStep> furtherSteps = wave.steps().stream()
                    .filter(step -> !included.contains(step.nodeId()))
                    .toList();
            if (!furtherSteps.isEmpty()) {
                waves.add(new Wave(wave.role(), wave.kind(), furtherSteps));
            }
        }
        return waves;
    }
}
