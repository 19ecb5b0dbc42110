// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * The controllers of a cluster and how far each has replicated the metadata log. The active controller is the leader of
 * this quorum and nothing else: the controller that {@code Admin.describeCluster()} names is an arbitrary broker. A voter is
 * a node id and a directory id together: a controller with a new disk only observes, while its old entry still counts.
 *
 * @param leadership who leads
 * @param voters the controllers that vote
 * @param observers the nodes that only follow: brokers, and controllers that are not voters
 * @param endpoints where voters listen, by node id; empty where the brokers do not say (before Kafka 3.9)
 */
public record MetadataQuorum(
        Leadership leadership,
        List<QuorumReplica> voters,
        List<QuorumReplica> observers,
        Map<Integer, List<ControllerEndpoint>> endpoints) {

    /**
     * Who leads the quorum.
     *
     * @param leaderId the node id of the active controller, or -1 if there is none
     * @param epoch the leader's epoch
     * @param highWatermark the end of what a majority has
     */
    public record Leadership(int leaderId, int epoch, long highWatermark) {}

    /** Copies the collections. */
    public MetadataQuorum {
        voters = List.copyOf(voters);
        observers = List.copyOf(observers);
        endpoints = endpoints.entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, node -> List.copyOf(node.getValue())));
    }

    /** {@return the smallest number of voters that can decide; more than half of the voters} */
    public int majority() {
        return voters.size() / 2 + 1;
    }

    /**
     * Finds a node in the quorum. A controller with a new disk is there twice, as the voter that it was and as the observer that
     * it is: this is the one that asked the leader last.
     *
     * @param nodeId its node id
     * @return the voter or observer, or empty if the quorum does not know it
     */
    public Optional<QuorumReplica> replica(int nodeId) {
        return Stream.concat(voters.stream(), observers.stream())
                .filter(replica -> replica.nodeId() == nodeId)
                .reduce((one, other) -> lastFetch(other).isAfter(lastFetch(one)) ? other : one);
    }

    /**
     * Tells whether a node votes, as it is now: one with a new disk does not, whatever it did before.
     *
     * @param nodeId its node id
     * @return {@code true} if it is a voter, running or not
     */
    public boolean isVoter(int nodeId) {
        return replica(nodeId).filter(voters::contains).isPresent();
    }

    /**
     * Returns the controllers that run and do not vote because their vote belongs to a disk that they no longer have.
     *
     * @return in ascending order of node ids; mostly none
     */
    public List<ReplacedVoter> replacedVoters() {
        return voters.stream()
                .flatMap(voter -> successor(voter)
                        .map(current -> new ReplacedVoter(voter.nodeId(), voter.directoryId(), current.directoryId()))
                        .stream())
                .sorted(Comparator.comparing(ReplacedVoter::nodeId))
                .toList();
    }

    /**
     * Returns why voters do not count, for people.
     *
     * @param tolerance how far behind the leader still counts
     * @return a clause for each voter that has not kept up; with the remedy, where waiting would not help
     */
    public List<String> notCaughtUp(Duration tolerance) {
        Map<Integer, ReplacedVoter> replaced =
                replacedVoters().stream().collect(Collectors.toMap(ReplacedVoter::nodeId, voter -> voter));
        return voters.stream()
                .filter(voter -> !isCaughtUp(voter, tolerance))
                .map(voter -> Optional.ofNullable(replaced.get(voter.nodeId()))
                        .map(found -> found.describe() + ". " + found.remedy())
                        .orElse("controller " + voter.nodeId() + " has not caught up"))
                .toList();
    }

    private Optional<QuorumReplica> leader() {
        return voters.stream()
                .filter(voter -> voter.nodeId() == leadership.leaderId())
                .findFirst()
                // One that has removed itself leads on until the others know.
                .or(() -> replica(leadership.leaderId()));
    }

    /**
     * Finds what has taken the place of a voter whose node got a new disk: the node follows with another metadata log
     * directory, and its seat is kept for the old one, which never votes again (KIP-853).
     *
     * @param voter a voter
     * @return the node as it follows now; empty if the voter is what it was
     */
    public Optional<QuorumReplica> successor(QuorumReplica voter) {
        if (voter.nodeId() == leadership.leaderId() || voter.directoryId().equals(Uuid.ZERO_UUID)) {
            return Optional.empty();
        }
        return observers.stream()
                .filter(found -> found.nodeId() == voter.nodeId())
                .filter(found -> !found.directoryId().equals(voter.directoryId()))
                .filter(found -> lastFetch(found).isAfter(lastFetch(voter)))
                .max(Comparator.comparing(MetadataQuorum::lastFetch));
    }

    private static Instant lastFetch(QuorumReplica replica) {
        return replica.progress().lastFetchedAt().orElse(Instant.EPOCH);
    }

    /**
     * Returns by how much a node was behind the leader when it last had everything.
     *
     * @param replica a voter or observer
     * @return the time between the leader's last caught-up time and the replica's, never negative; empty if either is not
     *     known
     */
    public Optional<Duration> behindLeader(QuorumReplica replica) {
        Optional<Instant> leader = leader().flatMap(found -> found.progress().lastCaughtUpAt());
        return leader.flatMap(reference -> replica.progress()
                .lastCaughtUpAt()
                .map(own -> own.isAfter(reference) ? Duration.ZERO : Duration.between(own, reference)));
    }

    /**
     * Tells whether a node has kept up with the leader.
     *
     * @param replica a voter or observer
     * @param tolerance how far behind still counts; {@code controller.quorum.fetch.timeout.ms} is 2 s by default, and a
     *     reading through {@code Admin} wants at least 5 s
     * @return {@code true} if it leads or is known to be at most {@code tolerance} behind; a voter whose disk was replaced never
     *     is, however short ago it had everything
     */
    public boolean isCaughtUp(QuorumReplica replica, Duration tolerance) {
        if (voters.contains(replica) && successor(replica).isPresent()) {
            return false;
        }
        return leader().filter(leader -> leader.nodeId() == replica.nodeId()
                                && leader.directoryId().equals(replica.directoryId()))
                        .isPresent()
                || behindLeader(replica)
                        .map(behind -> behind.compareTo(tolerance) <= 0)
                        .orElse(false);
    }
}
