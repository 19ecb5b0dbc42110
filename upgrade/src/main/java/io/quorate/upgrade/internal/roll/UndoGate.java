// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.availability.QuorumImpact;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.Wave;
import io.quorate.upgrade.plan.internal.waves.GateReason;
import io.quorate.upgrade.plan.internal.waves.GateVerdict;
import io.quorate.upgrade.plan.internal.waves.NextWave;
import io.quorate.upgrade.plan.internal.waves.RestartGate;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The gate as {@link PreStopCheck} asks it. It keeps a node that has failed with the run's change from blocking its own restart, which the
 * plan's gate would refuse because that very node is missing.
 *
 * <p>A <em>suspect</em> is a node that may have the run's change, and is interrupted or due to be rolled back. All other nodes get the
 * verdict of the plan's gate. There are two exemptions, and neither allows a stop that costs a partition its last in-sync replica or its
 * min ISR, or the quorum a voter that it needs:
 *
 * <ul>
 *   <li>A suspect that is <em>absent</em>, which means neither an online broker nor a voter that is caught up, waits neither for other
 *       absent suspects, nor for partitions in whose ISR it is not, nor for a spare voter.
 *   <li>For a suspect that is out of sync, {@link SafetyLevel#FULLY_REPLICATED} does not count the replicas of suspects. In a rollback,
 *       it does not wait for a partition that lacks only suspects either, unless it is in that ISR.
 * </ul>
 */
final class UndoGate {
    private static final Set<GateReason.Category> TOO_FEW_IN_SYNC = Set.of(
            GateReason.Category.UNDER_REPLICATED,
            GateReason.Category.UNDER_MIN_ISR,
            GateReason.Category.ALREADY_UNDER_MIN_ISR);

    private final RunContext context;
    private final RestartGate gate;
    private final Set<Integer> interruptedNodes;

    UndoGate(RunContext context, Set<Integer> interruptedNodes) {
        this.context = context;
        this.gate = RestartGate.of(context.plan());
        this.interruptedNodes = interruptedNodes;
    }

    /** Like {@link RestartGate#check}, with the two exemptions. */
    GateVerdict check(ClusterState state, Set<Integer> nodes, Set<Integer> alreadyDown) {
        if (areAbsentSuspects(state, nodes)) {
            return checkAbsentSuspects(state, nodes, alreadyDown);
        }
        GateVerdict verdict = gate.check(state, nodes, alreadyDown);
        if (verdict.isSafe()
                || !nodes.stream().allMatch(this::isSuspect)
                || Collections.disjoint(nodes, findBrokersOutOfSync(state))) {
            return verdict;
        }
        if (gate.policy().level() == SafetyLevel.FULLY_REPLICATED) {
            verdict = withoutReplicasOfSuspects(verdict, state, nodes, alreadyDown);
        }
        return context.isRollingBack()
                ? withoutPartitions(
                        verdict,
                        state,
                        List.of(),
                        partition -> Collections.disjoint(partition.isr(), nodes)
                                && partition.replicas().stream()
                                        .allMatch(replica -> partition.isr().contains(replica) || isSuspect(replica)))
                : verdict;
    }

    boolean areAbsentSuspects(ClusterState state, Set<Integer> nodes) {
        return nodes.stream().allMatch(node -> isSuspect(node) && isAbsent(state, node));
    }

    /** Selects an absent suspect that may be stopped, whatever its role, because the other nodes wait for it at the gate. */
    Optional<NextWave> selectAbsentSuspect(ClusterState state, Roll roll, Set<Integer> excludedNodes) {
        return selectSafeNode(
                state, roll, node -> !excludedNodes.contains(node) && areAbsentSuspects(state, Set.of(node)));
    }

    /** Selects a suspect that is out of sync and may be stopped, whatever its role. It is meant for when the planned wave is refused. */
    Optional<NextWave> selectSuspectOutOfSync(ClusterState state, Roll roll, Set<Integer> excludedNodes) {
        Set<Integer> outOfSync = findBrokersOutOfSync(state);
        return selectSafeNode(
                state, roll, node -> !excludedNodes.contains(node) && outOfSync.contains(node) && isSuspect(node));
    }

    /** The suspects that the metadata shows to have failed, in a new set. */
    Set<Integer> findSuspectsAbsentOrOutOfSync(ClusterState state) {
        Set<Integer> outOfSync = findBrokersOutOfSync(state);
        Set<Integer> suspects = context.plan().nodeIds();
        suspects.removeIf(node -> !isSuspect(node) || !(outOfSync.contains(node) || isAbsent(state, node)));
        return suspects;
    }

    /** Selects the first of the candidates that may be stopped, whatever its role. */
    Optional<NextWave> selectSafeNode(ClusterState state, Roll roll, Predicate<Integer> isCandidate) {
        return roll.steps().stream()
                .filter(step -> isCandidate.test(step.nodeId())
                        && check(state, Set.of(step.nodeId()), Set.of()).isSafe())
                .findFirst()
                .map(step -> new NextWave(
                        Optional.of(new Wave(step.role(), Wave.Kind.REGULAR, List.of(step))),
                        new GateVerdict(List.of())));
    }

    private GateVerdict checkAbsentSuspects(ClusterState state, Set<Integer> nodes, Set<Integer> alreadyDown) {
        Set<Integer> othersDown = new TreeSet<>(alreadyDown);
        context.plan().nodeIds().stream()
                .filter(node -> !nodes.contains(node) && areAbsentSuspects(state, Set.of(node)))
                .forEach(othersDown::add);
        return withoutPartitions(
                gateWithoutSpareVoter().check(state, nodes, othersDown),
                state,
                List.of(),
                partition -> Collections.disjoint(partition.isr(), nodes));
    }

    /** The stop of a voter that is not caught up costs the quorum nothing, and only its restart can give the quorum a spare voter again. */
    private RestartGate gateWithoutSpareVoter() {
        RestartPolicy policy = gate.policy();
        return policy.quorumRule() == RestartPolicy.QuorumRule.MAJORITY_AND_ONE_MORE
                ? new RestartGate(
                        gate.era(),
                        gate.brokers(),
                        new RestartPolicy(
                                policy.level(),
                                policy.isrMargin(),
                                RestartPolicy.QuorumRule.MAJORITY,
                                policy.interruptibleTopics()))
                : gate;
    }

    /** The next weaker level tells which reasons do not come from the demand for full replication. */
    private GateVerdict withoutReplicasOfSuspects(
            GateVerdict verdict, ClusterState state, Set<Integer> nodes, Set<Integer> alreadyDown) {
        RestartPolicy policy = gate.policy();
        RestartPolicy weakerPolicy = new RestartPolicy(
                SafetyLevel.ALL_PARTITIONS_STAY_HEALTHY,
                policy.isrMargin(),
                policy.quorumRule(),
                policy.interruptibleTopics());
        return withoutPartitions(
                verdict,
                state,
                new RestartGate(gate.era(), gate.brokers(), weakerPolicy)
                        .check(state, nodes, alreadyDown)
                        .reasons(),
                partition -> partition.replicas().stream()
                        .allMatch(replica -> partition.isr().contains(replica)
                                || alreadyDown.contains(replica)
                                || isSuspect(replica)));
    }

    /** Removes the reasons that an exempt partition has too few in-sync replicas, except for {@code reasonsToKeep}. */
    private static GateVerdict withoutPartitions(
            GateVerdict verdict, ClusterState state, List<GateReason> reasonsToKeep, Predicate<Partition> isExempt) {
        Map<Subject, Partition> partitionsBySubject = new HashMap<>();
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            for (int index = 0; index < topic.partitionCount(); index++) {
                partitionsBySubject.put(new Subject.Partition(topic.topicPartition(index)), topic.partition(index));
            }
        }
        Set<GateReason> kept = Set.copyOf(reasonsToKeep);
        return new GateVerdict(verdict.reasons().stream()
                .filter(reason -> kept.contains(reason)
                        || !TOO_FEW_IN_SYNC.contains(reason.category())
                        || Optional.ofNullable(partitionsBySubject.get(reason.subject()))
                                .filter(isExempt)
                                .isEmpty())
                .toList());
    }

    private boolean isSuspect(int node) {
        return (interruptedNodes.contains(node) || context.isRollingBack())
                && context.plan().nodeIds().contains(node)
                && (context.nodeUpdate().mayBeApplied(context, node)
                        || context.journal().node(node).awaitsRollback());
    }

    /** What could not be read is no evidence that a node is absent. */
    private boolean isAbsent(ClusterState state, int node) {
        boolean isBroker = context.plan().brokerIds().contains(node);
        return state.brokers().value().isPresent()
                && !state.onlineBrokers().contains(node)
                && state.quorum()
                        .value()
                        .map(quorum -> quorum.voters().stream()
                                .noneMatch(voter ->
                                        voter.nodeId() == node && quorum.isCaughtUp(voter, QuorumImpact.TOLERANCE)))
                        .orElse(isBroker);
    }

    private static Set<Integer> findBrokersOutOfSync(ClusterState state) {
        Set<Integer> brokers = new TreeSet<>();
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            for (int index = 0; index < topic.partitionCount(); index++) {
                for (int position = 0; position < topic.replicationFactor(index); position++) {
                    if (!topic.isInSync(index, topic.replica(index, position))) {
                        brokers.add(topic.replica(index, position));
                    }
                }
            }
        }
        return brokers;
    }
}
