// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.availability.QuorumImpact;
import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Gap;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.lifecycle.ProcessState;
import io.quorate.upgrade.plan.GateReason.Kind;
import io.quorate.upgrade.plan.PreflightFinding.Severity;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.version.Era;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Refuses the overrides that the run would not honor, so that it does not end halfway on something that the plan has seen. */
final class Overrides {
    private static final String MIN_ISR = "min.insync.replicas";

    private final UpgradeSurvey survey;
    private final ClusterState state;
    private final UpgradeRequest request;
    private final List<FinalizationStep> finalization;
    private final ClusterNodes nodes;

    Overrides(UpgradeSurvey survey, UpgradeRequest request, List<FinalizationStep> finalization) {
        this.survey = survey;
        this.state = survey.state();
        this.request = request;
        this.finalization = finalization;
        this.nodes = ClusterNodes.of(survey, request.controllers());
    }

    PreflightFinding judge(PreflightFinding finding) {
        return finding.override()
                .flatMap(reason -> obstacle(finding.check()))
                .map(why -> new PreflightFinding(
                        finding.check(),
                        Severity.IMPOSSIBLE,
                        finding.saw(),
                        "The override is refused, because " + why + ". " + finding.remedy(),
                        Optional.empty()))
                .orElse(finding);
    }

    private Optional<String> obstacle(PreflightCheck check) {
        return switch (check) {
            case NODES -> unlessRepaired(gate(Kind.NODE_DOWN).or(this::staysDown));
            case AVAILABILITY -> unlessRepaired(gate(Kind.OFFLINE, Kind.ALREADY_UNDER_MIN_ISR));
            case REPLICATION -> unlessRepaired(gate(Kind.OFFLINE, Kind.UNDER_MIN_ISR, Kind.UNDER_REPLICATED));
            case REDUNDANCY -> gate(Kind.OFFLINE, Kind.UNDER_MIN_ISR, Kind.UNDER_REPLICATED);
            case QUORUM -> quorum();
            case MIGRATION -> migration();
            case ELR -> minIsr();
            case HOSTS -> unreachable();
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
                    NEXT_START -> Optional.empty();
        };
    }

    /** Only the policy relaxes the check before each stop. */
    private Optional<String> gate(Kind... kinds) {
        return nodes.restartedBy(request).stream()
                .flatMap(node -> gate().check(state, Set.of(node), Set.of()).reasons().stream()
                        .filter(reason -> reason.kind() == Kind.NOT_OBSERVED
                                || List.of(kinds).contains(reason.kind()))
                        .map(reason -> "the RestartPolicy would still not let node " + node + " stop ("
                                + reason.message().replaceFirst("\\.$", "") + ")"))
                .findFirst();
    }

    private RestartGate gate() {
        Set<Integer> brokers = new TreeSet<>(nodes.roles().keySet());
        nodes.of(NodeRole.CONTROLLER).forEach(brokers::remove);
        return new RestartGate(survey.era(), brokers, request.policy());
    }

    /** A run that begins with the node that is down starts it, and then waits until it has caught up. */
    private Optional<String> unlessRepaired(Optional<String> obstacle) {
        return obstacle.filter(why -> {
            Set<Integer> down = new TreeSet<>(fenced());
            state.quorum().value().ifPresent(quorum -> quorum.voters().stream()
                    .filter(voter -> !quorum.isCaughtUp(voter, QuorumImpact.TOLERANCE))
                    .forEach(voter -> down.add(voter.nodeId())));
            List<Wave> waves = new RollOrder(survey, request, nodes).order().waves();
            Roll roll = new Roll(Roll.Purpose.RESTART, Optional.empty(), ConfigChange.NONE, waves);
            return down.isEmpty()
                    || NextWave.choose(gate(), roll, state, Set.of())
                            .wave()
                            .filter(first -> first.nodeIds().containsAll(down))
                            .isEmpty();
        });
    }

    private List<Integer> fenced() {
        return state.brokers().orElse(List.of()).stream()
                .filter(Broker::fenced)
                .map(Broker::nodeId)
                .toList();
    }

    private Optional<String> staysDown() {
        return fenced().stream()
                .filter(node -> !request.restarts(node))
                .findFirst()
                .map(node -> "the run does not start broker " + node + ", and ends only when every node is up");
    }

    /** Only the status counts: a missing release may still arrive before its node's turn. */
    private Optional<String> unreachable() {
        return survey.statuses().values().stream()
                .filter(status -> status.state() == ProcessState.UNKNOWN)
                .map(NodeStatus::nodeId)
                .filter(node -> nodes.restartedBy(request).contains(node))
                .min(Integer::compare)
                .map(node -> "the run cannot restart node " + node + " without its status");
    }

    private Optional<String> quorum() {
        Optional<MetadataQuorum> quorum = state.quorum().value();
        if (quorum.filter(seen -> seen.notCaughtUp(QuorumImpact.TOLERANCE).isEmpty())
                .isPresent()) {
            return gate(Kind.QUORUM);
        }
        boolean needsQuorum = !finalization.isEmpty()
                || nodes.roles().entrySet().stream()
                        .anyMatch(node -> node.getValue().isController()
                                && Changes.restarts(request, node.getKey(), node.getValue()));
        return unlessRepaired(
                needsQuorum
                        ? Optional.of("the run waits for every voter to catch up after it restarts a controller,"
                                + " and before it raises a feature level")
                        : gate(Kind.QUORUM));
    }

    private Optional<String> migration() {
        boolean finalizes = !finalization.isEmpty()
                || (survey.era() == Era.ZOOKEEPER
                        && !survey.oldestRelease().equals(request.target().map(target -> target.line())));
        return finalizes && new MigrationCheck(survey, request.target()).isInProgress()
                ? Optional.of("metadata.version and the inter-broker protocol cannot change during a migration")
                : Optional.empty();
    }

    /** The finalization sets the cluster-wide value itself, if the brokers agree on one. */
    private Optional<String> minIsr() {
        if (state.clusterDefaults().gaps().stream().anyMatch(gap -> gap.kind() == Gap.Kind.DENIED)) {
            return Optional.of("the finalization must read " + MIN_ISR + " before it enables ELR");
        }
        Map<Integer, String> values = new TreeMap<>();
        Map<Integer, ConfigSet> brokers = state.brokerConfigs().orElse(Map.of());
        brokers.forEach((node, configs) -> {
            ConfigChange change = Changes.of(request, node, nodes.roles().getOrDefault(node, NodeRole.BROKER));
            Optional<String> now = change.unset().contains(MIN_ISR) ? Optional.empty() : configs.value(MIN_ISR);
            values.put(node, change.set().getOrDefault(MIN_ISR, now.orElse("1")).strip());
        });
        return Set.copyOf(values.values()).size() > 1
                ? Optional.of("ELR uses one " + MIN_ISR + " for all brokers, but they have " + values)
                : Optional.empty();
    }
}
