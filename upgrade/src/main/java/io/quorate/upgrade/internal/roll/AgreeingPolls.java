// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.run.PollSettings;
import io.quorate.upgrade.plan.internal.waves.GateReason;
import java.util.Optional;
import java.util.Set;

/**
 * Counts the polls in a row that allow the stop of the same nodes at the same quorum epoch, during one wait at the gate. One poll is not
 * enough, because each broker learns of a change in its own time, and a quorum that elects again and again is not healthy.
 * {@link PreStopCheck} uses it for a normal restart, and {@link RevertCheck} for a revert.
 */
final class AgreeingPolls {
    private final int requiredCount;
    private Decision latest = Decision.REFUSAL;
    private int count;

    AgreeingPolls(PollSettings polling) {
        this.requiredCount = polling.agreeingPolls();
    }

    /**
     * What two polls must have in common.
     *
     * @param nodes the nodes that may be stopped; empty if the poll allows no stop
     * @param quorumEpoch the epoch of the quorum's leader, or -1 if there is none to compare
     */
    record Decision(Set<Integer> nodes, int quorumEpoch) {
        static final Decision REFUSAL = of(Set.of(), Optional.empty());

        static Decision of(Set<Integer> nodes, Optional<ClusterState> state) {
            return new Decision(
                    nodes,
                    state.flatMap(observed -> observed.quorum().value())
                            .map(quorum -> quorum.leadership().epoch())
                            .orElse(-1));
        }

        boolean allowsStop() {
            return !nodes.isEmpty();
        }
    }

    /** Counts a poll. Returns the reason to wait if this poll and the previous one each allow a stop, but disagree. */
    Optional<GateReason> add(Decision decision) {
        Decision previous = latest;
        latest = decision;
        boolean agrees = decision.equals(previous);
        count = agrees ? count + 1 : 1;
        if (agrees || !previous.allowsStop() || !decision.allowsStop()) {
            return Optional.empty();
        }
        return Optional.of(new GateReason(
                GateReason.Category.QUORUM,
                new Subject.Other("cluster"),
                "changed between polls: next nodes " + previous.nodes() + " at quorum epoch " + previous.quorumEpoch()
                        + ", then nodes " + decision.nodes() + " at epoch " + decision.quorumEpoch() + ".",
                "Wait until the cluster is stable, or find out what keeps changing it."));
    }

    /** Also counts polls from before this wait that agree with the latest one; see {@link RecentPolls}. */
    void addEarlierPolls(int earlierCount) {
        count += earlierCount;
    }

    /** Discards the polls so far, because they are out of date. */
    void restart() {
        count = 0;
    }

    boolean allowStop() {
        return latest.allowsStop() && count >= requiredCount;
    }
}
