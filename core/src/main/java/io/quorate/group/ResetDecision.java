// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.ByPartition;
import io.quorate.internal.text.Reasons;
import io.quorate.internal.text.Text;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Decides what a reset does, or why it must not be done. Pure. */
final class ResetDecision {
    private final ResetRequest request;
    private final SeenForReset seen;
    private final boolean inFuture;
    private final boolean findsARecord;
    private final Map<TopicPartition, Long> done = new HashMap<>();
    private final List<OffsetChange> changes = new ArrayList<>();
    private final List<ResetProblem> problems = new ArrayList<>();

    private ResetDecision(ResetRequest request, SeenForReset seen, boolean inFuture) {
        this.inFuture = inFuture;
        this.findsARecord = seen.atTime().values().stream()
                .filter(found -> found.gaps().stream().allMatch(gap -> gap.kind() == Gap.Kind.NOT_ASKED))
                .anyMatch(found -> found.orElse(-1L) >= 0);
        this.request = request;
        this.seen = seen;
    }

    static ResetPlan of(ResetRequest request, SeenForReset seen, Instant now) {
        boolean inFuture = (request.target() instanceof ResetTarget.Timestamp at
                        && at.time().isAfter(now))
                || (request.target() instanceof ResetTarget.Ago ago && ago.ago().isNegative());
        ResetDecision decision = new ResetDecision(request, seen, inFuture);
        decision.group();
        if (seen.commits().value().isEmpty()) {
            decision.problem(
                    ResetProblem.Kind.UNREADABLE,
                    "committed offsets of group " + request.groupId(),
                    seen.commits().gaps().get(0).describe());
        } else if (seen.logs().isEmpty()) {
            decision.problem(
                    ResetProblem.Kind.NOTHING_MEANT,
                    "group " + request.groupId(),
                    decision.whyNothing() + "; name the topics or partitions in the request");
        } else {
            seen.logs().keySet().stream().sorted(ByPartition.ORDER).forEach(decision::partition);
        }
        return new ResetPlan(
                request.withDone(decision.done),
                decision.changes,
                decision.problems,
                ResetNotes.of(request, seen, decision.done, decision.changes));
    }

    private String whyNothing() {
        if (request.selects()) {
            return "the request selects no topic and no partition";
        }
        return request.target() instanceof ResetTarget.Offsets
                ? "the target has no offsets"
                : "it has no committed offsets"
                        + (seen.commits().isComplete() ? "" : " in topics that this principal may describe");
    }

    /** What has changed since a plan was made: the group, a commit, or a log that is shorter now. */
    static List<ResetProblem> since(ResetPlan plan, SeenForReset seen) {
        ResetDecision decision = new ResetDecision(plan.request(), seen, false);
        decision.group();
        Map<TopicPartition, Long> commits = seen.commits().orElse(Map.of());
        if (seen.commits().value().isEmpty()) {
            decision.problem(
                    ResetProblem.Kind.UNREADABLE,
                    "committed offsets of group " + plan.request().groupId(),
                    seen.commits().gaps().get(0).describe());
            return decision.problems;
        }
        for (OffsetChange change : plan.changes()) {
            OptionalLong now = number(commits.get(change.partition()));
            OptionalLong planned = plan.request().stored(change);
            if (!now.equals(planned)) {
                decision.problem(
                        ResetProblem.Kind.MOVED_SINCE,
                        change.partition().toString(),
                        "its committed offset has changed from " + shown(planned) + " to " + shown(now)
                                + "; plan again");
            }
            if (decision.goesUnchecked(change.partition(), planned, change.to())) {
                continue;
            }
            Optional<SeenForReset.Range> log = decision.range(change.partition());
            if (now.equals(planned)
                    && log.filter(range -> range.done() > plan.request().done(change.partition()))
                            .isPresent()) {
                decision.problem(
                        ResetProblem.Kind.MOVED_SINCE,
                        change.partition().toString(),
                        "the group has acknowledged more records since the plan was made; plan again");
            }
            log.filter(range -> change.to() < range.start() || change.to() > range.end())
                    .filter(range -> !decision.keeps(planned, change.to()))
                    .ifPresent(range -> decision.outOfRange(change.partition(), change.to(), range));
        }
        return decision.problems;
    }

    private static OptionalLong number(@Nullable Long value) {
        return value == null ? OptionalLong.empty() : OptionalLong.of(value);
    }

    private static String shown(OptionalLong offset) {
        return offset.isPresent() ? String.valueOf(offset.getAsLong()) : "none";
    }

    private void problem(ResetProblem.Kind kind, String subject, String detail) {
        problems.add(new ResetProblem(kind, subject, detail));
    }

    private void group() {
        String subject = "group " + request.groupId();
        Observed<Optional<SeenForReset.Standing>> group = seen.group();
        if (group.value().isEmpty()) {
            problem(ResetProblem.Kind.UNREADABLE, subject, group.gaps().get(0).describe());
            return;
        }
        Optional<SeenForReset.Standing> standing = group.value().get();
        if (standing.isEmpty()) {
            if (!request.mayCreate()) {
                problem(
                        ResetProblem.Kind.GROUP_MISSING,
                        subject,
                        "the group does not exist; correct the name, or use createGroup() in the request. That creates a"
                                + " classic group, which share consumers cannot join: create a share group with Admin.alterShareGroupOffsets");
            }
            return;
        }
        GroupPhase phase = standing.get().phase();
        int members = standing.get().members();
        if (phase != GroupPhase.EMPTY && phase != GroupPhase.DEAD) {
            problem(
                    ResetProblem.Kind.GROUP_NOT_EMPTY,
                    subject,
                    "it is " + phase + " with " + (members < 0 ? "unknown members" : Text.count(members, "member"))
                            + "; stop its consumers first");
        }
    }

    private Optional<SeenForReset.Range> range(TopicPartition partition) {
        Observed<SeenForReset.Range> log = seen.logs().get(partition);
        if (log == null || log.value().isEmpty()) {
            problem(
                    ResetProblem.Kind.UNREADABLE,
                    partition.toString(),
                    log == null
                            ? "its log offsets were not requested"
                            : why(log.gaps().get(0)));
            return Optional.empty();
        }
        return log.value();
    }

    /** Kafka says "This server does not host this topic-partition" for a misspelt topic. */
    private static String why(Gap gap) {
        String text = gap.describe()
                + switch (gap.kind()) {
                    case VANISHED -> "; check that the topic and the partition exist";
                    case UNREACHABLE ->
                        " To reset without it, select the other partitions, or give an offset and use"
                                + " allowUncheckedOffsets()";
                    default -> "";
                };
        return Reasons.from(text, gap.cause());
    }

    /** Whether the log is out of reach, and the change needs no check against it or the request waives that. */
    private boolean goesUnchecked(TopicPartition partition, OptionalLong from, long to) {
        Observed<SeenForReset.Range> log = seen.logs().get(partition);
        return log != null
                && log.gaps().stream().anyMatch(gap -> gap.kind() == Gap.Kind.UNREACHABLE)
                && to >= 0
                && (request.allowsUnchecked() || keeps(from, to));
    }

    private void partition(TopicPartition partition) {
        OptionalLong from = number(seen.commits().orElse(Map.of()).get(partition));
        ResetTarget target = request.target();
        // The other targets need the log.
        long given = target instanceof ResetTarget.Offset one
                ? one.offset()
                : target instanceof ResetTarget.Offsets each
                        ? each.offsets().getOrDefault(partition, -1L)
                        : target instanceof ResetTarget.Shift shift && from.isPresent()
                                ? from.getAsLong() + shift.by()
                                : target instanceof ResetTarget.Current ? from.orElse(-1) : -1;
        if (goesUnchecked(partition, from, given)) {
            changes.add(new OffsetChange(partition, from, given, -1, -1));
            return;
        }
        range(partition).ifPresent(range -> wanted(partition, from, range)
                .ifPresent(wanted -> change(partition, from, wanted, range)));
    }

    private void change(TopicPartition partition, OptionalLong from, long wanted, SeenForReset.Range range) {
        boolean refuses = request.outOfRange() == ResetRequest.OutOfRange.REFUSE;
        long to = refuses && keeps(from, wanted) ? wanted : Math.max(range.start(), Math.min(wanted, range.end()));
        if (to != wanted && refuses) {
            outOfRange(partition, wanted, range);
        } else {
            if (range.done() > 0) {
                done.put(partition, range.done());
            }
            OptionalLong reached = from.isPresent() ? OptionalLong.of(from.getAsLong() + range.done()) : from;
            changes.add(new OffsetChange(partition, reached, to, range.start(), range.end()));
        }
    }

    /** A commit that retention has overtaken must not stop an export, or the import of that file. */
    private boolean keeps(OptionalLong commit, long to) {
        return commit.equals(OptionalLong.of(to))
                && (request.target() instanceof ResetTarget.Current || request.target() instanceof ResetTarget.Offsets);
    }

    private void outOfRange(TopicPartition partition, long wanted, SeenForReset.Range range) {
        problem(
                ResetProblem.Kind.OUT_OF_RANGE,
                partition.toString(),
                "offset " + wanted + " is outside the log (" + range.start() + " to " + range.end()
                        + "); choose another offset, or use OutOfRange.CLAMP");
    }

    private Optional<Long> wanted(TopicPartition partition, OptionalLong from, SeenForReset.Range range) {
        ResetTarget target = request.target();
        if (target instanceof ResetTarget.Earliest) {
            return Optional.of(range.start());
        } else if (target instanceof ResetTarget.Latest) {
            return Optional.of(range.end());
        } else if (target instanceof ResetTarget.Offset one) {
            return Optional.of(one.offset());
        } else if (target instanceof ResetTarget.Offsets each) {
            return ofBackup(partition, each);
        } else if (target instanceof ResetTarget.Shift shift) {
            return shifted(partition, from, shift.by());
        } else if (target instanceof ResetTarget.Current) {
            return shifted(partition, from, 0);
        }
        return atTime(partition, from, range);
    }

    private Optional<Long> ofBackup(TopicPartition partition, ResetTarget.Offsets each) {
        Long offset = each.offsets().get(partition);
        if (offset == null) {
            problem(
                    ResetProblem.Kind.NO_COMMIT,
                    partition.toString(),
                    "the target has no offset for this partition; remove it from the request");
        }
        return Optional.ofNullable(offset);
    }

    private Optional<Long> shifted(TopicPartition partition, OptionalLong from, long by) {
        if (from.isEmpty()) {
            problem(
                    ResetProblem.Kind.NO_COMMIT,
                    partition.toString(),
                    "there is no committed offset to start from; remove the partition from the request, or reset it"
                            + " to earliest or latest");
            return Optional.empty();
        }
        long start = from.getAsLong();
        // An offset beyond what a long can hold is out of range in every log.
        long wanted = by > 0 && start > Long.MAX_VALUE - by ? Long.MAX_VALUE : start + by;
        return Optional.of(wanted);
    }

    private Optional<Long> atTime(TopicPartition partition, OptionalLong from, SeenForReset.Range range) {
        Observed<Long> found = seen.atTime().get(partition);
        if (found == null || found.value().isEmpty()) {
            problem(
                    ResetProblem.Kind.UNREADABLE,
                    partition.toString(),
                    found == null
                            ? "the offset for the timestamp was not requested"
                            : found.gaps().get(0).describe());
            return Optional.empty();
        }
        if (found.gaps().stream().anyMatch(gap -> gap.kind() == Gap.Kind.UNSUPPORTED)
                && request.outOfRange() == ResetRequest.OutOfRange.REFUSE) {
            problem(
                    ResetProblem.Kind.UNREADABLE,
                    partition.toString(),
                    found.gaps().get(0).cause() + ", so the age of its records is unknown; reset it to an offset,"
                            + " earliest or latest, or use OutOfRange.CLAMP to reread its whole log");
            return Optional.empty();
        }
        long offset = found.value().get();
        if (offset >= 0) {
            return Optional.of(offset);
        }
        boolean hasOneOffsetOnly = range.start() == range.end();
        if (hasOneOffsetOnly || request.outOfRange() == ResetRequest.OutOfRange.CLAMP) {
            return Optional.of(range.end());
        }
        // A quiet partition is normal. A time that finds nothing anywhere and only skips records is more likely a
        // mistake.
        boolean skips = from.orElse(range.start()) + range.done() < range.end();
        if (!inFuture && (!skips || findsARecord)) {
            return Optional.of(range.end());
        }
        problem(
                ResetProblem.Kind.AFTER_LAST_RECORD,
                partition.toString(),
                inFuture
                        ? "the timestamp is in the future; correct it, reset to latest, or use OutOfRange.CLAMP"
                        : "every record is older than the timestamp, so unread records would be skipped; reset to latest,"
                                + " or use OutOfRange.CLAMP");
        return Optional.empty();
    }
}
