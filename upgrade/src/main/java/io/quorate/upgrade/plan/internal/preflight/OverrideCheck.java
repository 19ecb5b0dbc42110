// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import io.quorate.availability.QuorumImpact;
import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Gap;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.lifecycle.ProcessState;
import io.quorate.upgrade.plan.FinalizationStep;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.PreflightFinding.Severity;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.Wave;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.plan.internal.waves.ClusterNodes;
import io.quorate.upgrade.plan.internal.waves.GateReason.Category;
import io.quorate.upgrade.plan.internal.waves.NextWave;
import io.quorate.upgrade.plan.internal.waves.RestartGate;
import io.quorate.upgrade.plan.internal.waves.RollOrder;
import io.quorate.upgrade.version.Era;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides whether the run could honor each override of a failed preflight check, and refuses the override if it could not.
 * {@link Preflight} passes every finding through this class after all checks have run.
 *
 * <p>An override only makes the plan executable. It does not relax the gate before each stop, the run's waits or the conditions of the
 * finalization. Without this class, a run could end in the middle of a roll, or after it, on a problem that the plan already showed.
 */
final class OverrideCheck {
    private static final String MIN_ISR = "min.insync.replicas";

    private final UpgradeSurvey survey;
    private final ClusterState state;
    private final UpgradeRequest request;
    private final List<FinalizationStep> finalization;
    private final ClusterNodes nodes;

    OverrideCheck(UpgradeSurvey survey, UpgradeRequest request, List<FinalizationStep> finalization) {
        this.survey = survey;
        this.state = survey.state();
        this.request = request;
        this.finalization = finalization;
        this.nodes = ClusterNodes.of(survey, request.controllers());
    }

    /**
     * Turns an overridden finding into an {@code IMPOSSIBLE} one if the run would be blocked anyway. Returns any other finding unchanged.
     */
    PreflightFinding refuseIneffectiveOverride(PreflightFinding finding) {
        return finding.override()
                .flatMap(reason -> obstacleDespiteOverride(finding.check()))
                .map(cause -> new PreflightFinding(
                        finding.check(),
                        Severity.IMPOSSIBLE,
                        finding.observations(),
                        "The override is refused, because " + cause + ". " + finding.remedy(),
                        Optional.empty()))
                .orElse(finding);
    }

    /** Returns why the run would be blocked although the check is overridden; empty if the override is accepted. */
    private Optional<String> obstacleDespiteOverride(PreflightCheck check) {
        return switch (check) {
            case NODES -> unlessFirstWaveRepairs(gateRefusal(Category.NODE_DOWN).or(this::fencedBrokerObstacle));
            case AVAILABILITY -> unlessFirstWaveRepairs(gateRefusal(Category.OFFLINE, Category.ALREADY_UNDER_MIN_ISR));
            case REPLICATION ->
                unlessFirstWaveRepairs(
                        gateRefusal(Category.OFFLINE, Category.UNDER_MIN_ISR, Category.UNDER_REPLICATED));
            case REDUNDANCY -> gateRefusal(Category.OFFLINE, Category.UNDER_MIN_ISR, Category.UNDER_REPLICATED);
            case QUORUM -> quorumObstacle();
            case MIGRATION -> migrationObstacle();
            case ELR -> elrObstacle();
            case HOSTS -> unknownStatusObstacle();
            case VERSIONS,
                    PATH,
                    KNOWN_ISSUES,
                    REASSIGNMENTS,
                    CONFIGS,
                    JAVA,
                    DISK,
                    GROUPS,
                    CLIENTS,
                    UNCLEAN_ELECTION,
                    SHUTDOWN,
                    TRAFFIC,
                    ASSUMPTIONS,
                    DATA_LOSS,
                    CLIENT_BREAK,
                    NEXT_START,
                    ANONYMOUS_ACCESS,
                    CIDR_ACLS -> Optional.empty();
        };
    }

    /**
     * Asks the gate about each node that the request restarts, and describes the first refusal that has one of the given categories or is due to
     * unread data. The gate ({@link RestartGate}) is the run's safety check before each stop. Only the {@link RestartPolicy} relaxes it; an
     * override does not.
     */
    private Optional<String> gateRefusal(Category... categories) {
        return nodes.restartedBy(request).stream()
                .flatMap(node -> newRestartGate().check(state, Set.of(node), Set.of()).reasons().stream()
                        .filter(reason -> reason.category() == Category.NOT_OBSERVED
                                || List.of(categories).contains(reason.category()))
                        .map(reason -> "the RestartPolicy would still not let node " + node + " stop ("
                                + reason.message().replaceFirst("\\.$", "") + ")"))
                .findFirst();
    }

    private RestartGate newRestartGate() {
        Set<Integer> brokers = new TreeSet<>(nodes.roles().keySet());
        nodes.nodeIdsWithRole(NodeRole.CONTROLLER).forEach(brokers::remove);
        return new RestartGate(survey.era(), brokers, request.policy());
    }

    /**
     * Drops the obstacle if the run itself would remove it. That is so if some nodes are down (fenced brokers, or voters that are not
     * caught up) and the first wave contains all of them: the run starts them, and waits until they have caught up.
     */
    private Optional<String> unlessFirstWaveRepairs(Optional<String> obstacle) {
        return obstacle.filter(cause -> {
            Set<Integer> downNodes = new TreeSet<>(fencedBrokers());
            state.quorum()
                    .value()
                    .ifPresent(quorum -> quorum.voters().stream()
                            .filter(voter -> !quorum.isCaughtUp(voter, QuorumImpact.TOLERANCE))
                            .forEach(voter -> downNodes.add(voter.nodeId())));
            List<Wave> waves = new RollOrder(survey, request, nodes).planWaves().waves();
            Roll roll = new Roll(Roll.Purpose.RESTART, Optional.empty(), ConfigChange.NONE, waves);
            // True keeps the obstacle: no node is down, or there is no first wave that has all the nodes that are down.
            return downNodes.isEmpty()
                    || NextWave.choose(newRestartGate(), roll, state, Set.of())
                            .wave()
                            .filter(firstWave -> firstWave.nodeIds().containsAll(downNodes))
                            .isEmpty();
        });
    }

    private List<Integer> fencedBrokers() {
        return state.brokers().orElse(List.of()).stream()
                .filter(Broker::fenced)
                .map(Broker::nodeId)
                .toList();
    }

    /** A fenced broker that the request does not restart is an obstacle, because the run ends only when every node is up. */
    private Optional<String> fencedBrokerObstacle() {
        return fencedBrokers().stream()
                .filter(node -> !request.restarts(node))
                .findFirst()
                .map(node -> "the run does not start broker " + node + ", and ends only when every node is up");
    }

    /**
     * Of the problems that fail {@code HOSTS}, only the unknown status of a node to restart is an obstacle. A missing release, for example,
     * may still arrive before its node is restarted.
     */
    private Optional<String> unknownStatusObstacle() {
        return survey.statuses().values().stream()
                .filter(status -> status.state() == ProcessState.UNKNOWN)
                .map(NodeStatus::nodeId)
                .filter(node -> nodes.restartedBy(request).contains(node))
                .min(Integer::compare)
                .map(node -> "the run cannot restart node " + node + " without its status");
    }

    private Optional<String> quorumObstacle() {
        Optional<MetadataQuorum> quorum = state.quorum().value();
        if (quorum.filter(
                        observed -> observed.notCaughtUp(QuorumImpact.TOLERANCE).isEmpty())
                .isPresent()) {
            // Every voter is caught up, so the run has none to wait for. Only the gate can block it, for example
            // because there are too few voters.
            return gateRefusal(Category.QUORUM);
        }
        // A voter lags, or the quorum could not be read. That blocks a run which waits for all voters. Any other run
        // is blocked only if the gate refuses a stop.
        boolean waitsForAllVoters = !finalization.isEmpty()
                || nodes.roles().entrySet().stream()
                        .anyMatch(node -> node.getValue().isController()
                                && Changes.restarts(request, node.getKey(), node.getValue()));
        return unlessFirstWaveRepairs(
                waitsForAllVoters
                        ? Optional.of("the run waits for every voter to catch up after it restarts a controller,"
                                + " and before it raises a feature level")
                        : gateRefusal(Category.QUORUM));
    }

    /**
     * A migration in progress is an obstacle only if the plan would change a feature level or, with ZooKeeper, the inter-broker protocol.
     * The latter is assumed whenever the target is not the oldest running release line, so also for a restart without a target.
     */
    private Optional<String> migrationObstacle() {
        boolean changesLevelOrProtocol = !finalization.isEmpty()
                || (survey.era() == Era.ZOOKEEPER
                        && !SurveyedNodes.oldestRelease(survey)
                                .equals(request.target().map(target -> target.line())));
        return changesLevelOrProtocol && new MigrationCheck(survey, request.target()).isMigrationInProgress()
                ? Optional.of("metadata.version and the inter-broker protocol cannot change during a migration")
                : Optional.empty();
    }

    /**
     * The {@code ELR} check fails if no cluster-wide {@code min.insync.replicas} is known to be set. The finalization can set that value
     * itself, provided that it may read the cluster's defaults, and that all brokers have the same value once the request's changes are
     * applied.
     */
    private Optional<String> elrObstacle() {
        if (state.clusterDefaults().gaps().stream().anyMatch(gap -> gap.category() == Gap.Category.DENIED)) {
            return Optional.of("the finalization must read " + MIN_ISR + " before it enables ELR");
        }
        Map<Integer, String> minIsrByBroker = new TreeMap<>();
        Map<Integer, ConfigSet> brokers = state.brokerConfigs().orElse(Map.of());
        brokers.forEach((node, configs) -> {
            ConfigChange change = Changes.forNode(request, node, nodes.roles().getOrDefault(node, NodeRole.BROKER));
            Optional<String> retainedValue =
                    change.unset().contains(MIN_ISR) ? Optional.empty() : configs.value(MIN_ISR);
            minIsrByBroker.put(
                    node,
                    change.set()
                            .getOrDefault(MIN_ISR, retainedValue.orElse("1"))
                            .strip());
        });
        return Set.copyOf(minIsrByBroker.values()).size() > 1
                ? Optional.of("ELR uses one " + MIN_ISR + " for all brokers, but they have " + minIsrByBroker)
                : Optional.empty();
    }
}
