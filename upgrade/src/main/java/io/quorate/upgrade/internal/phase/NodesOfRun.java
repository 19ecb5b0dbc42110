// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.version.DetectedVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Gives a plan that continues or undoes a run the nodes that belong to that run. The coordinator calls it before it opens the run.
 *
 * <p>Before Kafka 4.0, a broker that is down is not listed, so a plan that is made again lacks it. Its call would neither restore that broker
 * nor wait for it before it stops others. The journal therefore decides who belongs to a run, and {@link Membership} later drops the nodes
 * that have left the cluster for good.
 */
public final class NodesOfRun {
    private NodesOfRun() {}

    /**
     * Returns the plan with the run's brokers and interrupted nodes, or unchanged if it has them all.
     *
     * @param savedPlan the plan of the run's latest call, which knows the roles. A journal may lack it, and a node that a
     *     plan does not show is then taken for a broker
     */
    public static UpgradePlan addTo(UpgradePlan plan, RunJournal run, Supplier<Optional<UpgradePlan>> savedPlan) {
        Set<Integer> missing = new TreeSet<>(run.nodesOfRun());
        missing.removeAll(plan.nodeIds());
        if (missing.isEmpty() || plan.roles().isEmpty()) {
            return plan;
        }
        Optional<UpgradePlan> saved = savedPlan.get();
        Map<Integer, DetectedVersion> versions = new TreeMap<>(plan.versions());
        Map<Integer, NodeRole> roles = new TreeMap<>(plan.roles());
        List<NodeStep> steps = new ArrayList<>();
        for (int node : missing) {
            NodeRole role = saved.map(known -> known.roles().get(node)).orElse(NodeRole.BROKER);
            // The quorum also lists the voters that are down, so any other controller has been removed.
            if (role.isController() && !run.node(node).isInterrupted()) {
                continue;
            }
            DetectedVersion version = saved.map(known -> known.versions().get(node))
                    .orElseGet(() -> DetectedVersion.unknown(node, "it was down when the plan was made"));
            versions.put(node, version);
            roles.put(node, role);
            if (Changes.restarts(plan.request(), node, role)) {
                steps.add(new NodeStep(node, role, Optional.empty(), version));
            }
        }
        return Membership.rebuild(plan, versions, roles, roll -> Membership.fitRoll(roll, Set.of(), steps));
    }
}
