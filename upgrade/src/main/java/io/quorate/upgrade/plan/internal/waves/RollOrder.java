// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.waves;

import io.quorate.availability.QuorumImpact;
import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.RoundCount;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.UpgradeRequest.CanaryRule;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.Wave;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.version.DetectedVersion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Orders the nodes that a request restarts, and groups them into waves: first the controllers, then the combined nodes, then the brokers.
 * The planner calls it once for a plan and uses the waves for every roll; {@code OverrideCheck} calls it to predict the first wave. The result
 * is a forecast: during the run, {@link NextWave} chooses each wave again from the state of the cluster.
 *
 * <p>Controllers and combined nodes restart one at a time, and so do brokers unless the request allows more. Among such nodes of one role,
 * those that are down go first, because their restart costs no availability. The active controller goes last in its role, because each
 * change of the active controller is a short interruption. Brokers that may restart in parallel are grouped by {@link RestartWaves}.
 */
public final class RollOrder {
    private final UpgradeSurvey survey;
    private final UpgradeRequest request;
    private final ClusterNodes nodes;

    public RollOrder(UpgradeSurvey survey, UpgradeRequest request, ClusterNodes nodes) {
        this.survey = survey;
        this.request = request;
        this.nodes = nodes;
    }

    /**
     * The result of the ordering.
     *
     * @param waves all waves, in order
     * @param rounds the number of waves that restart brokers or combined nodes, and its lower bound
     */
    public record OrderedWaves(List<Wave> waves, RoundCount rounds) {}

    public OrderedWaves planWaves() {
        List<Wave> waves = new ArrayList<>();
        waves.addAll(singleNodeWaves(NodeRole.CONTROLLER, nodesToRestart(NodeRole.CONTROLLER)));
        List<Wave> combinedWaves = singleNodeWaves(NodeRole.COMBINED, nodesToRestart(NodeRole.COMBINED));
        waves.addAll(combinedWaves);
        Set<Integer> brokers = new TreeSet<>(nodesToRestart(NodeRole.BROKER));
        // This is needed without parallelism too: the groups are then unused, but their count gives the lower bound.
        RestartWaves brokerGroups = RestartWaves.of(survey.state(), brokers, request.policy(), request.parallelism());
        List<Wave> brokerWaves = request.parallelism().maxNodes() == 1
                ? singleNodeWaves(NodeRole.BROKER, List.copyOf(brokers))
                : parallelBrokerWaves(brokerGroups.waves());
        waves.addAll(brokerWaves);
        RoundCount rounds = new RoundCount(
                combinedWaves.size() + brokerWaves.size(),
                combinedWaves.size() + brokerGroups.count().lowerBound(),
                combinedWaves.isEmpty()
                        ? brokerGroups.count().bound()
                        : "combined nodes restart one at a time; "
                                + brokerGroups.count().bound());
        return new OrderedWaves(
                waves, brokers.isEmpty() && combinedWaves.isEmpty() ? new RoundCount(0, 0, "no brokers") : rounds);
    }

    private List<Integer> nodesToRestart(NodeRole role) {
        return nodes.nodeIdsWithRole(role).stream()
                .filter(node -> Changes.restarts(request, node, role))
                .toList();
    }

    /** Returns one wave for each node: first the nodes that are down, and last the active controller. */
    private List<Wave> singleNodeWaves(NodeRole role, List<Integer> ids) {
        int activeController = activeControllerId();
        List<NodeStep> steps = ids.stream()
                .map(id -> nodeStep(id, role))
                // In both comparisons, false sorts before true.
                .sorted(Comparator.comparing((NodeStep step) -> step.nodeId() == activeController)
                        .thenComparing(step -> isUp(step)))
                .toList();
        List<Wave> waves = new ArrayList<>();
        for (NodeStep step : steps) {
            waves.add(new Wave(role, waveKind(waves.isEmpty()), List.of(step)));
        }
        return waves;
    }

    /** Turns groups of brokers into waves. If the request asks for a canary, the first broker is split off into a wave of its own. */
    private List<Wave> parallelBrokerWaves(List<List<Integer>> groups) {
        List<Wave> waves = new ArrayList<>();
        for (List<Integer> group : groups) {
            List<NodeStep> steps =
                    group.stream().map(id -> nodeStep(id, NodeRole.BROKER)).toList();
            if (waves.isEmpty() && request.canaryRule() == CanaryRule.FIRST_OF_EACH_ROLE) {
                waves.add(new Wave(NodeRole.BROKER, Wave.Kind.CANARY, steps.subList(0, 1)));
                steps = steps.subList(1, steps.size());
            }
            if (!steps.isEmpty()) {
                waves.add(new Wave(NodeRole.BROKER, Wave.Kind.REGULAR, steps));
            }
        }
        return waves;
    }

    private Wave.Kind waveKind(boolean isFirstOfRole) {
        return isFirstOfRole && request.canaryRule() == CanaryRule.FIRST_OF_EACH_ROLE
                ? Wave.Kind.CANARY
                : Wave.Kind.REGULAR;
    }

    private NodeStep nodeStep(int id, NodeRole role) {
        Optional<String> rack = survey.state().broker(id).map(Broker::rack);
        DetectedVersion runningVersion = survey.versions().get(id);
        return new NodeStep(
                id,
                role,
                rack,
                runningVersion == null ? DetectedVersion.unknown(id, "the node was not queried") : runningVersion);
    }

    /** The id of the active controller: the controller broker with ZooKeeper, otherwise the leader of the quorum; -1 if it is unknown. */
    private int activeControllerId() {
        return survey.zookeeperController()
                .orElse(survey.state()
                        .quorum()
                        .value()
                        .map(quorum -> quorum.leadership().leaderId())
                        .orElse(-1));
    }

    private boolean isUp(NodeStep step) {
        return isUp(step, survey.state());
    }

    /**
     * Whether a node is up. A broker must be registered and not fenced, a controller must be caught up with the quorum, and a combined node
     * must be both. If the quorum was not observed, the condition for controllers counts as met.
     */
    static boolean isUp(NodeStep step, ClusterState state) {
        if (step.role().isBroker()
                && !state.broker(step.nodeId()).map(Broker::isOnline).orElse(false)) {
            return false;
        }
        Optional<MetadataQuorum> quorum = state.quorum().value();
        return !step.role().isController()
                || quorum.isEmpty()
                || quorum.get()
                        .replica(step.nodeId())
                        .map(replica -> quorum.get().isCaughtUp(replica, QuorumImpact.TOLERANCE))
                        .orElse(false);
    }

    /** Returns a version for exactly the given nodes: the detected one, or an unknown version if the node was not queried. */
    public static Map<Integer, DetectedVersion> versionOfEachNode(
            ClusterNodes nodes, Map<Integer, DetectedVersion> detected) {
        Map<Integer, DetectedVersion> versions = new java.util.TreeMap<>();
        nodes.roles()
                .keySet()
                .forEach(id -> versions.put(
                        id, detected.getOrDefault(id, DetectedVersion.unknown(id, "the node was not queried"))));
        return versions;
    }
}
