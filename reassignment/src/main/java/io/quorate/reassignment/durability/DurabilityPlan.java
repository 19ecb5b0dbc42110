// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

import com.google.errorprone.annotations.CheckReturnValue;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.QuorumReplica;
import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.planning.Approval;
import io.quorate.internal.planning.PlanFacts;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.ReadableTimes;
import io.quorate.internal.text.Repeats;
import io.quorate.internal.text.Text;
import io.quorate.problem.Finding;
import io.quorate.reassignment.durability.DurabilityStep.AddVoter;
import io.quorate.reassignment.durability.DurabilityStep.AwaitBrokers;
import io.quorate.reassignment.durability.DurabilityStep.AwaitFullIsr;
import io.quorate.reassignment.durability.DurabilityStep.LowerMinIsr;
import io.quorate.reassignment.durability.DurabilityStep.MinIsrChange;
import io.quorate.reassignment.durability.DurabilityStep.RaiseDefaultMinIsr;
import io.quorate.reassignment.durability.DurabilityStep.RaiseMinIsr;
import io.quorate.reassignment.durability.DurabilityStep.ReplicaChange;
import io.quorate.reassignment.durability.DurabilityStep.SpreadLeaders;
import io.quorate.reassignment.durability.internal.VoterStatus;
import io.quorate.reassignment.internal.text.ThrottleTexts;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.result.AbstractPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * The steps that make a cluster meet a {@link DurabilityPolicy}, or the reasons why the plan is refused. The policy sets the replication
 * factor, {@code min.insync.replicas} and the number of controllers. Nothing has been changed yet.
 *
 * <p>Immutable. Made by {@link DurabilityPlanner}.
 *
 * <p>{@link #toJson()} adds {@code clusterId}, {@code steps}, {@code bytes}, {@code problems}, {@code advice} and any {@code notes}; see
 * {@code docs/json.md}. {@code Reassignments.restoreDurabilityPlan} reads it back.
 */
public final class DurabilityPlan extends AbstractPlan {
    static {
        ThrottleTexts.register(DurabilityPlan.class, DurabilityPlan::withThrottleText);
    }

    private final String clusterId;
    private final DurabilityPolicy policy;
    private final String policyText;
    private final List<DurabilityStep> steps;
    private final List<DurabilityProblem> problems;
    private final List<DurabilityAdvice> advice;
    private final List<String> notes;
    private final Optional<String> throttleAdvice;
    private final Optional<List<String>> scope;
    private final Predicate<String> isGone;
    private final List<QuorumReplica> voters;
    private final boolean isQuorumWeak;
    private final Optional<String> throttleText;

    DurabilityPlan(
            ClusterState state,
            DurabilityPolicy policy,
            List<DurabilityStep> steps,
            List<DurabilityProblem> problems,
            List<DurabilityAdvice> advice,
            List<String> notes,
            Optional<String> throttleAdvice,
            Optional<List<String>> scope,
            Predicate<String> isGone,
            List<QuorumReplica> voters) {
        this.voters = List.copyOf(voters);
        this.isQuorumWeak = state.quorum()
                .value()
                .filter(quorum -> !new VoterStatus(quorum).isAsTolerantAs(policy.controllers()))
                .isPresent();
        this.isGone = isGone;
        this.clusterId = state.clusterId();
        this.policy = policy;
        this.policyText = policy.describeFor(state);
        this.steps = List.copyOf(steps);
        this.problems = List.copyOf(problems);
        this.advice = List.copyOf(advice);
        this.notes = List.copyOf(notes);
        this.throttleAdvice = throttleAdvice;
        this.scope = scope;
        this.throttleText = Optional.empty();
    }

    private DurabilityPlan(DurabilityPlan plan, String throttleText) {
        this.voters = plan.voters;
        this.isQuorumWeak = plan.isQuorumWeak;
        this.isGone = plan.isGone;
        this.clusterId = plan.clusterId;
        this.policy = plan.policy;
        this.policyText = plan.policyText;
        this.steps = plan.steps;
        this.problems = plan.problems;
        this.advice = plan.advice;
        this.notes = plan.notes;
        this.throttleAdvice = plan.throttleAdvice;
        this.scope = plan.scope;
        this.throttleText = Optional.of(throttleText);
    }

    /**
     * {@return a copy whose {@linkplain #describe() text} names a throttle, if the plan has steps} {@code Reassignments} calls this method
     * through {@link ThrottleTexts}. It throttles nothing, and changes neither the facts nor the fingerprint.
     *
     * @param text the sentence that names the throttle
     */
    @CheckReturnValue
    DurabilityPlan withThrottleText(String text) {
        return new DurabilityPlan(this, text);
    }

    /** {@return the cluster that the plan is for} */
    public String clusterId() {
        return clusterId;
    }

    /** {@return the target policy} */
    public DurabilityPolicy policy() {
        return policy;
    }

    /** {@return the steps, in the order in which they are done} */
    public List<DurabilityStep> steps() {
        return steps;
    }

    /** {@return all the problems that cause the plan to be refused; empty if the plan can be run} */
    @Override
    public List<DurabilityProblem> problems() {
        return problems;
    }

    @Override
    public List<Gap> unverified() {
        return advice.stream()
                .flatMap(one -> one instanceof DurabilityAdvice.NotChecked notChecked
                        ? Stream.of(notChecked.gap())
                        : Stream.empty())
                .toList();
    }

    /** {@return the manual actions that the plan leaves to an operator} */
    public List<DurabilityAdvice> advice() {
        return advice;
    }

    /** {@return whether the plan has neither a step nor a problem} */
    public boolean isEmpty() {
        return steps.isEmpty() && problems.isEmpty();
    }

    /**
     * {@return whether a step affects every topic of a broker or of the cluster} Such a plan is refused unless the principal is authorized
     * to describe all topics.
     */
    public boolean needsAllTopics() {
        return needAllTopics(steps);
    }

    static boolean needAllTopics(List<DurabilityStep> steps) {
        return steps.stream().anyMatch(step -> switch (step) {
            case ForgetNode _, RaiseDefaultMinIsr _ -> true;
            case RaiseMinIsr _,
                    LowerMinIsr _,
                    AwaitBrokers _,
                    AwaitFullIsr _,
                    AddVoter _,
                    ReplaceVoter _,
                    ReplicaChange _,
                    SpreadLeaders _ -> false;
        });
    }

    /**
     * {@return the changes to the partitions' replica lists, in the order of the steps} A partition can appear twice: once for a change of
     * its replicas, and once for a change of their order.
     */
    public List<PartitionMove> moves() {
        return moves(steps);
    }

    static List<PartitionMove> moves(List<DurabilityStep> steps) {
        return steps.stream()
                .flatMap(step -> switch (step) {
                    case ReplicaChange change -> change.moves().stream();
                    case SpreadLeaders leaders -> leaders.reorders().stream();
                    case AwaitBrokers _, AwaitFullIsr _, AddVoter _, ReplaceVoter _, ForgetNode _, MinIsrChange _ ->
                        Stream.<PartitionMove>empty();
                })
                .toList();
    }

    /** {@return the partitions whose preferred leader will be elected when the plan is executed} */
    public Set<TopicPartition> elections() {
        return elections(steps);
    }

    static Set<TopicPartition> elections(List<DurabilityStep> steps) {
        return steps.stream()
                .flatMap(step -> step instanceof SpreadLeaders leaders ? leaders.elections().stream() : Stream.empty())
                .collect(Collectors.toUnmodifiableSet());
    }

    /** {@return how much will be copied between brokers, in bytes} */
    public long bytesToCopy() {
        return steps.stream()
                .filter(DurabilityStep.GrowReplicas.class::isInstance)
                .mapToLong(step -> ((DurabilityStep.GrowReplicas) step).bytes())
                .sum();
    }

    /**
     * {@return the plan as human-readable text} The text lists the steps, the problems, and the actions that are left to an operator. If a
     * large amount of data must be copied, it also gives the minimum time that copying takes.
     */
    @Override
    public String describe() {
        List<String> lines = new ArrayList<>(List.of("Plan for cluster " + clusterId + ": " + policyText));
        if (!problems.isEmpty()) {
            lines.add("Refused, nothing will be changed:");
            lines.addAll(Repeats.similar(
                    problems,
                    problem -> Repeats.nameIn(problem.describe()),
                    problem -> "  ! " + problem.describe() + " " + problem.remedy()));
        } else if (steps.isEmpty()) {
            lines.add("Nothing to do"
                    + (advice.isEmpty() && !isQuorumWeak
                            ? ": the cluster already meets the policy."
                            : " automatically:"));
        }
        lines.addAll(Repeats.byKind(
                IntStream.range(0, steps.size()).boxed().toList(),
                i -> Repeats.withoutName(topic(steps.get(i)), steps.get(i).describe()),
                i -> topic(steps.get(i)),
                i -> String.format("%4d. %s", i + 1, steps.get(i).describe())));
        if (!steps.isEmpty()) {
            lines.add("Total to copy between brokers: " + Text.bytes(bytesToCopy()) + ".");
            throttleAdvice.ifPresent(lines::add);
            throttleText.ifPresent(lines::add);
        }
        Repeats.same(notes).forEach(note -> lines.add("  * Note: " + note));
        lines.addAll(Repeats.same(
                advice.stream().map(item -> "  * Manual action: " + text(item)).toList()));
        return ReadableTimes.addTo(Lines.join(lines) + "\n");
    }

    private static String topic(DurabilityStep step) {
        return switch (step) {
            case ReplicaChange change -> change.topic();
            case RaiseMinIsr raise -> raise.topic();
            case LowerMinIsr lower -> lower.topic();
            case RaiseDefaultMinIsr _,
                    AwaitBrokers _,
                    AwaitFullIsr _,
                    AddVoter _,
                    ReplaceVoter _,
                    ForgetNode _,
                    SpreadLeaders _ -> "";
        };
    }

    /** The JSON has the advice only as text, so its list of topics is shortened here. */
    private static String text(DurabilityAdvice advice) {
        return advice instanceof DurabilityAdvice.DefaultMinIsrKept kept
                        && kept.topics().size() > Repeats.SHORT
                ? kept.describe().replace(kept.topics().toString(), Text.list(kept.topics()))
                : advice.describe();
    }

    @Override
    protected JsonObject addDetails(JsonObject json) {
        return StoredDurability.write(this, scope, json)
                .put("clusterId", clusterId())
                .put("steps", JsonParts.array(steps(), DurabilityStep::describe))
                .put("bytes", bytesToCopy())
                .put(
                        "problems",
                        JsonParts.array(
                                problems(),
                                problem -> JsonObject.of("text", problem.describe())
                                        .put("remedy", problem.remedy())))
                .put("advice", JsonParts.array(advice(), DurabilityAdvice::describe))
                .put("notes", Optional.of(notes).filter(all -> !all.isEmpty()));
    }

    @Override
    public boolean isExecutable() {
        return problems.isEmpty();
    }

    @Override
    public List<Finding> findings() {
        return Stream.of(problems, advice, Finding.of(List.of(), notes))
                .<Finding>flatMap(List::stream)
                .toList();
    }

    @Override
    protected Approval approval() {
        // The steps of a topic that was deleted since are no longer needed.
        return new Approval()
                .addTerms(policy.dataLossAllowedOn().stream()
                        .map(node -> "data loss on broker " + node)
                        .toList())
                .tolerating((subject, approved) -> isExecutable()
                        && PlanFacts.topicOf(subject).filter(isGone).isPresent())
                .tolerating((subject, approved) -> isExecutable()
                        && approved.filter(change -> joinsAsApproved(subject, change))
                                .isPresent());
    }

    /** With auto-join, a controller removes its old voter entry and adds the new one, so an approved step may be half or fully done. */
    private boolean joinsAsApproved(String subject, String change) {
        BiPredicate<Integer, Uuid> isApproved =
                (node, directory) -> subject.equals("voter " + node) && change.endsWith(" -> " + directory);
        boolean joined = voters.stream().anyMatch(voter -> isApproved.test(voter.nodeId(), voter.directoryId()));
        return (joined && !facts().containsKey(subject))
                || steps.stream()
                        .anyMatch(step ->
                                step instanceof AddVoter add && isApproved.test(add.nodeId(), add.directoryId()));
    }

    @Override
    public SortedMap<String, String> facts() {
        return StoredDurability.facts(this);
    }
}
