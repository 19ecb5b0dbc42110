// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.upgrade.internal.run.ClusterGateway;
import io.quorate.upgrade.internal.run.ClusterIdCheck;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunSignals;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * Detects that the lifecycle has stopped the wrong process: it reports the node as stopped, but the cluster's node with that id still
 * responds. The lifecycle then has the hosts of another cluster, or maps the id to another node of this one. {@link PostStopCheck} asks
 * right after the stop, before the update. Without it, the run would update and restart processes that the gate has not judged.
 *
 * <p>A silent node does not prove that the right process was stopped. Ids that are mixed up among the nodes of one wave go unnoticed, and
 * so does any mistake about a dedicated controller in a quorum of one or two.
 *
 * @param before the cluster at the last poll before the stop
 * @param wave the nodes that are stopped together
 */
record WrongProcessCheck(
        ClusterGateway gateway, BrokerLifecycle lifecycle, RunSignals signals, ClusterState before, Set<Integer> wave) {
    /**
     * A running broker responds in milliseconds. After a correct stop the probe waits for this whole timeout, which delays the broker's
     * update and start by as much. So the probe is skipped where possible.
     */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

    /** The pause between two reads of a voter's last fetch time. A running voter fetches at least every 500 ms, so at least twice in it. */
    private static final Duration FETCH_WINDOW = Duration.ofMillis(1200);

    /**
     * Returns true if the stop went wrong: the node still takes part in the cluster although the lifecycle reports it as stopped. False
     * means only that there is no such evidence.
     */
    boolean respondsAlthoughStopped(int nodeId) {
        boolean responds =
                before.onlineBrokers().contains(nodeId) ? brokerResponds(nodeId) : controllerKeepsFetching(nodeId);
        return responds && lifecycle.status(nodeId).isStopped();
    }

    private boolean brokerResponds(int nodeId) {
        if (wave.containsAll(before.onlineBrokers())) {
            // No other broker is left to list this one. If the lifecycle can read the cluster id in the node's storage,
            // ClusterIdCheck has already ruled out the hosts of another cluster, and the slow probe is skipped.
            return ClusterIdCheck.storedClusterId(lifecycle, nodeId).isEmpty()
                    && gateway.answers(nodeId, PROBE_TIMEOUT);
        }
        // A stopped broker is usually no longer listed, which saves the slow probe. It can still be listed during a
        // migration, or if it was the ZooKeeper controller, so a listing alone proves nothing.
        boolean mayBeListed = RequiredReads.tryOnce(() -> Observed.present(gateway.observeBrokers()))
                .value()
                .map(now -> now.onlineBrokers().contains(nodeId))
                .orElse(true);
        return mayBeListed && gateway.answers(nodeId, PROBE_TIMEOUT);
    }

    /**
     * Whether the controller's last fetch from the quorum's leader advances within one epoch. Only the leader can tell, so the answer is
     * false in a quorum of one or two, which has no leader while a voter is down.
     */
    private boolean controllerKeepsFetching(int nodeId) {
        boolean keepsMajority = before.quorum()
                .value()
                .filter(quorum -> quorum.isVoter(nodeId) && quorum.voters().size() > 2)
                .isPresent();
        Optional<Fetch> first = keepsMajority ? lastFetch(nodeId) : Optional.empty();
        if (first.isEmpty()) {
            return false;
        }
        signals.sleepUnlessDetached(FETCH_WINDOW);
        // A running voter's last fetch is now at most 500 ms old, so it has advanced by at least 700 ms. That is more
        // than half the window, and a smaller advance does not count.
        return lastFetch(nodeId)
                .filter(second -> second.epoch() == first.get().epoch()
                        && second.at().isAfter(first.get().at().plus(FETCH_WINDOW.dividedBy(2))))
                .isPresent();
    }

    private record Fetch(int epoch, Instant at) {}

    private Optional<Fetch> lastFetch(int nodeId) {
        return RequiredReads.tryOnce(() -> gateway.observeQuorum().quorum())
                .value()
                .flatMap(quorum -> quorum.replica(nodeId)
                        .flatMap(replica -> replica.progress().lastFetchedAt())
                        .map(at -> new Fetch(quorum.leadership().epoch(), at)));
    }
}
