// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.text.Text;
import io.quorate.internal.topic.ByPartition;
import io.quorate.problem.Subject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Computes the plan of an offset reset from what {@link ResetReader} has read: the new offset of each partition, or the problems that
 * refuse the reset. {@link ResetRun} also uses it to check a plan again right before the write. It sends no requests.
 */
final class ResetDecision {
    private final ResetRequest request;
    private final ResetObservation observed;
    private final boolean inFuture;
    private final boolean anyPartitionHasRecordSinceTime;
    /** For a share group, how many offsets after its start offset it has acknowledged in each partition. */
    private final Map<TopicPartition, Long> acknowledged = new HashMap<>();

    private final List<OffsetChange> changes = new ArrayList<>();
    private final List<ResetProblem> problems = new ArrayList<>();

    private ResetDecision(ResetRequest request, ResetObservation observed, boolean inFuture) {
        this.inFuture = inFuture;
        // An offset of -1 means that all records are older. A lookup with a gap does not count, unless the gap is
        // NOT_ASKED, which only says that the record before the offset could not be checked.
        this.anyPartitionHasRecordSinceTime = observed.atTime().values().stream()
                .filter(found -> found.gaps().stream().allMatch(gap -> gap.category() == Gap.Category.NOT_ASKED))
                .anyMatch(found -> found.orElse(-1L) >= 0);
        this.request = request;
        this.observed = observed;
    }

    static ResetPlan plan(ResetRequest request, ResetObservation observed, Instant now) {
        boolean inFuture = switch (request.target()) {
            case ResetTarget.Timestamp at -> at.time().isAfter(now);
            case ResetTarget.Ago ago -> ago.ago().isNegative();
            case ResetTarget.Earliest _,
                    ResetTarget.Latest _,
                    ResetTarget.Current _,
                    ResetTarget.Offset _,
                    ResetTarget.Offsets _,
                    ResetTarget.Shift _ -> false;
        };
        ResetDecision decision = new ResetDecision(request, observed, inFuture);
        decision.addGroupProblems();
        if (observed.commits().value().isEmpty()) {
            decision.addUnreadableCommits();
        } else if (observed.logs().isEmpty()) {
            decision.addProblem(
                    ResetProblem.Category.NOTHING_MEANT,
                    new Subject.Group(request.groupId()),
                    decision.whyNothingIsSelected() + "; name the topics or partitions in the request");
        } else {
            observed.logs().keySet().stream().sorted(ByPartition.ORDER).forEach(decision::planPartition);
        }
        return new ResetPlan(
                request,
                ResetBasis.of(decision.acknowledged, decision.countPartitionsOfWholeTopics()),
                decision.changes,
                decision.problems,
                ResetNotes.of(request, observed, decision.acknowledged, decision.changes));
    }

    /** Empty for {@link ResetTarget.Current}, which moves no offset and so has nothing to do in a partition that is added later. */
    private Map<String, Integer> countPartitionsOfWholeTopics() {
        Map<String, Integer> counts = new HashMap<>();
        if (!(request.target() instanceof ResetTarget.Current)) {
            observed.logs().keySet().stream()
                    .filter(partition -> request.topics().contains(partition.topic()))
                    .forEach(partition -> counts.merge(partition.topic(), partition.partition() + 1, Math::max));
        }
        return counts;
    }

    private String whyNothingIsSelected() {
        if (request.hasExplicitSelection()) {
            return "the request selects no topic and no partition";
        }
        return request.target() instanceof ResetTarget.Offsets
                ? "the target has no offsets"
                : "it has no committed offsets"
                        + (observed.commits().isComplete() ? "" : " in topics that this principal may describe");
    }

    /**
     * Returns why a plan may no longer be applied: the group is missing or has members, its position has changed, a target is outside its
     * log, the reset would miss records in a new partition, or one of these facts cannot be read.
     */
    static List<ResetProblem> problemsSincePlanning(ResetPlan plan, ResetObservation observed) {
        ResetDecision decision = new ResetDecision(plan.request(), observed, false);
        decision.addGroupProblems();
        Map<TopicPartition, Long> commits = observed.commits().orElse(Map.of());
        if (observed.commits().value().isEmpty()) {
            decision.addUnreadableCommits();
            return decision.problems;
        }
        for (OffsetChange change : plan.changes()) {
            OptionalLong now = optionalOffset(commits.get(change.partition()));
            OptionalLong planned = plan.basis().commitAtPlanning(change);
            if (!now.equals(planned)) {
                decision.addProblem(
                        ResetProblem.Category.MOVED_SINCE,
                        new Subject.Partition(change.partition()),
                        "its committed offset has changed from " + describeOffset(planned) + " to "
                                + describeOffset(now) + "; plan again");
            }
            if (decision.skipsRangeCheck(change.partition(), planned, change.to())) {
                continue;
            }
            Optional<ResetObservation.Range> log = decision.rangeOrAddProblem(change.partition());
            if (now.equals(planned)
                    && log.filter(range -> range.acknowledged() > plan.basis().acknowledged(change.partition()))
                            .isPresent()) {
                decision.addProblem(
                        ResetProblem.Category.MOVED_SINCE,
                        new Subject.Partition(change.partition()),
                        "the group has acknowledged more records since the plan was made; plan again");
            }
            log.filter(range -> change.to() < range.start() || change.to() > range.end())
                    .filter(range -> !decision.keepsCurrentCommit(planned, change.to()))
                    .ifPresent(range -> decision.addOutOfRangeProblem(change.partition(), change.to(), range));
        }
        boolean rewinds = plan.changes().stream().anyMatch(change -> change.readAgain() > 0);
        observed.leftOut().stream()
                .filter(plan.basis()::isAddedSincePlanning)
                .sorted(ByPartition.ORDER)
                .forEach(partition -> decision.addProblemIfRecordsAreMissed(
                        partition, optionalOffset(commits.get(partition)), rewinds));
        return decision.problems;
    }

    /**
     * Checks a partition that was added after the plan was made. Without a commit there, the group may skip all of its records. With one,
     * only a rewind misses records: those before the commit.
     */
    private void addProblemIfRecordsAreMissed(TopicPartition partition, OptionalLong commit, boolean rewinds) {
        if (commit.isPresent() && !rewinds) {
            return;
        }
        rangeOrAddProblem(partition)
                .filter(range -> commit.orElse(range.end()) + range.acknowledged() > range.start())
                .ifPresent(range -> addProblem(
                        ResetProblem.Category.MOVED_SINCE,
                        new Subject.Partition(partition),
                        "it was added after the plan was made, so the reset of the whole topic would miss its records;"
                                + " plan again"));
    }

    private static OptionalLong optionalOffset(@Nullable Long value) {
        return value == null ? OptionalLong.empty() : OptionalLong.of(value);
    }

    private static String describeOffset(OptionalLong offset) {
        return offset.isPresent() ? String.valueOf(offset.getAsLong()) : "none";
    }

    private void addProblem(ResetProblem.Category category, Subject subject, String detail) {
        problems.add(ResetProblem.of(category, subject, detail));
    }

    private void addUnreadable(Subject subject, Gap gap) {
        problems.add(ResetProblem.unreadable(gap, subject, gap.describe()));
    }

    private void addUnreadableCommits() {
        addUnreadable(
                new Subject.Part("committed offsets", new Subject.Group(request.groupId())),
                observed.commits().gaps().getFirst());
    }

    private void addGroupProblems() {
        Subject subject = new Subject.Group(request.groupId());
        Observed<Optional<ResetObservation.Standing>> group = observed.group();
        if (group.value().isEmpty()) {
            addUnreadable(subject, group.gaps().getFirst());
            return;
        }
        Optional<ResetObservation.Standing> standing = group.value().get();
        if (standing.isEmpty()) {
            if (!request.mayCreate()) {
                addProblem(
                        ResetProblem.Category.GROUP_MISSING,
                        subject,
                        "the group does not exist; correct the name, or use createGroup() in the request. That creates a"
                                + " classic group, which share consumers cannot join: create a share group with Admin.alterShareGroupOffsets");
            }
            return;
        }
        GroupPhase phase = standing.get().phase();
        int members = standing.get().members();
        if (phase != GroupPhase.EMPTY && phase != GroupPhase.DEAD) {
            addProblem(
                    ResetProblem.Category.GROUP_NOT_EMPTY,
                    subject,
                    "it is " + phase + " with " + (members < 0 ? "unknown members" : Text.count(members, "member"))
                            + "; stop its consumers first");
        }
    }

    private Optional<ResetObservation.Range> rangeOrAddProblem(TopicPartition partition) {
        Observed<ResetObservation.Range> log = observed.logs().get(partition);
        Subject subject = new Subject.Partition(partition);
        if (log == null) {
            addProblem(ResetProblem.Category.UNREADABLE, subject, "its log offsets were not requested");
            return Optional.empty();
        }
        if (log.value().isEmpty()) {
            Gap gap = log.gaps().getFirst();
            problems.add(ResetProblem.unreadable(gap, subject, describeUnreadableLog(gap)));
        }
        return log.value();
    }

    /** Kafka says "This server does not host this topic-partition" for a misspelt topic. */
    private static String describeUnreadableLog(Gap gap) {
        return gap.describe()
                + switch (gap.category()) {
                    case VANISHED -> "; check that the topic and the partition exist";
                    case UNREACHABLE ->
                        " To reset without it, select the other partitions, or give an offset and use"
                                + " allowUncheckedOffsets()";
                    default -> "";
                };
    }

    /**
     * Whether the offset is committed without a check against the log. The log must be unreachable and the target known (not negative).
     * Also, the request must allow unchecked offsets, or the commit must stay as it is.
     */
    private boolean skipsRangeCheck(TopicPartition partition, OptionalLong from, long to) {
        Observed<ResetObservation.Range> log = observed.logs().get(partition);
        return log != null
                && log.gaps().stream().anyMatch(gap -> gap.category() == Gap.Category.UNREACHABLE)
                && to >= 0
                && (request.allowsUnchecked() || keepsCurrentCommit(from, to));
    }

    private void planPartition(TopicPartition partition) {
        OptionalLong from = optionalOffset(observed.commits().orElse(Map.of()).get(partition));
        // The target offset if it is known without the log, and otherwise -1.
        long given = switch (request.target()) {
            case ResetTarget.Offset one -> one.offset();
            case ResetTarget.Offsets each -> each.offsets().getOrDefault(partition, -1L);
            case ResetTarget.Shift shift -> from.isPresent() ? from.getAsLong() + shift.by() : -1;
            case ResetTarget.Current _ -> from.orElse(-1);
            case ResetTarget.Earliest _, ResetTarget.Latest _, ResetTarget.Timestamp _, ResetTarget.Ago _ -> -1;
        };
        if (skipsRangeCheck(partition, from, given)) {
            // The log's start and end are unknown, which a change states as -1.
            changes.add(new OffsetChange(partition, from, given, -1, -1));
            return;
        }
        rangeOrAddProblem(partition)
                .ifPresent(range -> resolveTarget(partition, from, range)
                        .ifPresent(wanted -> addChangeOrRangeProblem(partition, from, wanted, range)));
    }

    private void addChangeOrRangeProblem(
            TopicPartition partition, OptionalLong from, long wanted, ResetObservation.Range range) {
        boolean refuses = request.outOfRange() == ResetRequest.OutOfRange.REFUSE;
        long to = refuses && keepsCurrentCommit(from, wanted)
                ? wanted
                : Math.max(range.start(), Math.min(wanted, range.end()));
        if (to != wanted && refuses) {
            addOutOfRangeProblem(partition, wanted, range);
        } else {
            if (range.acknowledged() > 0) {
                acknowledged.put(partition, range.acknowledged());
            }
            // A share group has come further than its stored start offset, by the offsets that it has acknowledged.
            OptionalLong reached = from.isPresent() ? OptionalLong.of(from.getAsLong() + range.acknowledged()) : from;
            changes.add(new OffsetChange(partition, reached, to, range.start(), range.end()));
        }
    }

    /**
     * Whether the reset only writes the current commit again, as an export or the import of that file does. Such an offset may be outside
     * the log: a commit that retention has overtaken must not stop either of them.
     */
    private boolean keepsCurrentCommit(OptionalLong commit, long to) {
        return commit.equals(OptionalLong.of(to))
                && (request.target() instanceof ResetTarget.Current || request.target() instanceof ResetTarget.Offsets);
    }

    private void addOutOfRangeProblem(TopicPartition partition, long wanted, ResetObservation.Range range) {
        addProblem(
                ResetProblem.Category.OUT_OF_RANGE,
                new Subject.Partition(partition),
                "offset " + wanted + " is outside the log (" + range.start() + " to " + range.end()
                        + "); choose another offset, or use OutOfRange.CLAMP");
    }

    /** Returns the offset that the target asks for, which may be outside the log. If there is none, adds a problem and returns empty. */
    private Optional<Long> resolveTarget(TopicPartition partition, OptionalLong from, ResetObservation.Range range) {
        return switch (request.target()) {
            case ResetTarget.Earliest _ -> Optional.of(range.start());
            case ResetTarget.Latest _ -> Optional.of(range.end());
            case ResetTarget.Offset one -> Optional.of(one.offset());
            case ResetTarget.Offsets each -> resolveListedOffset(partition, each);
            case ResetTarget.Shift shift -> resolveShift(partition, from, shift.by());
            case ResetTarget.Current _ -> resolveShift(partition, from, 0);
            case ResetTarget.Timestamp _, ResetTarget.Ago _ -> resolveTime(partition, from, range);
        };
    }

    private Optional<Long> resolveListedOffset(TopicPartition partition, ResetTarget.Offsets each) {
        Long offset = each.offsets().get(partition);
        if (offset == null) {
            addProblem(
                    ResetProblem.Category.NO_COMMIT,
                    new Subject.Partition(partition),
                    "the target has no offset for this partition; remove it from the request");
        }
        return Optional.ofNullable(offset);
    }

    private Optional<Long> resolveShift(TopicPartition partition, OptionalLong from, long by) {
        if (from.isEmpty()) {
            addProblem(
                    ResetProblem.Category.NO_COMMIT,
                    new Subject.Partition(partition),
                    "there is no committed offset to start from; remove the partition from the request, or reset it"
                            + " to earliest or latest");
            return Optional.empty();
        }
        long start = from.getAsLong();
        // An offset beyond what a long can hold is out of range in every log.
        long wanted = by > 0 && start > Long.MAX_VALUE - by ? Long.MAX_VALUE : start + by;
        return Optional.of(wanted);
    }

    private Optional<Long> resolveTime(TopicPartition partition, OptionalLong from, ResetObservation.Range range) {
        Observed<Long> found = observed.atTime().get(partition);
        Subject subject = new Subject.Partition(partition);
        if (found == null) {
            addProblem(ResetProblem.Category.UNREADABLE, subject, "the offset for the timestamp was not requested");
            return Optional.empty();
        }
        if (found.value().isEmpty()) {
            addUnreadable(subject, found.gaps().getFirst());
            return Optional.empty();
        }
        // UNSUPPORTED means that the lookup found no record with a timestamp.
        if (found.gaps().stream().anyMatch(gap -> gap.category() == Gap.Category.UNSUPPORTED)
                && request.outOfRange() == ResetRequest.OutOfRange.REFUSE) {
            Gap gap = found.gaps().getFirst();
            problems.add(ResetProblem.unreadable(
                    gap,
                    subject,
                    gap.cause() + ", so the age of its records is unknown; reset it to an offset,"
                            + " earliest or latest, or use OutOfRange.CLAMP to reread its whole log"));
            return Optional.empty();
        }
        long offset = found.value().get();
        // NOT_ASKED means that the records just before the offset could not be read, and may be recent ones without a
        // timestamp. That loses nothing if the group has already read them, or if the time is in the future.
        Optional<Gap> unchecked = found.gaps().stream()
                .filter(gap -> gap.category() == Gap.Category.NOT_ASKED)
                .findFirst();
        long position = Math.max(from.orElse(0) + range.acknowledged(), range.start());
        boolean movesForward = position < (offset >= 0 ? offset : range.end());
        if (unchecked.isPresent() && movesForward && !inFuture && !request.allowsUnchecked()) {
            problems.add(ResetProblem.unreadable(
                    unchecked.get(),
                    subject,
                    "could not check whether the reset skips unread records without a timestamp ("
                            + unchecked.get().cause()
                            + "); if every producer sets timestamps, as Kafka's Java producer does,"
                            + " use allowUncheckedOffsets()"));
            return Optional.empty();
        }
        return offset >= 0 ? Optional.of(offset) : resolveTimeAfterLastRecord(partition, from, range);
    }

    /** Every record is older than the time, so the only possible target is the log end. */
    private Optional<Long> resolveTimeAfterLastRecord(
            TopicPartition partition, OptionalLong from, ResetObservation.Range range) {
        boolean logIsEmpty = range.start() == range.end();
        if (logIsEmpty || request.outOfRange() == ResetRequest.OutOfRange.CLAMP) {
            return Optional.of(range.end());
        }
        // A quiet partition is normal, so a past time is accepted if another partition has a record that new, or if no
        // unread record is skipped. Otherwise the time is more likely a mistake.
        boolean skips = from.orElse(range.start()) + range.acknowledged() < range.end();
        if (!inFuture && (!skips || anyPartitionHasRecordSinceTime)) {
            return Optional.of(range.end());
        }
        addProblem(
                ResetProblem.Category.AFTER_LAST_RECORD,
                new Subject.Partition(partition),
                inFuture
                        ? "the timestamp is in the future; correct it, reset to latest, or use OutOfRange.CLAMP"
                        : "every record is older than the timestamp, so unread records would be skipped; reset to latest,"
                                + " or use OutOfRange.CLAMP");
        return Optional.empty();
    }
}
