// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.OldestRecord;
import io.quorate.cluster.Topic;
import io.quorate.internal.gap.ZooKeeperMode;
import io.quorate.internal.planning.ClaimWarning;
import io.quorate.internal.planning.StoredPlanJson;
import io.quorate.internal.remedy.DiskRemedies;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.internal.bugs.KafkaBugWarnings;
import io.quorate.reassignment.plan.internal.retention.Handover;
import io.quorate.reassignment.plan.internal.retention.ReceiverRetention;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Plans how to make a cluster as durable as a {@link DurabilityPolicy} demands. A run of the plan takes these steps, in order:
 *
 * <ol>
 *   <li>The run waits until the brokers that receive replicas are online.
 *   <li>Controllers join the quorum, one after the other, until it has as many voters as the policy requires. The first of
 *       a pair joins only when both have caught up. If a controller has a new
 *       disk, its old entry in the voter set is replaced. The run unregisters the nodes that the policy lists as
 *       {@linkplain DurabilityPolicy.Builder#retire permanently removed}.
 *   <li>The partitions of all topics, including internal topics, get the replicas they lack. Existing replicas are kept.
 *   <li>The run waits until every replica is in the ISR.
 *   <li>Only then is {@code min.insync.replicas} raised, per topic and as the cluster's default. Raising it earlier would stop every
 *       {@code acks=all} producer of a partition whose ISR is not full yet. Before Kafka 3.7, a topic with fewer replicas than its min ISR
 *       rejects all {@code acks=all} writes. On those versions, the run therefore does not raise the cluster-wide min ISR if a topic
 *       created later would have too few replicas. That is the case if the new value exceeds {@code default.replication.factor}. It is also
 *       the case if {@code __consumer_offsets} does not exist yet and the new value exceeds {@code offsets.topic.replication.factor}.
 *       On Kafka 2.6 to 3.8, the plan also leaves out the cluster's default, with advice, if that write would pin the retention while a
 *       broker with replicas is down.
 *   <li>If the policy was built with {@link DurabilityPolicy.Builder#exactly()}, the run lowers any {@code min.insync.replicas} above the
 *       policy's value. The run removes extra replicas only afterwards, because the reverse order would block producers.
 *   <li>Preferred leaders are spread over the brokers and then elected.
 * </ol>
 *
 * <p>Without {@code exactly()}, no replica is removed. {@link ReassignmentPlanner} chooses the leaders, and which replicas to add or
 * remove.
 *
 * <p>Completed steps are not planned again, so a plan that is made after a complete run is empty, and a plan that is made after a crash has
 * only the remaining steps. If the target replicas of an ongoing reassignment meet the policy, the reassignment becomes part of the plan,
 * even if its receiving broker is offline. Any other ongoing reassignment is reported as a problem. The planner is deterministic and
 * thread-safe, and has no side effects.
 */
public final class DurabilityPlanner {
    private final DurabilityPolicy policy;
    private final Optional<StoredDurability> stored;

    private DurabilityPlanner(DurabilityPolicy policy, Optional<StoredDurability> stored) {
        this.stored = stored;
        this.policy = Objects.requireNonNull(policy, "policy");
    }

    /**
     * Returns a planner.
     *
     * @param policy the target policy
     * @return the planner
     */
    public static DurabilityPlanner targeting(DurabilityPolicy policy) {
        return new DurabilityPlanner(policy, Optional.empty());
    }

    /**
     * Returns a planner that uses the policy and the replica assignments of a stored plan. The planner plans the remaining steps of the
     * stored plan, and any further steps that the policy now requires. To compare the two plans, use {@link DurabilityPlan#requireSameAs}.
     *
     * @param json the result of {@link DurabilityPlan#toJson()}
     * @return the planner
     * @throws IllegalArgumentException if it is not the JSON of an executable durability plan
     */
    public static DurabilityPlanner following(String json) {
        StoredDurability stored =
                StoredPlanJson.readApplicablePlan(json, StoredDurability.KIND, StoredDurability::read);
        return new DurabilityPlanner(stored.policy(), Optional.of(stored));
    }

    /**
     * Plans the steps. Changes nothing. A topic without its own retention or cleanup settings inherits each broker's defaults, so a broker
     * that receives a replica might delete records that the leader keeps. {@code state} does not show whether any records are at risk, so
     * this method only adds a note to the plan, and does not refuse the plan. When you start the plan, the executor reads the timestamps of
     * the oldest records, and rejects the plan if records would be lost.
     *
     * @param state the observed cluster state, which must include every part: brokers, topics, configs, log dirs and so on
     * @return the plan, which has problems if it cannot be run
     */
    public DurabilityPlan plan(ClusterState state) {
        return plan(state, ReceiverRetention::leaveRecordsToStart);
    }

    /**
     * Plans the steps, and reports a problem if a topic would lose existing records by inheriting the retention or cleanup defaults of a
     * broker that receives a replica or leadership. Changes nothing.
     *
     * @param state the observed cluster state, which must include every part: brokers, topics, configs, log dirs and so on
     * @param oldestRecords returns the oldest record of each partition. The records of a partition that it omits may be of any age.
     *     The function is called only if a receiving broker has a stricter retention or cleanup policy than the leader
     * @return the plan, which has problems if it cannot be run
     */
    public DurabilityPlan plan(
            ClusterState state, Function<Set<TopicPartition>, Map<TopicPartition, OldestRecord>> oldestRecords) {
        Optional<DurabilityProblem> noReplicas = state.replicaGap().map(DurabilityProblem.NotObserved::new);
        if (noReplicas.isPresent()) {
            return refuseWithoutPlanning(state, noReplicas.get());
        }
        ReplicaGrowth growth = ReplicaGrowth.plan(
                policy, state, stored.map(StoredDurability::targets).orElse(Map.of()));
        QuorumGrowth quorum = QuorumGrowth.plan(
                policy,
                state,
                node -> stored.filter(plan -> plan.changesVoter(node)).isPresent());
        List<DurabilityProblem> problems = new ArrayList<>(Preconditions.check(policy, state));
        problems.addAll(growth.problems());
        problems.addAll(DiskCheck.check(state, growth.steps()));
        MinIsrRaise minIsr = MinIsrRaise.plan(policy, state);
        List<DurabilityStep> steps = orderSteps(state, growth, quorum, minIsr);
        List<DurabilityAdvice> advice = collectAdvice(state, quorum, minIsr);
        judgeWhatIsUnseen(state, steps, problems, advice);
        List<String> notes = new ArrayList<>(minIsr.notes(policy, state));
        notes.addAll(QuorumNotes.of(policy, state, quorum));
        addNotesOnCopies(state, growth, problems, notes);
        checkReceiverSettings(state, steps, oldestRecords, problems, notes);
        // Without log dirs the steps would show sizes of zero.
        boolean noSizes = state.logDirs().orElse(Map.of()).isEmpty();
        // Without enough brokers none of the steps would do any good, and the later ones would do harm.
        boolean hopeless = problems.stream().anyMatch(DurabilityProblem.NotEnoughBrokers.class::isInstance);
        if (hopeless) {
            notes.clear();
        }
        // This note is not about the steps, so a single broker gets it too.
        QuorumNotes.openControllerListeners(state).ifPresent(notes::add);
        return new DurabilityPlan(
                state,
                policy,
                hopeless || (noSizes && !problems.isEmpty()) ? List.of() : steps,
                problems,
                advice,
                notes,
                growth.throttleAdvice(state),
                policy.scope(state),
                topic -> state.topicVisibility().gap().isEmpty()
                        && state.topic(topic).isEmpty(),
                state.quorum().value().map(MetadataQuorum::voters).orElse(List.of()));
    }

    private DurabilityPlan refuseWithoutPlanning(ClusterState state, DurabilityProblem problem) {
        return new DurabilityPlan(
                state,
                policy,
                List.of(),
                List.of(problem),
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                topic -> false,
                List.of());
    }

    /** Returns the steps in the order of the class comment. */
    private List<DurabilityStep> orderSteps(
            ClusterState state, ReplicaGrowth growth, QuorumGrowth quorum, MinIsrRaise minIsr) {
        List<DurabilityStep> steps = new ArrayList<>();
        Set<Integer> receivers = receivers(growth);
        receivers.retainAll(state.onlineBrokers());
        if (!receivers.isEmpty()) {
            steps.add(new DurabilityStep.AwaitBrokers(receivers));
        }
        steps.addAll(quorum.steps());
        steps.addAll(quorum.retirements());
        steps.addAll(growth.steps());
        Set<String> unsettled = unsettledTopics(state, growth, !minIsr.steps().isEmpty());
        if (!unsettled.isEmpty()) {
            steps.add(new DurabilityStep.AwaitFullIsr(unsettled));
        }
        steps.addAll(minIsr.steps());
        steps.addAll(MinIsrLowering.steps(policy, state));
        steps.addAll(growth.shrinks());
        steps.addAll(leaderSteps(state, growth));
        return steps;
    }

    private static Set<Integer> receivers(ReplicaGrowth growth) {
        Set<Integer> receivers = new TreeSet<>();
        growth.steps().forEach(step -> step.moves().forEach(move -> receivers.addAll(move.adding())));
        return receivers;
    }

    private List<DurabilityAdvice> collectAdvice(ClusterState state, QuorumGrowth quorum, MinIsrRaise minIsr) {
        List<DurabilityAdvice> advice = new ArrayList<>(quorum.advice());
        QuorumNotes.tooFewZooKeeperServers(policy, state)
                .ifPresent(gap -> advice.add(new DurabilityAdvice.NotChecked(gap)));
        advice.addAll(minIsr.advice());
        advice.addAll(ConfigAdvice.of(policy, state));
        ClaimWarning.describeClaimObstacle(state, claim -> true, "The run is refused")
                .ifPresent(text -> advice.add(new DurabilityAdvice.Claimed(text)));
        return advice;
    }

    /** Decides whether hidden topics and unreported disk space refuse the plan, or only get advice. */
    private void judgeWhatIsUnseen(
            ClusterState state,
            List<DurabilityStep> steps,
            List<DurabilityProblem> problems,
            List<DurabilityAdvice> advice) {
        if (DurabilityPlan.needAllTopics(steps)) {
            state.topicVisibility().gap().ifPresent(gap -> problems.add(new DurabilityProblem.NotObserved(gap)));
        } else {
            Preconditions.omittedTopics(policy, state)
                    .ifPresent(gap -> advice.add(new DurabilityAdvice.NotChecked(gap)));
        }
        if (ZooKeeperMode.hasOnlyZooKeeperBrokers(state)
                && problems.removeIf(
                        problem -> problem instanceof DurabilityProblem.NotEnoughDisk disk && disk.usable() < 0)) {
            advice.add(new DurabilityAdvice.NotChecked(
                    new Gap("free disk space", Gap.Category.UNSUPPORTED, "brokers before Kafka 3.3 do not report it")));
        }
    }

    /** Notes offline receivers, Kafka's bugs, and how tiered topics can free disk space. */
    private static void addNotesOnCopies(
            ClusterState state, ReplicaGrowth growth, List<DurabilityProblem> problems, List<String> notes) {
        Set<Integer> offline = receivers(growth);
        offline.removeAll(state.onlineBrokers());
        if (!offline.isEmpty()) {
            notes.add("Copies to offline " + Text.named("broker", offline)
                    + " are in flight. The run waits for a restart (brokerGrace), and then sends them to other brokers"
                    + " if racks and disk space allow it.");
        }
        KafkaBugWarnings.warningForMoves(growth.steps().stream().flatMap(step -> step.moves().stream()), state)
                .ifPresent(notes::add);
        if (problems.stream().anyMatch(DurabilityProblem.NotEnoughDisk.class::isInstance)) {
            DiskRemedies.adviceForTieredTopics(state, state.topics().orElse(Map.of()).keySet().stream())
                    .ifPresent(notes::add);
        }
    }

    /** Adds a problem for each receiver that would delete records, and a note for other differences in its settings. */
    private void checkReceiverSettings(
            ClusterState state,
            List<DurabilityStep> steps,
            Function<Set<TopicPartition>, Map<TopicPartition, OldestRecord>> oldestRecords,
            List<DurabilityProblem> problems,
            List<String> notes) {
        // A broker that receives nothing still applies its min ISR.
        ReceiverRetention.findReceiversIgnoringDefaults(state, state::onlineBrokers)
                .forEach(found -> notes.add(found.describe()));
        for (var found : ReceiverRetention.findDifferences(
                state,
                () -> Handover.forMovesAndElections(
                        state, DurabilityPlan.moves(steps), DurabilityPlan.elections(steps)),
                policy.dataLossAllowedOn(),
                oldestRecords)) {
            if (found.refuses()) {
                problems.add(new DurabilityProblem.NoPlacement(found.toProblem()));
            } else {
                notes.add(found.describe());
            }
        }
    }

    /**
     * Returns the topics whose ISRs the run must wait for: those that it changes or that are out of sync, or else {@code all} covered
     * topics.
     */
    private Set<String> unsettledTopics(ClusterState state, ReplicaGrowth growth, boolean all) {
        Set<String> unsettled = new TreeSet<>();
        growth.steps().forEach(step -> unsettled.add(step.topic()));
        growth.shrinks().forEach(step -> unsettled.add(step.topic()));
        for (Topic topic : policy.covered(state)) {
            if (all || topic.partitions().stream().anyMatch(partition -> !partition.isFullyInSync())) {
                unsettled.add(topic.name());
            }
        }
        return unsettled;
    }

    private List<DurabilityStep> leaderSteps(ClusterState state, ReplicaGrowth growth) {
        Map<TopicPartition, List<Integer>> after = new HashMap<>();
        Map<TopicPartition, Integer> leaders = new HashMap<>();
        for (Topic topic : policy.covered(state)) {
            topic.partitions().forEach(partition -> {
                TopicPartition name = topic.topicPartition(partition.index());
                after.put(name, partition.replicas());
                leaders.put(name, partition.leader());
            });
        }
        Stream.<DurabilityStep.ReplicaChange>concat(growth.steps().stream(), growth.shrinks().stream())
                .forEach(step -> step.moves().forEach(move -> after.put(move.partition(), move.to())));
        var balance = ReassignmentRequest.builder(new ReassignmentGoal.BalanceLeaders())
                .topics(policy::covers)
                .build();
        List<PartitionMove> reorders = stored.map(plan -> plan.reorders().stream()
                        .filter(move -> move.from().equals(after.get(move.partition())))
                        .toList())
                .or(() -> growth.after()
                        .map(map -> ReassignmentPlanner.plan(state.clusterId(), map, balance)
                                .moves()))
                .orElse(List.of());
        reorders.forEach(move -> after.put(move.partition(), move.to()));
        Set<TopicPartition> elections = new HashSet<>();
        after.forEach((partition, replicas) -> {
            if (!replicas.getFirst().equals(leaders.get(partition))) {
                elections.add(partition);
            }
        });
        return reorders.isEmpty() && elections.isEmpty()
                ? List.of()
                : List.of(new DurabilityStep.SpreadLeaders(reorders, elections));
    }
}
