// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import static java.util.Objects.requireNonNull;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.group.GroupChanges;
import io.quorate.group.ResetPlan;
import io.quorate.group.ResetProblem;
import io.quorate.group.ResetTarget;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.OffsetQuery;
import io.quorate.internal.text.Repeats;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.result.ChangeResult;
import io.quorate.result.CombinedResult;
import io.quorate.result.OperationResult;
import io.quorate.result.OperationResult.Changed;
import io.quorate.topic.apply.DeletionMoves.Choice;
import io.quorate.topic.apply.DeletionMoves.Obstacle;
import io.quorate.topic.apply.RecordDeletionPlan.AffectedGroup;
import io.quorate.topic.apply.RecordDeletionPlan.Cut;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Moves the commits of the groups that a deletion leaves out of range, for {@link DeletionRun}: it checks the moves before the records are
 * deleted, and makes them afterwards. All groups are planned and reset as one batch.
 */
final class DeletionMoveRun {
    private final AdminCalls calls;
    private final GroupChanges groups;
    private final RecordDeletionPlan approved;
    private final RecordDeletionPlan plan;
    private final boolean mustMoveAll;
    private final List<AffectedGroup> moves = new ArrayList<>();
    /** The commits that stay out of range, and why. */
    private final Map<AffectedGroup, String> left = new LinkedHashMap<>();

    /** {@code plan} is the plan that was just made again for the offsets of the approved one. */
    DeletionMoveRun(AdminCalls calls, GroupChanges groups, RecordDeletionPlan approved, RecordDeletionPlan plan) {
        this.calls = calls;
        this.groups = groups;
        this.approved = approved;
        this.plan = plan;
        this.mustMoveAll = approved.movesGroups();
    }

    /** Chooses the commits to move, and returns why nothing may be deleted; empty if every move that the plan relies on is possible. */
    List<Reason> prepare() {
        if (!mustMoveAll && approved.moves().choice() != Choice.STOPPED) {
            return List.of();
        }
        List<Reason> refusals = new ArrayList<>();
        for (AffectedGroup move : movesOf(plan)) {
            Obstacle obstacle = plan.moves().obstacle(move).orElse(null);
            if (obstacle == null || (mustMoveAll && obstacle == Obstacle.MEMBERS)) {
                // The plan of the reset reports the members, with the group's state.
                moves.add(move);
            } else if (mustMoveAll) {
                refusals.add(obstacle.toProblem(move)
                        .withMessage("cannot move group " + move.groupId() + " to the new start: "
                                + obstacle.describe(move) + "; grant it, or plan without movingGroups()"));
            } else {
                // A missing ACL refuses nothing here, because a deletion needs none for the groups but DESCRIBE.
                left.put(move, obstacle.describe(move));
            }
        }
        moves.addAll(findOverlookedMoves());
        Set<String> promised = movesOf(approved).stream()
                .filter(approved.moves()::isMoved)
                .map(AffectedGroup::groupId)
                .collect(Collectors.toSet());
        Map<TopicPartition, Long> starts = plan.cuts().stream()
                .collect(Collectors.toMap(Cut::partition, cut -> Math.max(cut.before(), cut.logStart())));
        for (ResetPlan reset : planForwardResets(moves, starts)) {
            String groupId = reset.request().groupId();
            for (ResetProblem problem : reset.problems()) {
                // The start has passed the target only if retention has just advanced it; the move then follows it.
                if (problem.category() == ResetProblem.Category.OUT_OF_RANGE) {
                    continue;
                }
                if (mustMoveAll || promised.contains(groupId)) {
                    refusals.add(problem.withMessage("cannot move a group to the new start: " + problem.describe()
                            + (mustMoveAll ? "" : "; to delete without moving groups, use leavingGroups()")));
                } else {
                    moves.stream()
                            .filter(move -> move.groupId().equals(groupId))
                            .forEach(move -> left.putIfAbsent(move, problem.describe()));
                }
            }
        }
        moves.removeIf(left::containsKey);
        return refusals.stream().distinct().toList();
    }

    /** Moves the commits to the given log start offsets. Returns no result if there is nothing to say about any group. */
    List<OperationResult> moveTo(Map<TopicPartition, Long> starts) {
        List<OperationResult> results = new ArrayList<>();
        List<ResetPlan> resets = planForwardResets(moves, starts);
        if (!resets.isEmpty()) {
            OperationResult result = groups.applyAll(resets);
            // A commit that is at or past the start by now is not among the changes.
            boolean hasMovedAll = result.isSuccess()
                    && resets.stream()
                                    .mapToLong(reset -> reset.changes().size())
                                    .sum()
                            == moves.stream()
                                    .filter(move -> starts.containsKey(move.partition()))
                                    .count();
            results.addAll(hasMovedAll ? List.of(result) : settleMoves(result, starts));
        }
        Repeats.similar(
                        left.keySet().stream()
                                .filter(move -> starts.containsKey(move.partition()))
                                .toList(),
                        AffectedGroup::groupId,
                        move -> "Group " + move.groupId() + " was not moved in " + move.partition()
                                + ", and may skip the kept records: " + left.get(move))
                .forEach(line -> results.add(
                        new ChangeResult(new Subject.Cluster(), Changed.NOTHING, line, List.of(), List.of())));
        return results;
    }

    /**
     * Reads the starts and the commits again after an incomplete move. Retention may have advanced the start, in which case the groups are
     * moved there. A consumer may also have started since the check.
     */
    private List<OperationResult> settleMoves(OperationResult attempt, Map<TopicPartition, Long> starts) {
        Map<TopicPartition, Long> later = new HashMap<>(starts);
        later.putAll(calls.leaders(List.of())
                .listOffsets(OffsetQuery.START, starts.keySet())
                .observed(Subject.Partition::new)
                .orElse(Map.of()));
        var commits = readCommits(moves);
        List<AffectedGroup> behind = keepThoseBehind(moves, commits, later);
        List<OperationResult> results = new ArrayList<>(reportThosePastStart(commits.orElse(Map.of()), later));
        if (!behind.isEmpty()) {
            OperationResult last = later.equals(starts) ? attempt : groups.applyAll(planForwardResets(behind, later));
            results.add(
                    last.isSuccess()
                            ? last
                            : new CombinedResult(
                                    last.describe()
                                            + "\n  The records are deleted; plan the same offsets again to move the group.",
                                    List.of(last)));
        } else if (results.isEmpty()) {
            results.add(new ChangeResult(
                    new Subject.Cluster(),
                    attempt.changed() == Changed.NOTHING ? Changed.NOTHING : Changed.ALL,
                    "Every group that was to be moved is at the new start.",
                    List.of(),
                    List.of()));
        }
        return results;
    }

    /** A commit past the start does not tell whether the group has read the kept records, or was out of range and jumped to the end. */
    private List<OperationResult> reportThosePastStart(
            Map<String, Map<TopicPartition, OffsetAndMetadata>> commits, Map<TopicPartition, Long> starts) {
        Map<AffectedGroup, String> reasons = new LinkedHashMap<>();
        for (AffectedGroup move : moves) {
            OffsetAndMetadata commit =
                    commits.getOrDefault(move.groupId(), Map.of()).get(move.partition());
            Long start = starts.get(move.partition());
            if (commit != null && start != null && commit.offset() > start) {
                reasons.put(
                        move,
                        "Group " + move.groupId() + " committed offset " + commit.offset() + " in " + move.partition()
                                + " during the deletion, and may have skipped the kept records from offset " + start
                                + ". If its auto.offset.reset is latest, which is the default, stop the group and"
                                + " reset it to the earliest offset of that partition.");
            }
        }
        if (reasons.isEmpty()) {
            return List.of();
        }
        List<Problem> problems = new ArrayList<>();
        reasons.forEach((move, reason) -> problems.add(
                Reason.of(Problem.Kind.CONFLICT, new Subject.GroupOffset(move.groupId(), move.partition()), reason)));
        List<String> lines =
                Repeats.similar(reasons.keySet(), AffectedGroup::groupId, move -> requireNonNull(reasons.get(move)));
        return List.of(new ChangeResult(
                new Subject.Cluster(), Changed.NOTHING, String.join("\n", lines), problems, List.of()));
    }

    private static List<AffectedGroup> movesOf(RecordDeletionPlan plan) {
        return plan.groups().orElse(List.of()).stream()
                .filter(AffectedGroup::needsMove)
                .toList();
    }

    /**
     * Returns the approved moves that the new plan lacks, unless the group's commits show that they are no longer needed. The new plan
     * also lacks a group that could not be listed, for example because its coordinator is offline.
     */
    private List<AffectedGroup> findOverlookedMoves() {
        Set<List<Object>> known = movesOf(plan).stream().map(DeletionRules::key).collect(Collectors.toSet());
        List<AffectedGroup> overlooked = movesOf(approved).stream()
                .filter(approved.moves()::isMoved)
                .filter(move -> !known.contains(DeletionRules.key(move)))
                .toList();
        return overlooked.isEmpty() ? overlooked : keepThoseBehind(overlooked, readCommits(overlooked), plan.offsets());
    }

    private Observed<Map<String, Map<TopicPartition, OffsetAndMetadata>>> readCommits(List<AffectedGroup> candidates) {
        return calls.groups()
                .fetchOffsets(candidates.stream()
                        .map(AffectedGroup::groupId)
                        .distinct()
                        .toList())
                .observed(Subject.Group::new);
    }

    /** Returns the moves whose commit is still before the start, or cannot be read. By default, a hidden group is left as it is. */
    private List<AffectedGroup> keepThoseBehind(
            List<AffectedGroup> candidates,
            Observed<Map<String, Map<TopicPartition, OffsetAndMetadata>>> observed,
            Map<TopicPartition, Long> starts) {
        var commits = observed.orElse(Map.of());
        Set<Subject> hidden = observed.gaps().stream()
                .filter(gap -> gap.category() == Gap.Category.DENIED)
                .map(Gap::subject)
                .collect(Collectors.toSet());
        List<AffectedGroup> behind = new ArrayList<>();
        for (AffectedGroup move : candidates) {
            var ofGroup = commits.get(move.groupId());
            var commit = ofGroup == null ? null : ofGroup.get(move.partition());
            if (!mustMoveAll && hidden.contains(new Subject.Group(move.groupId()))) {
                left.put(move, Obstacle.NO_READ_ON_GROUP.describe(move));
            } else if (ofGroup == null
                    || (commit != null && commit.offset() < starts.getOrDefault(move.partition(), 0L))) {
                behind.add(move);
            }
        }
        return behind;
    }

    /** Plans to move the commits, but only forwards, because a group may have consumed further in the meantime. */
    private List<ResetPlan> planForwardResets(List<AffectedGroup> commits, Map<TopicPartition, Long> starts) {
        Map<String, Map<TopicPartition, Long>> offsets = new HashMap<>();
        for (AffectedGroup group : commits) {
            Long start = starts.get(group.partition());
            if (start != null) {
                offsets.computeIfAbsent(group.groupId(), _ -> new HashMap<>()).put(group.partition(), start);
            }
        }
        Map<String, ResetTarget> targets = new HashMap<>();
        offsets.forEach((groupId, ofGroup) -> targets.put(groupId, new ResetTarget.Offsets(ofGroup)));
        return groups.planAll(targets).stream()
                .map(reset -> reset.only(change -> change.from().orElse(change.to()) < change.to()))
                .toList();
    }
}
