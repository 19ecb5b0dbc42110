// SPDX-License-Identifier: Apache-2.0
package io.quorate.availability;

import io.quorate.availability.AvailabilityPolicy.QuorumRule;
import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.internal.gap.GapSubjects;
import io.quorate.internal.gap.ZooKeeperMode;
import io.quorate.problem.Subject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether nodes can be stopped now. Every step of a rolling upgrade uses this check, and operators and restart tools can call it
 * directly.
 *
 * <p>For a stop to be safe, every partition with a replica on the nodes to be stopped must keep a leader and at least
 * {@code min.insync.replicas} in-sync replicas. A majority of the voters must stay caught up. Voters that advertise the same address
 * count as one, except for a stop that costs no address, such as the restart that corrects one. If a voter is to be stopped and the quorum
 * has five or more voters, a majority plus one must stay caught up (for example, four of five). The active controller must not be stopped
 * together with another voter. All other nodes must be running. No other tool may hold a {@link io.quorate.cluster.Claim} (an expiring
 * lock) on the cluster or on any node. The stop is unsafe if any of these conditions could not be checked. If a set of running nodes is
 * safe to stop, so is every subset. If the broker configs show that the cluster uses ZooKeeper, the conditions on voters do not apply, and
 * ZooKeeper itself is not checked. Instead, the stop is unsafe if another listed broker did not respond, or if the controller did not
 * answer the request for the reassignments.
 *
 * <pre>{@code
 * Verdict verdict = RestartSafety.check(quorate.observe(), Set.of(2));
 * System.out.println(verdict.isSafe() ? "Broker 2 may be stopped" : verdict.describe());
 * }</pre>
 *
 * <p>Partitions without a replica on the nodes to be stopped are ignored, whatever their state. If a partition has a replica on those nodes
 * and is already under min ISR, the stop is unsafe, because it would delay the partition's recovery.
 *
 * <p>The check handles seven other situations as follows:
 *
 * <ul>
 *   <li><b>Another broker is fenced</b>, or is more than 5 s behind in fetching the metadata log: the stop is unsafe, even if that broker
 *       shares no partition with the nodes to be stopped. A rolling restart usually applies the same change to each node, so it must halt
 *       at the first node that does not come back: the change may be bad. Checking only the ISRs would not always halt the restart: with
 *       {@code min.insync.replicas=1}, the next node could look safe to stop while the previous one is still down. If a broker is down on
 *       purpose, pass it as {@code alreadyDown} to {@link #check(ClusterState, Set, Set, AvailabilityPolicy)}. If it is permanently lost,
 *       move its replicas and unregister it.
 *   <li><b>Fenced brokers are not listed</b>, as with ZooKeeper, or with brokers or kafka-clients before 4.0: a broker that hosts replicas
 *       but is not listed counts as fenced. A broker without replicas goes unnoticed while it is down.
 *   <li><b>The active controller has just changed</b>, and does not know yet how far behind another broker is: that broker counts as down
 *       if it did not respond to the request for its configs or its log dirs. A denied request is a response. If the state includes
 *       neither section, the broker counts as running until Kafka fences it.
 *   <li><b>Another broker does not respond, but fetches the metadata log</b>: it is starting again after a crash, or this client has no
 *       route to it. The observer reads the brokers and the ISRs again after it has waited for that broker, and they decide. If that read
 *       fails, the stop is unsafe. Keep the call timeout above {@code broker.session.timeout.ms}, as the defaults are, so that Kafka has
 *       fenced a crashed broker by then.
 *   <li><b>One of five voters is 30 s behind</b>: brokers can be stopped, but the other voters cannot. Stopping another voter would leave
 *       only three caught up, so one more failure during the restart would lose the quorum. The lagging voter either catches up within
 *       seconds or needs attention. {@link AvailabilityPolicy.QuorumRule#MAJORITY} accepts a bare majority in any quorum.
 *   <li><b>A topic disappears during the observation</b>: the result depends on how much was read. If the topic was described but its
 *       configs could not be read, the stop is unsafe only if the topic has a replica on the nodes to be stopped. If the topic was listed
 *       but could not be described, the stop is always unsafe. The check cannot tell whether that topic was just deleted or just created,
 *       and a new topic may have its only replica on those nodes. Observe the cluster again.
 *   <li><b>The node to be stopped is already down</b>: it is in no ISR, so stopping it changes nothing. The stop is safe if the remaining
 *       nodes meet the conditions above. The stop is still unsafe if one of the node's partitions is under min ISR.
 * </ul>
 */
public final class RestartSafety {
    private RestartSafety() {}

    /**
     * Checks whether a set of nodes can be down at the same time, under {@link AvailabilityPolicy#DEFAULT}.
     *
     * @param state the observed state, which must include brokers, topics, topic configs and the quorum. For a ZooKeeper cluster, it must
     *     include broker configs. With KRaft, they reveal a broker that died together with the active controller
     * @param nodes node ids of brokers and controllers
     * @return a safe verdict, or an unsafe one with all reasons
     * @throws IllegalArgumentException if {@code nodes} is empty
     */
    public static Verdict check(ClusterState state, Set<Integer> nodes) {
        return check(state, nodes, Set.of(), AvailabilityPolicy.DEFAULT);
    }

    /**
     * Checks whether a set of nodes can be down at the same time, under the given policy.
     *
     * @param state the observed state, which must include brokers, topics, topic configs, and the quorum if there is one
     * @param nodes node ids of brokers and controllers
     * @param alreadyDown other nodes that are down on purpose, or that were restarted and are not yet back in all their ISRs
     * @param policy the availability to maintain
     * @return a safe verdict, or an unsafe one with all reasons
     * @throws IllegalArgumentException if {@code nodes} is empty
     */
    public static Verdict check(
            ClusterState state, Set<Integer> nodes, Set<Integer> alreadyDown, AvailabilityPolicy policy) {
        if (nodes.isEmpty()) {
            throw new IllegalArgumentException("Cannot check restart safety: specify at least one node");
        }
        Set<Integer> meantToBeDown = new TreeSet<>(nodes);
        meantToBeDown.addAll(alreadyDown);
        List<UnsafeReason> reasons = new ArrayList<>();
        Set<Integer> unlisted = findUnlistedBrokersWithReplicas(state);
        for (int node : new TreeSet<>(nodes)) {
            var inQuorum = state.quorum().value().flatMap(quorum -> quorum.replica(node));
            if (state.broker(node).isEmpty() && inQuorum.isEmpty() && !unlisted.contains(node)) {
                reasons.add(new UnsafeReason.UnknownNode(node));
            }
        }
        Set<Integer> down = findAndReportOtherDownBrokers(state, meantToBeDown, reasons);
        unlisted.stream()
                .filter(node -> !meantToBeDown.contains(node))
                .forEach(node -> reasons.add(new UnsafeReason.NodeDown(node)));
        down.addAll(unlisted);
        down.addAll(meantToBeDown);
        if (ZooKeeperMode.isKnownZooKeeperCluster(state)) {
            addZooKeeperReasons(state, down, reasons);
        } else if (policy.quorumRule() != QuorumRule.ABSENT) {
            addQuorumReasons(state, nodes, meantToBeDown, policy.quorumRule(), reasons);
        }
        new PartitionLosses(state, nodes, alreadyDown, down, policy).addTo(reasons);
        if (state.topics().value().isPresent()) { // otherwise, that is a reason already
            addGapReasons(state.claims(), Gap.Category.NOT_ASKED, reasons);
        }
        state.claims().orElse(List.of()).stream()
                .filter(claim -> claim.role().isEmpty())
                .forEach(claim -> reasons.add(new UnsafeReason.Claimed(claim)));
        return reasons.isEmpty() ? new Verdict.Safe() : new Verdict.Unsafe(reasons);
    }

    /**
     * Returns the brokers that only the replica lists show to be down. Where fenced brokers are listed, there are none, because an unlisted
     * broker was unregistered on purpose. The quorum's observers are no evidence: they include controllers, and brokers that were removed.
     */
    private static Set<Integer> findUnlistedBrokersWithReplicas(ClusterState state) {
        Set<Integer> hosts = new TreeSet<>();
        boolean omitsFencedBrokers = ZooKeeperMode.isKnownZooKeeperCluster(state)
                || state.brokers().gaps().stream().anyMatch(gap -> gap.category() == Gap.Category.UNSUPPORTED);
        if (!omitsFencedBrokers || state.brokers().value().isEmpty()) {
            return hosts;
        }
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            for (int index = 0; index < topic.partitionCount(); index++) {
                for (int position = 0; position < topic.replicationFactor(index); position++) {
                    hosts.add(topic.replica(index, position));
                }
            }
        }
        hosts.removeIf(node -> state.broker(node).isPresent());
        return hosts;
    }

    /** Returns the listed brokers that are down without being meant to be, and adds a reason for each. */
    private static Set<Integer> findAndReportOtherDownBrokers(
            ClusterState state, Set<Integer> meantToBeDown, List<UnsafeReason> reasons) {
        // Kafka does not list fenced brokers before 4.0. That gap is tolerated, because the replica lists show them.
        addGapReasons(state.brokers(), Gap.Category.UNSUPPORTED, reasons);
        Set<Integer> down = new TreeSet<>();
        for (Broker broker : state.brokers().orElse(List.of())) {
            if (!meantToBeDown.contains(broker.nodeId())) {
                findSignOfBeingDown(state, broker).ifPresent(reason -> {
                    down.add(broker.nodeId());
                    reasons.add(reason);
                });
            }
        }
        return down;
    }

    private static Optional<UnsafeReason> findSignOfBeingDown(ClusterState state, Broker broker) {
        int node = broker.nodeId();
        if (broker.fenced()) {
            return Optional.of(new UnsafeReason.NodeDown(node));
        }
        Optional<Duration> lag =
                state.quorum().value().flatMap(quorum -> quorum.replica(node).flatMap(quorum::behindLeader));
        if (lag.isPresent()) {
            return lag.filter(behind -> behind.compareTo(QuorumImpact.TOLERANCE) > 0)
                    .map(behind -> new UnsafeReason.SilentNode(node, behind));
        }
        // A new active controller knows no node's lag until that node fetches from it, which a dead one never does.
        return findUnansweredRequest(state, node).map(UnsafeReason.NotObserved::new);
    }

    /** Returns the gap of a request that timed out, unless the broker responded to the other one: log dirs can be slow to describe. */
    private static Optional<Gap> findUnansweredRequest(ClusterState state, int node) {
        Set<Subject> subjects = Set.of(GapSubjects.brokerConfigsSubject(node), GapSubjects.logDirsSubject(node));
        List<Gap> gaps = Stream.concat(state.brokerConfigs().gaps().stream(), state.logDirs().gaps().stream())
                .filter(gap -> subjects.contains(gap.subject()))
                .toList();
        boolean hasResponded = state.brokerConfigs().orElse(Map.of()).containsKey(node)
                || state.logDirs().orElse(Map.of()).containsKey(node)
                || gaps.stream().anyMatch(gap -> gap.category() == Gap.Category.DENIED);
        return gaps.stream()
                .filter(gap -> !hasResponded && gap.category() == Gap.Category.UNREACHABLE)
                .findFirst();
    }

    /** With ZooKeeper, no quorum shows a silent broker or a missing controller. */
    private static void addZooKeeperReasons(ClusterState state, Set<Integer> knownDown, List<UnsafeReason> reasons) {
        Set<Subject> ofOthers = state.onlineBrokers().stream()
                .filter(node -> !knownDown.contains(node))
                .map(GapSubjects::brokerConfigsSubject)
                .collect(Collectors.toSet());
        Stream.concat(
                        state.brokerConfigs().gaps().stream().filter(gap -> ofOthers.contains(gap.subject())),
                        state.reassignments().gaps().stream())
                .filter(gap -> gap.category() == Gap.Category.UNREACHABLE || gap.category() == Gap.Category.FAILED)
                .forEach(gap -> reasons.add(new UnsafeReason.NotObserved(gap)));
    }

    private static void addQuorumReasons(
            ClusterState state,
            Set<Integer> nodes,
            Set<Integer> meantToBeDown,
            QuorumRule rule,
            List<UnsafeReason> reasons) {
        state.quorum().gaps().forEach(gap -> reasons.add(new UnsafeReason.NotObserved(gap)));
        MetadataQuorum quorum = state.quorum().value().orElse(null);
        if (quorum == null) {
            return;
        }
        QuorumImpact impact = QuorumImpact.of(state, meantToBeDown);
        int leader = quorum.leadership().leaderId();
        boolean stopsVoter = QuorumImpact.includesVoter(quorum, nodes);
        if (stopsVoter && rule == QuorumRule.MAY_BE_LOST && impact.outcome() != QuorumImpact.Outcome.UNKNOWN) {
            return;
        } else if (!impact.isKept()) {
            reasons.add(new UnsafeReason.QuorumNotKept(impact));
            addSharedAddresses(quorum, reasons);
        } else if (stopsVoter
                && rule == QuorumRule.MAJORITY_AND_ONE_MORE
                && impact.left().size() < Math.min(impact.majority() + 1, impact.voters() - 1)) {
            reasons.add(new UnsafeReason.NoVoterToSpare(impact));
            addSharedAddresses(quorum, reasons);
        } else if (nodes.contains(leader)
                && meantToBeDown.stream().filter(quorum::isVoter).count() > 1) {
            reasons.add(new UnsafeReason.ActiveController(leader));
        }
    }

    /** Explains why fewer voters may count than are caught up. */
    private static void addSharedAddresses(MetadataQuorum quorum, List<UnsafeReason> reasons) {
        QuorumImpact.caughtUpByAddress(quorum).stream()
                .filter(group -> group.size() > 1)
                .forEach(group -> reasons.add(new UnsafeReason.VotersAtOneAddress(group)));
    }

    /** Adds a reason for each gap of the section, except for gaps of the ignored kind. */
    static void addGapReasons(Observed<?> section, Gap.Category ignoredKind, List<UnsafeReason> reasons) {
        section.gaps().stream()
                .filter(gap -> gap.category() != ignoredKind)
                .forEach(gap -> reasons.add(new UnsafeReason.NotObserved(gap)));
    }
}
