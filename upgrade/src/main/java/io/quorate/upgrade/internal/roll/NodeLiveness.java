// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.run.ClusterGateway;
import io.quorate.upgrade.internal.run.RunProblems;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.plan.NodeStep;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Proves that the new process of a restarted node is alive. {@link NodeReadiness} requires this proof before it trusts ISRs or the quorum.
 *
 * <p>Without it, the run could take the old process for the new one, because Kafka goes on describing the old one for a while: a controller
 * counts as caught up for seconds after its last fetch, and a broker whose controlled shutdown failed stays in every ISR until its session
 * ends. Create an instance only after the old processes are gone.
 */
final class NodeLiveness {
    private final ClusterGateway gateway;
    private final Set<Integer> provenAlive = new HashSet<>();
    private final Map<Integer, Optional<Instant>> firstObservedFetch = new HashMap<>();

    NodeLiveness(ClusterGateway gateway) {
        this.gateway = gateway;
    }

    /** Returns why the node is not yet proven alive, or empty if it is. A proof is remembered, so the cluster is not asked again. */
    Optional<Problem> whyNotProvenAlive(NodeStep step) {
        if (provenAlive.contains(step.nodeId())) {
            return Optional.empty();
        }
        Optional<Problem> reason = step.role().isBroker()
                ? whyBrokerIsNotProvenAlive(step.nodeId())
                : whyControllerIsNotProvenAlive(step.nodeId());
        if (reason.isEmpty()) {
            provenAlive.add(step.nodeId());
        }
        return reason;
    }

    /**
     * A broker must be online and answer a request itself. That proves the new process: it takes requests only after it has registered, and
     * it cannot register while the old session lasts.
     */
    private Optional<Problem> whyBrokerIsNotProvenAlive(int nodeId) {
        if (!gateway.observeBrokers().onlineBrokers().contains(nodeId)) {
            return Optional.of(RunProblems.unmet("broker " + nodeId + " is not registered or is fenced"));
        }
        return gateway.answers(nodeId) ? Optional.empty() : Optional.of(noResponseReason(nodeId));
    }

    /** The reason for a broker that is online but does not answer. {@link NodeReadiness} looks for this text to choose whose login to test. */
    static Problem noResponseReason(int nodeId) {
        return Reason.of(
                Problem.Kind.UNREACHABLE, new Subject.Broker(nodeId), "broker " + nodeId + " does not respond");
    }

    /** Probes the brokers among these nodes, and returns a clause for each that refuses the login of the run's client. */
    static List<Problem> describeRefusedLogins(ClusterGateway gateway, List<NodeStep> steps) {
        return steps.stream()
                .filter(step -> step.role().isBroker())
                .flatMap(step -> gateway
                        .loginFailure(step.nodeId(), SignsOfLife.PROBE_TIMEOUT)
                        .<Problem>map(error -> error.withMessage(
                                "broker " + step.nodeId() + " refuses the login of this client: " + error.message()))
                        .stream())
                .toList();
    }

    /**
     * A dedicated controller must have a fetch time that differs from the first one observed, which may be that of the old process. The
     * times come from the clock of the quorum's leader, so they are compared only with each other.
     */
    private Optional<Problem> whyControllerIsNotProvenAlive(int nodeId) {
        Observed<MetadataQuorum> quorum = gateway.observeQuorum().quorum();
        RunStoppedException.throwIfDenied(quorum.gaps());
        if (quorum.value().isEmpty()) {
            return Optional.of(
                    RunProblems.unread("could not read ", quorum.gaps().getFirst()));
        }
        Optional<Instant> latestFetch = quorum.value()
                .get()
                .replica(nodeId)
                .flatMap(replica -> replica.progress().lastFetchedAt());
        Optional<Instant> firstFetch = firstObservedFetch.computeIfAbsent(nodeId, id -> latestFetch);
        return latestFetch.isPresent() && !latestFetch.equals(firstFetch)
                ? Optional.empty()
                : Optional.of(RunProblems.unmet(
                        "controller " + nodeId + " has not fetched the metadata log since it started"));
    }
}
