// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import static java.util.Objects.requireNonNull;

import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.Reply;
import io.quorate.internal.position.LogStartCommit;
import io.quorate.internal.position.LogStartCommits;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Repeats;
import io.quorate.internal.text.Text;
import io.quorate.internal.topic.GroupStanding;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.result.ChangeResult;
import io.quorate.result.Consent;
import io.quorate.result.OperationResult;
import io.quorate.result.OperationResult.Changed;
import io.quorate.time.Time;
import io.quorate.topic.apply.DeletionMoves.Choice;
import io.quorate.topic.apply.RecordDeletionPlan.AffectedGroup;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Moves the commits of the groups that a deletion leaves out of range, for {@link DeletionRun}: it checks the moves before the records are
 * deleted, and has {@link LogStartCommits} make them afterwards.
 */
final class DeletionMoveRun {
    private final AdminCalls calls;
    private final Time time;
    private final RecordDeletionPlan approved;
    private final RecordDeletionPlan plan;
    private final List<AffectedGroup> moves = new ArrayList<>();
    /** The commits that stay out of range, and why. */
    private final Map<AffectedGroup, String> left = new LinkedHashMap<>();

    /** {@code plan} is the plan that was just made again for the offsets of the approved one. */
    DeletionMoveRun(AdminCalls calls, Time time, RecordDeletionPlan approved, RecordDeletionPlan plan) {
        this.calls = calls;
        this.time = time;
        this.approved = approved;
        this.plan = plan;
    }

    /** Chooses the commits to move, and returns why nothing may be deleted; empty if no group can skip records without consent. */
    List<Reason> prepare(Collection<? extends Consent> consents) {
        List<Reason> refusals = new ArrayList<>();
        List<AffectedGroup> atRisk = new ArrayList<>(plan.groupsThatMaySkip());
        if (plan.movesGroups() || plan.moves().choice() == Choice.STOPPED) {
            for (AffectedGroup move : movesOf(plan)) {
                plan.moves()
                        .obstacle(move)
                        .ifPresentOrElse(obstacle -> leaveOrRefuse(move, obstacle, refusals), () -> moves.add(move));
            }
        }
        if (plan.moves().choice() != Choice.NONE) {
            findOverlookedMoves().forEach((move, reason) -> {
                leaveOrRefuse(move, reason, refusals);
                if (plan.skips().canSkipIn(move.partition())) {
                    atRisk.add(move);
                }
            });
        }
        if (refusals.isEmpty()) {
            refusals.addAll(DeletionSkips.findRefusals(atRisk, consents));
        }
        return refusals.stream().distinct().toList();
    }

    private void leaveOrRefuse(AffectedGroup move, Reason obstacle, List<Reason> refusals) {
        if (plan.movesGroups()) {
            refusals.add(obstacle.withMessage(
                    Text.printable("cannot move group " + move.groupId() + " to the new start: " + obstacle.message()
                            + (obstacle.kind() == Problem.Kind.DENIED
                                    ? "; grant it"
                                    : "; apply the plan again once that has changed")
                            + ", or plan without movingGroups()")));
        } else {
            left.put(move, obstacle.message());
        }
    }

    /** Moves the commits in the partitions of the given log start offsets. Returns no result if there is nothing to say about any group. */
    List<OperationResult> moveTo(Map<TopicPartition, Long> starts, LeaderCalls leaders) {
        Map<String, List<AffectedGroup>> byGroup = moves.stream()
                .filter(move -> starts.containsKey(move.partition()))
                .collect(Collectors.groupingBy(AffectedGroup::groupId));
        Map<String, List<TopicPartition>> partitions = new HashMap<>();
        byGroup.forEach((id, ofGroup) -> partitions.put(
                id, ofGroup.stream().map(AffectedGroup::partition).toList()));
        List<OperationResult> results = new ArrayList<>();
        Map<AffectedGroup, Long> pastStart = new LinkedHashMap<>();
        for (LogStartCommit commit : new LogStartCommits(calls, time).commit(partitions, leaders)) {
            List<AffectedGroup> ofGroup = requireNonNull(byGroup.get(commit.groupId()));
            if (hasStartedHarmlessly(commit, ofGroup)) {
                ofGroup.forEach(move -> left.put(move, "it has members"));
            } else if (commit.problem().isPresent() || !commit.committed().isEmpty()) {
                results.add(withRemedy(commit.toResult()));
            }
            for (AffectedGroup move : ofGroup) {
                long kept = commit.kept().getOrDefault(move.partition(), -1L);
                if (kept > requireNonNull(starts.get(move.partition())) && wasPromisedNotToSkip(move)) {
                    pastStart.put(move, kept);
                }
            }
        }
        reportThosePastStart(pastStart, starts).ifPresent(results::add);
        Repeats.similar(
                        left.keySet().stream()
                                .filter(move -> starts.containsKey(move.partition()))
                                .toList(),
                        AffectedGroup::groupId,
                        move -> Text.printable("Group " + move.groupId() + " was not moved in " + move.partition()
                                + (plan.skips().keepsRecordsIn(move.partition())
                                        ? ", and may skip the kept records: "
                                        : ": ")
                                + left.get(move)))
                .forEach(line -> results.add(
                        new ChangeResult(new Subject.Cluster(), Changed.NOTHING, line, List.of(), List.of())));
        return results;
    }

    /** A group that gets members during a purge cannot be moved, but finds no record to skip. */
    private boolean hasStartedHarmlessly(LogStartCommit commit, List<AffectedGroup> ofGroup) {
        return !plan.movesGroups()
                && commit.problem()
                        .filter(problem -> problem.kind() == Problem.Kind.CONFLICT)
                        .isPresent()
                && ofGroup.stream().noneMatch(move -> plan.skips().keepsRecordsIn(move.partition()));
    }

    /** A consumer that uses {@code assign()} goes on committing during the deletion, and the caller has consented to its risk. */
    private boolean wasPromisedNotToSkip(AffectedGroup move) {
        return plan.skips().canSkipIn(move.partition()) && plan.moves().standing(move) == GroupStanding.STOPPED;
    }

    private static ChangeResult withRemedy(ChangeResult move) {
        return move.isSuccess()
                ? move
                : new ChangeResult(
                        move.subject(),
                        move.changed(),
                        move.describe() + "\n  The records are deleted; plan the same offsets again to move the group.",
                        move.problems(),
                        move.unverified());
    }

    /** A commit past the start does not tell whether the group has read the kept records, or was out of range and jumped to the end. */
    private static Optional<OperationResult> reportThosePastStart(
            Map<AffectedGroup, Long> commits, Map<TopicPartition, Long> starts) {
        if (commits.isEmpty()) {
            return Optional.empty();
        }
        Map<AffectedGroup, String> reasons = new LinkedHashMap<>();
        commits.forEach((move, commit) -> reasons.put(
                move,
                "Group " + move.groupId() + " committed offset " + commit + " in " + move.partition()
                        + " during the deletion, and may have skipped the kept records from offset "
                        + starts.get(move.partition())
                        + ". If its auto.offset.reset is latest, which is the default, stop the group and"
                        + " reset it to the earliest offset of that partition."));
        List<Problem> problems = new ArrayList<>();
        reasons.forEach((move, reason) -> problems.add(
                Reason.of(Problem.Kind.CONFLICT, new Subject.GroupOffset(move.groupId(), move.partition()), reason)));
        List<String> lines =
                Repeats.similar(reasons.keySet(), AffectedGroup::groupId, move -> requireNonNull(reasons.get(move)));
        return Optional.of(
                new ChangeResult(new Subject.Cluster(), Changed.NOTHING, Lines.join(lines), problems, List.of()));
    }

    private static List<AffectedGroup> movesOf(RecordDeletionPlan plan) {
        return plan.groups().orElse(List.of()).stream()
                .filter(AffectedGroup::needsMove)
                .toList();
    }

    /**
     * Returns the commits of the approved plan that the new plan lacks, with the reason, unless they turn out to be in range by now. The new
     * plan also lacks a group that could not be listed, for example because its coordinator is offline or ACLs hide it.
     */
    private Map<AffectedGroup, Reason> findOverlookedMoves() {
        Set<List<Object>> known = movesOf(plan).stream().map(DeletionRules::key).collect(Collectors.toSet());
        List<AffectedGroup> candidates = movesOf(approved).stream()
                .filter(move -> !known.contains(DeletionRules.key(move)))
                .toList();
        Map<AffectedGroup, Reason> overlooked = new LinkedHashMap<>();
        if (candidates.isEmpty()) {
            return overlooked;
        }
        Map<String, Reply<Map<TopicPartition, OffsetAndMetadata>>> commits = new HashMap<>();
        calls.groups()
                .fetchOffsets(candidates.stream()
                        .map(AffectedGroup::groupId)
                        .distinct()
                        .toList())
                .forEach(commits::put);
        Map<TopicPartition, Long> cuts = plan.offsets();
        for (AffectedGroup move : candidates) {
            Subject group = new Subject.Group(move.groupId());
            try {
                OffsetAndMetadata commit =
                        requireNonNull(commits.get(move.groupId())).get().get(move.partition());
                if (commit != null && commit.offset() < cuts.getOrDefault(move.partition(), 0L)) {
                    overlooked.put(move, Reason.outdated(group, "it could not be listed"));
                }
            } catch (KafkaException e) {
                overlooked.put(move, AdminErrors.problem(group, e));
            }
        }
        return overlooked;
    }
}
