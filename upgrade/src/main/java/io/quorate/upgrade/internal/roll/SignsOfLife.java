// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.availability.QuorumImpact;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.QuorumReplica;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.plan.GateReason;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.version.Era;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Fresh evidence that the nodes which must carry on during a stop are alive. Kafka lists a dead broker as online and in sync until its
 * session expires, and a dead voter counts as caught up for seconds. Nodes that Kafka knows to be down are left to the gate.
 */
record SignsOfLife(RunContext context, ClusterState state, Set<Integer> toStop) {
    /** A broker that runs responds in milliseconds, so only a refusal takes this long. */
    static final Duration PROBE = Duration.ofSeconds(5);

    /** Voters fetch at least every 500 ms. */
    private static final Duration FETCHES = Duration.ofMillis(1200);

    List<GateReason> missing() {
        if (context.plan().request().policy().level() == SafetyLevel.NONE) {
            return List.of();
        }
        Set<Integer> brokers = new ConcurrentSkipListSet<>(state.onlineBrokers());
        brokers.removeAll(toStop);
        Set<Integer> voters = new ConcurrentSkipListSet<>(dedicatedVoters());
        List<Runnable> probes = new ArrayList<>();
        brokers.forEach(node -> probes.add(() -> {
            if (responds(node)) {
                brokers.remove(node);
            }
        }));
        voters.forEach(node -> probes.add(() -> {
            if (hasJustFetched(node) && !context.status(node).isStopped()) {
                voters.remove(node);
            }
        }));
        context.settings().runner().all(probes);

        List<GateReason> reasons = new ArrayList<>();
        // Unlike the probes, this call waits out a failed login.
        String login = brokers.stream()
                .findFirst()
                .flatMap(node -> context.gateway().loginFailure(node, PROBE))
                .map(error -> " A login failed: " + error)
                .orElse("");
        brokers.forEach(
                node -> reasons.add(silent(node, "is listed as online, but does not respond to this client." + login)));
        if (!voters.isEmpty()
                && !context.plan().gate().check(state, toStop, voters).isSafe()) {
            voters.forEach(node ->
                    reasons.add(silent(node, "is needed for the quorum, but has just stopped running or fetching.")));
        }
        // Nodes that are down already are only started.
        return reasons.isEmpty()
                        || toStop.stream().allMatch(node -> context.status(node).isStopped())
                ? List.of()
                : reasons;
    }

    /** A broker whose listener this run has broken cannot respond until its own restart repairs it. */
    private boolean responds(int nodeId) {
        return context.gateway().answers(nodeId, PROBE)
                || (context.journal().interrupted().contains(nodeId)
                        && context.journal().isUpdated(nodeId)
                        && context.status(nodeId).isRunning());
    }

    /** Those that the gate counts on. */
    private List<Integer> dedicatedVoters() {
        return state.quorum().value().filter(quorum -> context.plan().era() == Era.KRAFT).stream()
                .flatMap(quorum ->
                        quorum.voters().stream().filter(voter -> quorum.isCaughtUp(voter, QuorumImpact.TOLERANCE)))
                .map(QuorumReplica::nodeId)
                .filter(node -> !toStop.contains(node) && !state.onlineBrokers().contains(node))
                .toList();
    }

    /** Both times come from the clock of the leader, which has just answered. */
    private boolean hasJustFetched(int nodeId) {
        MetadataQuorum quorum = state.quorum().value().orElseThrow();
        int leader = quorum.leadership().leaderId();
        Optional<Instant> now =
                quorum.replica(leader).flatMap(replica -> replica.progress().lastCaughtUpAt());
        return nodeId == leader
                || quorum.replica(nodeId)
                        .flatMap(replica -> replica.progress().lastFetchedAt())
                        .flatMap(
                                fetch -> now.filter(time -> !fetch.plus(FETCHES).isBefore(time)))
                        .isPresent();
    }

    private static GateReason silent(int nodeId, String saw) {
        return new GateReason(
                GateReason.Kind.NODE_DOWN,
                "node " + nodeId,
                saw,
                "Start it or restore the connection to it. If it is gone for good, remove it from the cluster.");
    }
}
