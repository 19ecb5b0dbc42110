// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.internal.text.Reasons;
import io.quorate.upgrade.internal.run.RunContext;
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
 * Proves that the new process of a node is at work. Kafka continues describing the old one for a while: a controller counts as
 * caught up for seconds after its last fetch, and a broker whose controlled shutdown failed stays in every ISR until its session
 * ends. Create it when the old processes are gone.
 */
final class NodeLiveness {
    private final RunContext context;
    private final Set<Integer> alive = new HashSet<>();
    private final Map<Integer, Optional<Instant>> firstSeenFetch = new HashMap<>();

    NodeLiveness(RunContext context) {
        this.context = context;
    }

    /** Why the node is not known to be alive. Once it is, the cluster is not asked again. */
    Optional<String> missing(NodeStep step) {
        if (alive.contains(step.nodeId())) {
            return Optional.empty();
        }
        Optional<String> missing = step.role().isBroker() ? ofBroker(step.nodeId()) : ofController(step.nodeId());
        if (missing.isEmpty()) {
            alive.add(step.nodeId());
        }
        return missing;
    }

    /** A broker takes requests only after it has registered, and it cannot register while the old session lasts. */
    private Optional<String> ofBroker(int nodeId) {
        if (!context.gateway().observeBrokers().onlineBrokers().contains(nodeId)) {
            return Optional.of("broker " + nodeId + " is not registered or is fenced");
        }
        return context.gateway().answers(nodeId) ? Optional.empty() : Optional.of(silent(nodeId));
    }

    static String silent(int nodeId) {
        return "broker " + nodeId + " does not respond";
    }

    /** A sentence for each of these brokers that refuses the login of the run's client. */
    static List<String> refusedLogins(RunContext context, List<NodeStep> steps) {
        return steps.stream()
                .filter(step -> step.role().isBroker())
                .flatMap(step -> context
                        .gateway()
                        .loginFailure(step.nodeId(), SignsOfLife.PROBE)
                        .map(error -> Reasons.concat(
                                "broker " + step.nodeId() + " refuses the login of this client: ", error))
                        .stream())
                .toList();
    }

    /** Times are only compared with each other: they come from the clock of the quorum's leader. */
    private Optional<String> ofController(int nodeId) {
        Observed<MetadataQuorum> quorum = context.gateway().observeReplicas().quorum();
        RunStoppedException.ifDenied(quorum.gaps());
        if (quorum.value().isEmpty()) {
            return Optional.of("could not read " + quorum.gaps().get(0).describe());
        }
        Optional<Instant> fetch = quorum.value().get().replica(nodeId).flatMap(replica -> replica.progress()
                .lastFetchedAt());
        Optional<Instant> first = firstSeenFetch.computeIfAbsent(nodeId, id -> fetch);
        return fetch.isPresent() && !fetch.equals(first)
                ? Optional.empty()
                : Optional.of("controller " + nodeId + " has not fetched the metadata log since it started");
    }
}
