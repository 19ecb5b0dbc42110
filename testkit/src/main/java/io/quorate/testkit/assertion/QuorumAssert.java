// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.assertion;

import io.quorate.testkit.internal.Texts;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.QuorumInfo.ReplicaState;

/** Assertions about the metadata quorum. Each assertion polls until it passes or times out. */
public final class QuorumAssert extends AwaitingAssert<QuorumAssert> {
    QuorumAssert(Admin actual, AssertionPoller poller) {
        super(actual, poller, QuorumAssert.class);
    }

    /**
     * Verifies that the voters are exactly the given nodes.
     *
     * @param nodeIds the ids of the expected voters, in any order
     * @return this
     */
    public QuorumAssert hasVoters(int... nodeIds) {
        NavigableSet<Integer> expected = Observations.sorted(nodeIds);
        return awaitQuorum(
                "to have voters " + expected, seen -> ids(seen.voters()).equals(expected));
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
                "to have observers " + expected, seen -> ids(seen.observers()).containsAll(expected));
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
        return awaitQuorum("to be led by one of " + expected, seen -> expected.contains(seen.leaderId()));
    }

    /**
     * Verifies that no voter is more than the given number of records behind the leader's metadata log. The log grows by two records per
     * second even when the cluster is idle, so a lag of 0 is rare.
     *
     * @param records the maximum lag of a voter
     * @return this
     */
    public QuorumAssert hasVoterLagAtMost(long records) {
        return awaitQuorum(
                "to have a voter lag of at most " + Texts.count(records, "record"),
                seen -> seen.voters().stream()
                        .allMatch(voter -> leaderEndOffset(seen) - voter.logEndOffset() <= records));
    }

    private QuorumAssert awaitQuorum(String expected, Predicate<QuorumInfo> fits) {
        return await(
                "the metadata quorum " + expected,
                () -> AssertionPoller.get(actual.describeMetadataQuorum().quorumInfo()),
                fits,
                QuorumAssert::text);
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
