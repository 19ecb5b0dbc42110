// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability.internal;

import io.quorate.availability.QuorumImpact;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.QuorumReplica;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Tells which voters a quorum can count on now. The checklist, the advice on retired voters and the end of a run use it. */
public record VoterStatus(MetadataQuorum quorum) {
    /** What a quorum of exactly two voters means. */
    public static final String TWO_VOTERS =
            "The quorum has two voters, which is worse than one: the loss of either ends it, so keep both running";

    /** The ways out of a dynamic quorum of two voters. */
    public static final String LEAVE_TWO_VOTERS = "Start a third controller and run a new plan, or go back to one voter"
            + " (docs/reassignment.md#removing-a-voter-that-the-quorum-needs)";

    /** Whether the brokers report when a voter was last caught up. If not, a stopped voter looks like a running one. */
    public boolean isProgressReported() {
        return quorum.voters().stream()
                .anyMatch(voter -> voter.progress().lastCaughtUpAt().isPresent());
    }

    /** The voters that are known not to be caught up, including those whose controller has a new disk. */
    public Set<Integer> behind() {
        return nodeIds(this::isBehind);
    }

    /** Whether the voter is caught up, or fetches beside a second node with its id. */
    public boolean runs(QuorumReplica voter) {
        return quorum.isCaughtUp(voter, QuorumImpact.TOLERANCE) || quorum.isIdInUseTwice(voter.nodeId());
    }

    /** The voters whose id a second node seems to use. */
    public Set<Integer> idsInUseTwice() {
        return nodeIds(voter -> quorum.isIdInUseTwice(voter.nodeId()));
    }

    /** The groups of voters that are not behind, but advertise the same address. */
    public List<List<Integer>> sharingAnAddress() {
        return addresses().stream().filter(group -> group.size() > 1).toList();
    }

    private List<List<Integer>> addresses() {
        return quorum.groupByAddress(nodeIds(voter -> !isBehind(voter)));
    }

    /** How many more voters may fail without ending the quorum; negative if too few are caught up already. Voters at one address are one. */
    public int toleratedFailures() {
        return addresses().size() - quorum.majority();
    }

    /**
     * Whether the quorum now tolerates as many failures as a healthy one of this size. That is unknown while an id is in use twice, because
     * the voter may have lost its disk seconds ago.
     */
    public boolean isAsTolerantAs(int controllers) {
        return quorum.leadership().leaderId() >= 0
                && idsInUseTwice().isEmpty()
                && toleratedFailures() >= (controllers - 1) / 2;
    }

    /** The voters that are behind, but still fetch. */
    public Set<Integer> catchingUp() {
        // Every timestamp is from the leader's clock, and the leader's own is the time of the response.
        Instant since = quorum.voters().stream()
                .map(VoterStatus::lastFetch)
                .flatMap(Optional::stream)
                .max(Comparator.naturalOrder())
                .orElse(Instant.EPOCH)
                .minus(QuorumImpact.TOLERANCE);
        return nodeIds(voter -> isBehind(voter)
                && quorum.successor(voter).isEmpty()
                && lastFetch(voter).filter(since::isBefore).isPresent());
    }

    /** The voters that have not fetched from this leader yet. They may be stopped, or the leader may be new. */
    public Set<Integer> notHeardFrom() {
        return nodeIds(voter -> isBehind(voter)
                && quorum.successor(voter).isEmpty()
                && lastFetch(voter).isEmpty());
    }

    private boolean isBehind(QuorumReplica voter) {
        return isProgressReported() && !quorum.isCaughtUp(voter, QuorumImpact.TOLERANCE);
    }

    private static Optional<Instant> lastFetch(QuorumReplica voter) {
        return voter.progress().lastFetchedAt();
    }

    private Set<Integer> nodeIds(Predicate<QuorumReplica> filter) {
        return quorum.voters().stream()
                .filter(filter)
                .map(QuorumReplica::nodeId)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
