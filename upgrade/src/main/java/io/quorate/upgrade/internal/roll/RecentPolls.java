// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.time.Time;
import io.quorate.upgrade.internal.run.ClusterGateway;
import io.quorate.upgrade.internal.run.PollSettings;
import io.quorate.upgrade.internal.run.Stopwatch;
import java.util.ArrayList;
import java.util.List;

/**
 * Remembers a roll's latest consecutive polls of brokers, ISRs and the quorum, so that the gate can reuse them.
 *
 * <p>The checks after a restart ({@link NodeReadiness}, {@link PreferredLeaderElection}, {@link FollowerCheck}) read the cluster through
 * this class. Their polls also show whether the next wave may stop, so {@link PreStopCheck} counts them among the polls that must agree,
 * instead of waiting for as many new ones.
 */
final class RecentPolls {
    private final ClusterGateway gateway;
    private final PollSettings polling;
    private final Stopwatch sinceLatestPoll;
    private List<ClusterState> states = List.of();

    RecentPolls(ClusterGateway gateway, PollSettings polling, Time time) {
        this.gateway = gateway;
        this.polling = polling;
        this.sinceLatestPoll = new Stopwatch(time);
    }

    /** Reads the cluster, and remembers the state as the latest poll. */
    ClusterState observeAndRemember() {
        List<ClusterState> consecutive = new ArrayList<>(consecutiveStates());
        states = List.of(); // if the read throws, the earlier polls no longer count
        ClusterState state = gateway.observeReplicas();
        consecutive.add(state);
        int keptCount = Math.min(consecutive.size(), polling.agreeingPolls() - 1);
        states = List.copyOf(consecutive.subList(consecutive.size() - keptCount, consecutive.size()));
        sinceLatestPoll.restart();
        return state;
    }

    /**
     * Returns the remembered states, oldest first. They are at most one fewer than must agree, because the gate always makes one poll
     * itself. Returns none if the latest is too old, as after a pause or a soak.
     */
    List<ClusterState> consecutiveStates() {
        return sinceLatestPoll.hasLasted(polling.longestPause().multipliedBy(2)) ? List.of() : states;
    }

    void forget() {
        states = List.of();
    }
}
