// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.Stopwatch;
import java.util.ArrayList;
import java.util.List;

/**
 * The latest polls of a roll at brokers, ISRs and the quorum. The polls that show one node to be back also show whether the next
 * may stop, so the gate counts them.
 */
final class RecentPolls {
    private final RunContext context;
    private final Stopwatch sinceLatest;
    private List<ClusterState> states = List.of();

    RecentPolls(RunContext context) {
        this.context = context;
        this.sinceLatest = new Stopwatch(context.time());
    }

    ClusterState observe() {
        List<ClusterState> row = new ArrayList<>(inARow());
        states = List.of(); // a poll that fails breaks the row
        ClusterState state = context.gateway().observeReplicas();
        row.add(state);
        int kept = Math.min(row.size(), context.settings().polling().agreeing() - 1);
        states = List.copyOf(row.subList(row.size() - kept, row.size()));
        sinceLatest.restart();
        return state;
    }

    /** Oldest first, and one fewer than have to agree: the gate always polls itself, too. None after a pause or a soak. */
    List<ClusterState> inARow() {
        return sinceLatest.hasLasted(context.settings().polling().longest().multipliedBy(2)) ? List.of() : states;
    }

    void forget() {
        states = List.of();
    }
}
