// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

import io.quorate.availability.QuorumImpact;
import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.QuorumReplica;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.durability.internal.VoterStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What to do about voters that are behind or retired. The plan and the checklist share it, so that they give the same advice. */
final class QuorumRemedies {
    static final String REPLACE_STATIC_VOTER = "A static quorum cannot drop a voter: replace the node with one that has"
            + " the same id and address, once a majority has caught up, or make the quorum dynamic"
            + " (docs/one-to-three.md#if-your-quorum-is-static)";

    private QuorumRemedies() {}

    static boolean isDynamic(ClusterState state) {
        return state.features().value().filter(ClusterFeatures::isQuorumDynamic).isPresent();
    }

    /**
     * Returns why a retired node that runs must not be stopped, and what to do instead. The retired nodes are judged together, because
     * the operator would be told to stop each of them.
     */
    static Optional<String> whyRetiredVoterMustRun(DurabilityPolicy policy, ClusterState state, int node) {
        MetadataQuorum quorum = state.quorum().value().orElse(null);
        if (quorum == null || !quorum.isVoter(node)) {
            return Optional.empty();
        }
        QuorumImpact impact = QuorumImpact.of(state, policy.retired());
        if (impact.isKept()) {
            return Optional.empty();
        }
        return Optional.of("Do not stop node " + node + " yet. Without the retired nodes: " + impact.describe() + ". "
                + wayToRetire(policy, state, quorum, node));
    }

    private static String wayToRetire(DurabilityPolicy policy, ClusterState state, MetadataQuorum quorum, int node) {
        if (quorum.leadership().leaderId() < 0) {
            return "Plan again when the quorum has a leader";
        }
        // Beside a voter that is down, the removal of a running one can end the quorum, just as its stop would.
        if (!new VoterStatus(quorum).behind().isEmpty()) {
            return "First repair the quorum, and then plan again. " + describeVotersBehind(state, quorum);
        }
        if (!isDynamic(state)) {
            return "A static quorum cannot drop a voter, so first make it dynamic"
                    + " (docs/one-to-three.md#if-your-quorum-is-static), and then plan again";
        }
        String addVoters = "start more controllers, run a plan whose controllers(...) is large enough to add them,"
                + " and plan again";
        if (quorum.voters().stream().map(QuorumReplica::nodeId).allMatch(policy.retired()::contains)) {
            return "No other voter would remain, so first " + addVoters;
        }
        return "Either " + addVoters + ". Or remove its vote while it runs, with Admin.removeRaftVoter(" + node
                + ", Uuid.fromString(\"" + quorum.replica(node).orElseThrow().directoryId()
                + "\")), and plan again before you stop it"
                + " (docs/reassignment.md#removing-a-voter-that-the-quorum-needs)";
    }

    /** Names the voters that are not caught up, each with its remedy. Empty if there is none. */
    static String describeVotersBehind(ClusterState state, MetadataQuorum quorum) {
        VoterStatus status = new VoterStatus(quorum);
        List<String> sentences = new ArrayList<>();
        Set<Integer> silent = status.behind();
        Set<Integer> catchingUp = status.catchingUp();
        silent.removeAll(catchingUp);
        if (!catchingUp.isEmpty()) {
            sentences.add("Wait for " + Text.named("voter", catchingUp) + " to catch up");
        }
        quorum.replacedVoters().forEach(voter -> {
            silent.remove(voter.nodeId());
            sentences.add(
                    "Controller " + voter.nodeId() + " has a new disk, and regains its vote through a durability plan");
        });
        if (!silent.isEmpty()) {
            sentences.add("Start " + Text.named("voter", silent) + ", which " + Text.plural(silent.size(), "does", "do")
                    + " not fetch metadata");
            sentences.add(
                    isDynamic(state)
                            ? "If a voter is gone for good, run a plan that lists it in DurabilityPolicy.Builder.retire(...),"
                                    + " and start a new controller to take its place"
                            : REPLACE_STATIC_VOTER);
        }
        return String.join(". ", sentences);
    }
}
