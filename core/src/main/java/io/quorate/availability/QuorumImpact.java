// SPDX-License-Identifier: Apache-2.0
package io.quorate.availability;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.QuorumReplica;
import io.quorate.internal.remedy.LostNodeRemedies;
import io.quorate.internal.text.Text;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Describes how the metadata quorum is affected if a set of nodes stops.
 *
 * @param outcome whether the quorum keeps a majority
 * @param left the node ids of the remaining caught-up voters. If the stop leaves voters at fewer addresses than before, this has only
 *     one voter for each {@linkplain MetadataQuorum#groupByAddress address}
 * @param voters the number of voters
 * @param majority the number of voters that form a majority
 */
public record QuorumImpact(Outcome outcome, List<Integer> left, int voters, int majority) {
    /**
     * How far behind the quorum leader a node may be and still count as caught up: 5 s. Quorate compares the last caught-up timestamps of
     * the leader and the node. A node's timestamp advances only when the node fetches, so even a healthy node can appear to be behind. To
     * avoid false alarms, the tolerance is longer than the time that Kafka allows between fetches
     * ({@code controller.quorum.fetch.timeout.ms}, 2 s by default).
     */
    public static final Duration TOLERANCE = Duration.ofSeconds(5);

    static final String REMEDY =
            "Wait until every other controller is caught up (quorate.observe().quorum()), or add controllers. "
                    + LostNodeRemedies.REPLACE_VOTER
                    + " A controller with a new disk regains its vote through a durability plan.";

    /** Whether the quorum keeps a majority. */
    public enum Outcome {
        /** None of the nodes that stop is a voter. */
        UNTOUCHED,
        /** Enough caught-up voters remain. */
        KEPT,
        /** Too few voters remain: leader elections, topic creation and ISR changes stop until a majority is available again. */
        LOST,
        /** The quorum could not be read, or it has no leader. */
        UNKNOWN
    }

    /** Copies the list. */
    public QuorumImpact {
        left = List.copyOf(left);
    }

    /**
     * {@return what stopping the nodes now would do to the metadata quorum}
     *
     * @param state the observed cluster state
     * @param nodes the ids of the brokers and controllers that stop
     */
    public static QuorumImpact of(ClusterState state, Set<Integer> nodes) {
        MetadataQuorum quorum = state.quorum().value().orElse(null);
        if (quorum == null || quorum.leadership().leaderId() < 0) {
            return new QuorumImpact(Outcome.UNKNOWN, List.of(), 0, 0);
        }
        List<Integer> left = votersLeft(quorum, nodes);
        boolean touched = includesVoter(quorum, nodes);
        Outcome outcome = left.size() < quorum.majority() ? Outcome.LOST : touched ? Outcome.KEPT : Outcome.UNTOUCHED;
        return new QuorumImpact(outcome, left, quorum.voters().size(), quorum.majority());
    }

    /** If two nodes have a voter's id, the one that stops may be the voter. */
    static boolean includesVoter(MetadataQuorum quorum, Set<Integer> nodes) {
        return nodes.stream().anyMatch(node -> quorum.isVoter(node) || quorum.isIdInUseTwice(node));
    }

    /** Returns the caught-up voters, grouped by their addresses. */
    static List<List<Integer>> caughtUpByAddress(MetadataQuorum quorum) {
        return quorum.groupByAddress(quorum.voters().stream()
                .filter(voter -> quorum.isCaughtUp(voter, TOLERANCE))
                .map(QuorumReplica::nodeId)
                .toList());
    }

    private static List<Integer> votersLeft(MetadataQuorum quorum, Set<Integer> nodes) {
        int leader = quorum.leadership().leaderId();
        List<List<Integer>> addresses = caughtUpByAddress(quorum);
        List<Integer> onePerAddress = addresses.stream()
                // The others fetch from the leader, so it is the node that listens at its address.
                .filter(group -> !(group.contains(leader) && nodes.contains(leader)))
                .flatMap(group ->
                        group.stream().filter(node -> !nodes.contains(node)).limit(1))
                .toList();
        // A stop that costs no address is judged by the voters that fetch, or no restart could correct an address.
        Stream<Integer> left = onePerAddress.size() < addresses.size()
                ? onePerAddress.stream()
                : addresses.stream().flatMap(List::stream).filter(node -> !nodes.contains(node));
        return left.sorted().toList();
    }

    /** {@return whether the quorum is known to keep a majority, that is, the outcome is {@code UNTOUCHED} or {@code KEPT}} */
    public boolean isKept() {
        return outcome == Outcome.UNTOUCHED || outcome == Outcome.KEPT;
    }

    String consequence() {
        return outcome == Outcome.UNKNOWN
                ? "could not be read, or has no leader"
                : "would have " + left.size() + " of " + Text.count(voters, "voter") + " caught up " + left
                        + ", and a majority is " + majority;
    }

    /** {@return human-readable text, for example {@code quorum kept (2 of 3 voters remain caught up, 2 needed)}} */
    public String describe() {
        return outcome == Outcome.UNKNOWN
                ? "quorum unknown (it could not be read, or it has no leader)"
                : "quorum " + outcome.name().toLowerCase(Locale.ROOT) + " (" + left.size() + " of " + voters
                        + " voters remain caught up, " + majority + " needed)";
    }
}
