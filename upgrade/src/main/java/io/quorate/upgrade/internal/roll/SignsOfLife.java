// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.availability.QuorumImpact;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.QuorumReplica;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.internal.waves.GateReason;
import io.quorate.upgrade.plan.internal.waves.RestartGate;
import io.quorate.upgrade.version.Era;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Checks that the <em>other</em> nodes, which must carry on during a stop, are alive right now. {@link PreStopCheck} calls it whenever the
 * metadata allows a stop, including the last poll before it.
 *
 * <p>Without it, the run could stop a node beside one that has just died: Kafka lists a dead broker as online and in sync until its session
 * expires, and a dead voter counts as caught up for seconds. Nodes that Kafka already knows to be down are left to the gate.
 *
 * @param context the run
 * @param state the poll that allowed the stop
 * @param nodesToStop the nodes that are about to be stopped
 */
record SignsOfLife(RunContext context, ClusterState state, Set<Integer> nodesToStop) {
    /** How long a probe of one broker may take. A running broker responds in milliseconds, so only a failing probe takes this long. */
    static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

    /** The age up to which a voter's last fetch shows that it is alive. Voters fetch at least every 500 ms. */
    private static final Duration MAX_FETCH_AGE = Duration.ofMillis(1200);

    /** Probes the other nodes, and returns a reason against the stop for each silent one that matters; none if the stop may go ahead. */
    List<GateReason> probeForSilentNodes() {
        if (context.plan().request().policy().level() == SafetyLevel.NONE) {
            return List.of();
        }
        // Every node starts as silent, and its probe removes it from the set. The probes may run in parallel.
        Set<Integer> silentBrokers = new ConcurrentSkipListSet<>(state.onlineBrokers());
        silentBrokers.removeAll(nodesToStop);
        Set<Integer> silentVoters = new ConcurrentSkipListSet<>(remainingDedicatedVoters());
        List<Runnable> probes = new ArrayList<>();
        silentBrokers.forEach(node -> probes.add(() -> {
            if (respondsOrAwaitsRepair(node)) {
                silentBrokers.remove(node);
            }
        }));
        silentVoters.forEach(node -> probes.add(() -> {
            if (hasJustFetched(node) && !context.status(node).isStopped()) {
                silentVoters.remove(node);
            }
        }));
        context.settings().runner().runAll(probes);
        if (canRestoreBeside(silentBrokers)) {
            silentBrokers.clear();
        }

        List<GateReason> reasons = new ArrayList<>();
        // A broker may only seem silent because the login fails. Unlike the probes, this call waits out a failed login.
        String loginNote = silentBrokers.stream()
                .findFirst()
                .flatMap(node -> context.gateway().loginFailure(node, PROBE_TIMEOUT))
                .map(error -> " A login failed: " + error.message())
                .orElse("");
        silentBrokers.forEach(node -> reasons.add(
                nodeDownReason(node, "is listed as online, but does not respond to this client." + loginNote)));
        // Any other silent broker forbids the stop. Silent voters forbid it only if the quorum cannot spare them.
        if (!silentVoters.isEmpty()
                && !RestartGate.of(context.plan())
                        .check(state, nodesToStop, silentVoters)
                        .isSafe()) {
            silentVoters.forEach(node -> reasons.add(
                    nodeDownReason(node, "is needed for the quorum, but has just stopped running or fetching.")));
        }
        // If the nodes to stop are down already, their restart only starts them, which needs no other node.
        return reasons.isEmpty()
                        || nodesToStop.stream()
                                .allMatch(node -> context.status(node).isStopped())
                ? List.of()
                : reasons;
    }

    /** Probes the other online brokers that a rollback has yet to restore, and returns those that do not answer. None outside a rollback. */
    Set<Integer> findSilentBrokersAwaitingRollback() {
        Set<Integer> silent = new ConcurrentSkipListSet<>();
        context.settings()
                .runner()
                .runAll(state.onlineBrokers().stream()
                        .filter(node -> !nodesToStop.contains(node) && awaitsRollback(node))
                        .<Runnable>map(node -> () -> {
                            if (!context.gateway().answers(node, PROBE_TIMEOUT)) {
                                silent.add(node);
                            }
                        })
                        .toList());
        return silent;
    }

    /**
     * Whether a rollback stops a silent broker beside others that it has yet to restore, and the cluster could spare them all even if they
     * were dead. Otherwise each of them would forbid the repair of the others.
     */
    private boolean canRestoreBeside(Set<Integer> silentBrokers) {
        return !silentBrokers.isEmpty()
                && silentBrokers.stream().allMatch(this::awaitsRollback)
                && nodesToStop.stream()
                        .allMatch(node -> awaitsRollback(node)
                                && state.onlineBrokers().contains(node)
                                && !context.gateway().answers(node, PROBE_TIMEOUT))
                && RestartGate.of(context.plan())
                        .check(state, nodesToStop, silentBrokers)
                        .isSafe();
    }

    private boolean awaitsRollback(int nodeId) {
        return context.isRollingBack() && context.journal().node(nodeId).awaitsRollback();
    }

    /**
     * Whether the broker answers, or is excused because it is interrupted, has the run's update and is running. This run may have broken
     * the listener of such a broker, which then cannot respond until its own restart repairs it.
     */
    private boolean respondsOrAwaitsRepair(int nodeId) {
        return context.gateway().answers(nodeId, PROBE_TIMEOUT)
                || (context.journal().interruptedNodes().contains(nodeId)
                        && context.journal().mayBeUpdated(nodeId)
                        && context.status(nodeId).isRunning());
    }

    /** The voters that the gate counts on and that are not probed as brokers: caught up, not about to stop, and not an online broker. */
    private List<Integer> remainingDedicatedVoters() {
        return state.quorum().value().filter(quorum -> context.plan().era() == Era.KRAFT).stream()
                .flatMap(quorum ->
                        quorum.voters().stream().filter(voter -> quorum.isCaughtUp(voter, QuorumImpact.TOLERANCE)))
                .map(QuorumReplica::nodeId)
                .filter(node ->
                        !nodesToStop.contains(node) && !state.onlineBrokers().contains(node))
                .toList();
    }

    /**
     * Whether the voter is the quorum's leader, which has just answered, or has fetched within {@link #MAX_FETCH_AGE}. The leader's own
     * last caught-up time serves as the present, so that both times come from the leader's clock.
     */
    private boolean hasJustFetched(int nodeId) {
        MetadataQuorum quorum = state.quorum().value().orElseThrow();
        int leader = quorum.leadership().leaderId();
        Optional<Instant> leaderTime =
                quorum.replica(leader).flatMap(replica -> replica.progress().lastCaughtUpAt());
        return nodeId == leader
                || quorum.replica(nodeId)
                        .flatMap(replica -> replica.progress().lastFetchedAt())
                        .flatMap(fetch -> leaderTime.filter(
                                time -> !fetch.plus(MAX_FETCH_AGE).isBefore(time)))
                        .isPresent();
    }

    private static GateReason nodeDownReason(int nodeId, String observation) {
        return new GateReason(
                GateReason.Category.NODE_DOWN,
                new Subject.Other("node " + nodeId),
                observation,
                "Start it or restore the connection to it. If it is gone for good, remove it from the cluster.");
    }
}
