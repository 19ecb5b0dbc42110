// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.assertion;

import io.quorate.testkit.internal.Texts;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.QuorumInfo.ReplicaState;

/** Assertions about the metadata quorum. Each assertion polls until it passes or times out. */
public final class QuorumAssert extends AwaitingAssert<QuorumAssert> {
    QuorumAssert(Admin actual, AssertionPoller poller, Supplier<Set<Integer>> stoppedOrPaused) {
        super(actual, poller, stoppedOrPaused, QuorumAssert.class);
    }

    /**
     * Verifies that the voters are exactly the given nodes. A voter that is stopped or paused is still a voter.
     *
     * @param nodeIds the ids of the expected voters, in any order
     * @return this
     */
    public QuorumAssert hasVoters(int... nodeIds) {
        NavigableSet<Integer> expected = Observations.sorted(nodeIds);
        return awaitQuorum(
                "to have voters " + expected, (seen, down) -> ids(seen.voters()).equals(expected));
    }

    /**
     * Verifies that these nodes are observers. An observer, such as a broker, follows the metadata log but does not vote.
     *
     * @param nodeIds the nodes; others may be observers too
     * @return this
     */
    public QuorumAssert hasObservers(int... nodeIds) {
        NavigableSet<Integer> expected = Observations.sorted(nodeIds);
        return awaitQuorum(
                "to have observers " + expected,
                (seen, down) -> ids(seen.observers()).containsAll(expected) && down.includeNoneOf(expected));
    }

    /**
     * Verifies that a node is the active controller, which leads the quorum.
     *
     * @param nodeId the node
     * @return this
     */
    public QuorumAssert isLedBy(int nodeId) {
        return isLedByAnyOf(nodeId);
    }

    /**
     * Verifies that one of these nodes leads the quorum.
     *
     * @param nodeIds the nodes
     * @return this
     */
    public QuorumAssert isLedByAnyOf(int... nodeIds) {
        NavigableSet<Integer> expected = Observations.sorted(nodeIds);
        return awaitQuorum(
                "to be led by one of " + expected,
                (seen, down) -> expected.contains(seen.leaderId()) && down.includeNoneOf(List.of(seen.leaderId())));
    }

    /**
     * Verifies that no voter is more than the given number of records behind the leader's metadata log. The log grows by two records per
     * second even when the cluster is idle, so a lag of 0 is rare. The assertion fails while a voter is stopped or paused.
     *
     * @param records the maximum lag of a voter
     * @return this
     */
    public QuorumAssert hasVoterLagAtMost(long records) {
        return awaitQuorum(
                "to have a voter lag of at most " + Texts.count(records, "record"),
                (seen, down) -> down.includeNoneOf(ids(seen.voters()))
                        && seen.voters().stream()
                                .allMatch(voter -> leaderEndOffset(seen) - voter.logEndOffset() <= records));
    }

    private QuorumAssert awaitQuorum(String expected, BiPredicate<QuorumInfo, DownNodes> fits) {
        return awaitWithDownNodes(
                "the metadata quorum " + expected,
                () -> AssertionPoller.get(actual.describeMetadataQuorum().quorumInfo()),
                fits,
                (seen, down) -> text(seen));
    }

    private static long leaderEndOffset(QuorumInfo quorum) {
        return quorum.voters().stream()
                .filter(voter -> voter.replicaId() == quorum.leaderId())
                .mapToLong(ReplicaState::logEndOffset)
                .findFirst()
                .orElse(quorum.highWatermark());
    }

    private static NavigableSet<Integer> ids(List<ReplicaState> replicas) {
        return replicas.stream().map(ReplicaState::replicaId).collect(Collectors.toCollection(TreeSet::new));
    }

    private static String text(QuorumInfo seen) {
        String voters = seen.voters().stream()
                .map(voter -> "%s at offset %s".formatted(voter.replicaId(), voter.logEndOffset()))
                .collect(Collectors.joining(", "));
        return "leader %s, epoch %s, high watermark %s, voters %s, observers %s"
                .formatted(seen.leaderId(), seen.leaderEpoch(), seen.highWatermark(), voters, ids(seen.observers()));
    }
}
