// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.gap.ZooKeeperMode;
import io.quorate.internal.remedy.LostNodeRemedies;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.durability.internal.VoterStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The results of checking a cluster against a durability policy, with one {@link Line} for each check. The policy sets the required
 * replication factor, {@code min.insync.replicas} and number of controllers. The checks use the observed state, not the intended result of
 * a plan that applies the policy.
 *
 * <p>The quorum is judged by the failures that it tolerates now, so a voter that is not caught up does not count. Five voters of which one
 * is down meet a policy of three controllers; three voters of which one is down do not.
 * Voters that advertise the same address count as one. ZooKeeper's ensemble is not judged, because Kafka does not report it. If the brokers
 * name too few of its servers, that is {@link #unverified()}, and the policy does not count as met. A run still succeeds, because no step
 * can change the ensemble. A policy with one controller accepts a single server.
 *
 * <p>Before Kafka 3.7, a topic with fewer replicas than {@code min.insync.replicas} rejects {@code acks=all} writes. Raising the
 * cluster-wide default of {@code min.insync.replicas} would therefore block writes to new topics if the brokers create them with too few
 * replicas. In that case (only before 3.7), the plan sets {@code min.insync.replicas} on each existing topic and leaves the cluster default
 * unchanged. The checklist does not fail because of the low default. The {@link Line} for {@code min.insync.replicas} then names the broker
 * configs, such as {@code default.replication.factor}, that you must raise before the default can be raised. That line still checks every
 * topic that the policy covers, so it fails if a topic was created after planning and inherits the low default.
 *
 * @param lines one line per check; a check that could not be evaluated is not met
 * @param unverified what the policy needs, and Kafka gives reason to doubt but cannot show
 */
public record DurabilityChecklist(List<Line> lines, List<Gap> unverified) {
    /**
     * One check and its result.
     *
     * @param question the condition, for example {@code replication factor 3 everywhere}
     * @param met whether the condition holds
     * @param seen the observed values
     */
    public record Line(String question, boolean met, String seen) {
        /** {@return the line as text, for example {@code [ok] all replicas in sync: 103 of 103 partitions}} */
        public String describe() {
            return Text.printable((met ? "[ok]   " : "[FAIL] ") + question + ": " + seen);
        }
    }

    /** Copies the lists. */
    public DurabilityChecklist {
        lines = List.copyOf(lines);
        unverified = List.copyOf(unverified);
    }

    /**
     * Checks a cluster.
     *
     * @param policy the policy to check against
     * @param state the observed cluster state
     * @return the checklist
     */
    public static DurabilityChecklist of(DurabilityPolicy policy, ClusterState state) {
        int factor = policy.replicationFactor();
        List<Line> lines = new ArrayList<>();
        int online = state.onlineBrokers().size();
        Set<Integer> dead = Preconditions.deadBrokers(policy, state).keySet();
        lines.add(line(
                "brokers ready",
                Preconditions.areOnlineBrokersKnown(state) ? Observed.present(List.of()) : state.brokers(),
                online >= factor && dead.isEmpty(),
                online + " online, " + factor + " needed"
                        + (dead.isEmpty() ? "" : "; replicas are on brokers " + dead + ", which are offline")));
        Predicate<Partition> hasEnough = partition -> partition.targetReplicationFactor() >= factor;
        lines.add(partitions(policy, state, "replication factor " + factor + " everywhere", hasEnough));
        lines.add(minIsr(policy, state));
        lines.add(partitions(policy, state, "all replicas in sync", p -> !p.isOffline() && p.isFullyInSync()));
        lines.add(partitions(policy, state, "leaders are preferred replicas", p -> p.leader() == p.preferredLeader()));
        if (!ZooKeeperMode.hasOnlyZooKeeperBrokers(state)) {
            lines.add(quorum(policy, state));
        }
        if (!policy.retired().isEmpty()) {
            lines.add(retired(policy, state));
        }
        Preconditions.omittedTopics(policy, state)
                .ifPresent(gap -> lines.add(new Line("all topics checked", false, gap.cause())));
        return new DurabilityChecklist(
                lines,
                QuorumNotes.tooFewZooKeeperServers(policy, state).stream().toList());
    }

    /** {@return whether the cluster meets the policy, which means that every line is met and nothing is unverified} */
    public boolean isMet() {
        return areAllLinesMet() && unverified.isEmpty();
    }

    /** {@return whether every line is met, whatever is unverified} The success of a run depends on this. */
    public boolean areAllLinesMet() {
        return lines.stream().allMatch(Line::met);
    }

    /** {@return the list as human-readable text} */
    public String describe() {
        return Stream.concat(
                        lines.stream().map(Line::describe),
                        unverified.stream()
                                .map(gap -> "Not verified: " + gap.subject().text() + ": " + gap.cause()))
                .collect(Lines.joining());
    }

    private static Line partitions(
            DurabilityPolicy policy, ClusterState state, String question, Predicate<Partition> good) {
        Optional<Gap> noReplicas = state.replicaGap();
        if (noReplicas.isPresent()) {
            return line(question, Observed.unavailable(noReplicas.get()), false, "");
        }
        List<String> bad = new ArrayList<>();
        int all = 0;
        for (Topic topic : policy.covered(state)) {
            for (Partition partition : topic.partitions()) {
                all++;
                if (!good.test(partition)) {
                    bad.add(topic.topicPartition(partition.index()) + " with leader " + partition.leader()
                            + ", replicas " + partition.replicas() + ", ISR " + partition.isr());
                }
            }
        }
        return line(
                question,
                state.topics(),
                bad.isEmpty(),
                all - bad.size() + " of " + Text.count(all, "partition")
                        + (bad.isEmpty() ? "" : ", first mismatch: " + bad.getFirst()));
    }

    private static Line minIsr(DurabilityPolicy policy, ClusterState state) {
        int wanted = policy.minInSyncReplicas();
        Collection<Topic> topics = policy.covered(state);
        List<String> bad = topics.stream()
                .filter(topic -> state.minIsr().lowest(topic.name()).orElse(0) < wanted)
                .map(Topic::name)
                .toList();
        OptionalInt lowest = state.brokerConfigs().orElse(Map.of()).values().stream()
                .mapToInt(configs -> configs.intValue("min.insync.replicas").orElse(0))
                .min();
        Optional<String> deferred = ConfigAdvice.whyDefaultMinIsrMustWait(policy, state);
        String seen = topics.size() - bad.size() + " of " + Text.count(topics.size(), "topic")
                + (bad.isEmpty() ? "" : ", first mismatch: " + bad.getFirst()) + "; broker default "
                + (lowest.isPresent() ? lowest.getAsInt() : "unknown")
                + deferred.map(why -> ". " + why).orElse("");
        boolean met = bad.isEmpty() && (lowest.orElse(0) >= wanted || deferred.isPresent());
        Observed<?> needed = state.topicConfigs().isComplete() ? state.brokerConfigs() : state.topicConfigs();
        return line("min.insync.replicas " + wanted + " everywhere", needed, met, seen);
    }

    private static Line quorum(DurabilityPolicy policy, ClusterState state) {
        Optional<MetadataQuorum> quorum = state.quorum().value();
        return line(
                "quorum " + policy.controllers() + " of " + policy.controllers(),
                state.quorum(),
                quorum.filter(seen -> new VoterStatus(seen).isAsTolerantAs(policy.controllers()))
                        .isPresent(),
                quorum.map(seen -> describeQuorum(state, seen)).orElse(""));
    }

    private static String describeQuorum(ClusterState state, MetadataQuorum quorum) {
        VoterStatus status = new VoterStatus(quorum);
        int leader = quorum.leadership().leaderId();
        // A voter entry does not count if its controller has come back with a new disk.
        String seen =
                Text.count(quorum.voters().size() - quorum.replacedVoters().size(), "voter") + ", leader " + leader;
        if (leader < 0) {
            return seen;
        }
        if (!status.idsInUseTwice().isEmpty()) {
            return seen + "; a second node seems to have the id of " + Text.named("voter", status.idsInUseTwice());
        }
        if (!status.sharingAnAddress().isEmpty()) {
            return seen + "; voters at one address count as one: " + Text.list(status.sharingAnAddress()) + ". "
                    + LostNodeRemedies.CORRECT_SHARED_ADDRESS;
        }
        if (!status.isProgressReported()) {
            return seen + "; the brokers do not report whether the voters are caught up";
        }
        if (!status.behind().isEmpty()) {
            return seen + "; the quorum tolerates "
                    + Text.count(Math.max(0, status.toleratedFailures()), "more failure") + ". "
                    + QuorumRemedies.describeVotersBehind(state, quorum);
        }
        if (quorum.voters().size() == 2) {
            return seen + ". " + VoterStatus.TWO_VOTERS
                    + (QuorumRemedies.isDynamic(state) ? ". " + VoterStatus.LEAVE_TWO_VOTERS : "");
        }
        return seen;
    }

    /**
     * Checks that no retired node is an online broker or a voter. A stopped voter of a static quorum is only named, because no plan can
     * remove it; the line for the quorum counts it as a failure that has happened.
     */
    private static Line retired(DurabilityPolicy policy, ClusterState state) {
        Set<Integer> running = new TreeSet<>(state.onlineBrokers());
        Set<Integer> voting = new TreeSet<>();
        state.quorum()
                .value()
                .ifPresent(quorum -> quorum.voters().forEach(voter -> {
                    voting.add(voter.nodeId());
                    if (new VoterStatus(quorum).runs(voter)) {
                        running.add(voter.nodeId());
                    }
                }));
        running.retainAll(policy.retired());
        voting.retainAll(policy.retired());
        Set<Integer> left = new TreeSet<>(running);
        if (QuorumRemedies.isDynamic(state)) {
            left.addAll(voting);
        }
        String question = "retired nodes removed";
        if (!left.isEmpty()) {
            List<String> mustRun = running.stream()
                    .flatMap(node -> QuorumRemedies.whyRetiredVoterMustRun(policy, state, node).stream())
                    .toList();
            // Without the quorum, nothing shows whether it needs one of these nodes.
            String remedy = state.quorum().value().isEmpty() && !ZooKeeperMode.hasOnlyZooKeeperBrokers(state)
                    ? "; plan again when the quorum can be read"
                    : mustRun.isEmpty() ? "; stop each, and plan again" : ". " + String.join(". ", mustRun);
            return new Line(question, false, "still running or voting: " + Text.named("node", left) + remedy);
        }
        if (!voting.isEmpty()) {
            return new Line(
                    question,
                    true,
                    "none runs, but the voters still include " + Text.named("node", voting) + ". "
                            + QuorumRemedies.REPLACE_STATIC_VOTER);
        }
        Set<Integer> observing = QuorumNotes.runningControllers(state);
        observing.retainAll(policy.retired());
        return new Line(
                question,
                true,
                observing.isEmpty()
                        ? "none runs or votes"
                        : "none votes, but " + Text.named("node", observing) + " fetched metadata seconds ago. "
                                + QuorumNotes.REJOINS);
    }

    private static Line line(String question, Observed<?> needed, boolean met, String seen) {
        String gaps = needed.gaps().stream().map(Gap::describe).collect(Collectors.joining("; "));
        return needed.isComplete() ? new Line(question, met, seen) : new Line(question, false, "unknown: " + gaps);
    }
}
