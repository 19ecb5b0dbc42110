// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.upgrade.internal.run.ClusterIdCheck;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/** Detects that the lifecycle has stopped another process than the node, because its hosts or node ids are wrong. */
record StopProof(RunContext context, ClusterState before, Set<Integer> wave) {
    /** A stopped broker never responds, and stays down for as long as the probe waits. One that runs responds in milliseconds. */
    private static final Duration PROBE = Duration.ofSeconds(5);
    /** Voters fetch at least every 500 ms. */
    private static final Duration FETCHES = Duration.ofMillis(1200);

    boolean stillRuns(int nodeId) {
        boolean responds = before.onlineBrokers().contains(nodeId) ? brokerResponds(nodeId) : controllerFetches(nodeId);
        return responds && context.lifecycle().status(nodeId).isStopped();
    }

    private boolean brokerResponds(int nodeId) {
        if (wave.containsAll(before.onlineBrokers())) {
            return ClusterIdCheck.clusterId(context.lifecycle(), nodeId).isEmpty()
                    && context.gateway().answers(nodeId, PROBE);
        }
        // Usually a stopped broker is no longer listed. It can be during a migration, or if it was the ZooKeeper
        // controller.
        boolean mayBeListed = RequiredReads.attempt(
                        () -> Observed.present(context.gateway().observeBrokers()))
                .value()
                .map(now -> now.onlineBrokers().contains(nodeId))
                .orElse(true);
        return mayBeListed && context.gateway().answers(nodeId, PROBE);
    }

    /** Only the quorum's leader can tell, and there is none without a majority. */
    private boolean controllerFetches(int nodeId) {
        boolean keepsMajority = before.quorum()
                .value()
                .filter(quorum -> quorum.isVoter(nodeId) && quorum.voters().size() > 2)
                .isPresent();
        Optional<Fetch> first = keepsMajority ? lastFetch(nodeId) : Optional.empty();
        if (first.isEmpty()) {
            return false;
        }
        context.signals().waitFor(FETCHES);
        return lastFetch(nodeId)
                .filter(second -> second.epoch() == first.get().epoch()
                        && second.at().isAfter(first.get().at().plus(FETCHES.dividedBy(2))))
                .isPresent();
    }

    private record Fetch(int epoch, Instant at) {}

    private Optional<Fetch> lastFetch(int nodeId) {
        return RequiredReads.attempt(() -> context.gateway().observeReplicas().quorum())
                .value()
                .flatMap(quorum -> quorum.replica(nodeId)
                        .flatMap(replica -> replica.progress().lastFetchedAt())
                        .map(at -> new Fetch(quorum.leadership().epoch(), at)));
    }
}
