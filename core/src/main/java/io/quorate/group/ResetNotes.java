// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.topic.ByPartition;
import io.quorate.problem.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;

/** Writes the notes of a reset plan for {@link ResetDecision}: caveats that do not refuse it, such as partitions that it leaves out. */
final class ResetNotes {
    private static final String HIDDEN = "the group may have more commits, which are not reset, in ";
    private static final String NO_COMMIT = "not reset, because the group has no committed offset there: ";
    private static final String UNDATED = "records of unknown age are read, not skipped: ";
    private static final String UNCHECKED = "could not check for records without a timestamp after the old ones, which"
            + " would be skipped too; if there may be any, reset to offsets: ";

    private static final Pattern STORED_PARTITION = Pattern.compile("(\\S+)-(\\d{1,9})[,.] ");

    private ResetNotes() {}

    static boolean mayMissCommits(ResetPlan plan) {
        return plan.typedNotes().stream().anyMatch(note -> note.kind() == ResetNote.Kind.HIDDEN_COMMITS);
    }

    /** Adds a note, right before the write, about partitions without a commit that the plan neither resets nor mentions. */
    static ResetPlan withNoteOnNewPartitions(ResetPlan plan, ResetObservation observed) {
        ResetRequest request = plan.request();
        Set<TopicPartition> mentioned = plan.typedNotes().stream()
                .flatMap(note -> note.partitions().stream())
                .collect(Collectors.toSet());
        List<ResetNote> notes = new ArrayList<>(plan.typedNotes());
        observed.commits()
                .value()
                .ifPresent(commits -> joinMatching(
                                observed.leftOut(),
                                partition -> (request.partitions().isEmpty()
                                                || plan.basis().isAddedSincePlanning(partition))
                                        && !commits.containsKey(partition)
                                        && !mentioned.contains(partition))
                        .ifPresent(names ->
                                notes.add(ResetNote.of("not reset, because the plan does not include them: " + names
                                        + ". The group has no committed offset there, so its consumers start according to"
                                        + " auto.offset.reset, and latest skips the existing records. To include them, plan again and"
                                        + " name the topics in the request"))));
        return new ResetPlan(request, plan.basis(), plan.changes(), plan.problems(), notes);
    }

    static List<ResetNote> of(
            ResetRequest request,
            ResetObservation observed,
            Map<TopicPartition, Long> acknowledged,
            List<OffsetChange> changes) {
        List<ResetNote> notes = new ArrayList<>();
        addNotesOnLeftOutPartitions(notes, observed);
        addNotesOnNewOffsets(notes, observed, changes);
        joinMatching(acknowledged.keySet(), partition -> true)
                .ifPresent(names -> notes.add(
                        ResetNote.of("the group has acknowledged records after its stored start offset in " + names
                                + ". Kafka reports how many, not which, so they are counted as if they came first")));
        addNotesOnKindOfGroup(notes, request, observed);
        return notes;
    }

    private static void addNotesOnLeftOutPartitions(List<ResetNote> notes, ResetObservation observed) {
        if (observed.commits().value().isPresent()) {
            observed.commits()
                    .gaps()
                    .forEach(gap ->
                            notes.add(ResetNote.ofGap(ResetNote.Kind.HIDDEN_COMMITS, HIDDEN + gap.describe(), gap)));
        }
        Map<TopicPartition, Long> commits = observed.commits().orElse(Map.of());
        Set<TopicPartition> uncommitted = observed.leftOut().stream()
                .filter(partition -> !commits.containsKey(partition))
                .collect(Collectors.toSet());
        joinMatching(uncommitted, partition -> true)
                .ifPresent(names -> notes.add(new ResetNote(
                        ResetNote.Kind.NO_COMMIT,
                        NO_COMMIT + names
                                + ". Its consumers start there according to auto.offset.reset, and latest skips the existing"
                                + " records. To include them, name the topics in the request",
                        uncommitted,
                        Optional.empty())));
        joinMatching(observed.leftOut(), commits::containsKey)
                .ifPresent(names ->
                        notes.add(ResetNote.of("not reset, because the target has no offsets for them: " + names)));
    }

    private static void addNotesOnNewOffsets(
            List<ResetNote> notes, ResetObservation observed, List<OffsetChange> changes) {
        // A negative log end means that the log could not be read, so the offset cannot be compared with it.
        Set<TopicPartition> outside = changes.stream()
                .filter(change -> change.logEnd() >= 0)
                // The brokers move a share group to the log start.
                .filter(change ->
                        (change.to() < change.logStart() && !observed.isShare()) || change.to() > change.logEnd())
                .map(OffsetChange::partition)
                .collect(Collectors.toSet());
        joinMatching(outside, partition -> true)
                .ifPresent(
                        names -> notes.add(
                                ResetNote.of(
                                        "the committed offset stays outside the log in " + names
                                                + ", so auto.offset.reset decides where the group resumes; OutOfRange.CLAMP moves it into the log")));
        // Add a note for each gap of the lookups by time. NOT_ASKED means that the record before the offset could not
        // be checked; any other gap, that records may have no timestamp. The default only stands for "no gaps".
        changes.stream()
                .flatMap(change ->
                        observed.atTime().getOrDefault(change.partition(), Observed.present(-1L)).gaps().stream())
                .distinct()
                .forEach(gap -> notes.add(ResetNote.ofGap(
                        ResetNote.Kind.OTHER,
                        (gap.category() == Gap.Category.NOT_ASKED ? UNCHECKED : UNDATED) + gap.describe(),
                        gap)));
    }

    private static void addNotesOnKindOfGroup(List<ResetNote> notes, ResetRequest request, ResetObservation observed) {
        Optional<ResetObservation.Standing> standing = observed.group().value().flatMap(found -> found);
        // Compare by name, because older clients lack the constant.
        if (standing.filter(found -> found.type().name().equals("STREAMS")).isPresent()) {
            notes.add(
                    ResetNote.of(
                            "the application's state stores and internal topics are not reset, so reprocessed records would"
                                    + " be counted twice: delete its internal topics (Quorate.topicDeletion) and call KafkaStreams.cleanUp"));
        }
        if (!(request.target() instanceof ResetTarget.Current)
                && standing.filter(found -> found.protocol().isEmpty() && found.members() == 0)
                        .isPresent()) {
            notes.add(
                    ResetNote.of(
                            "the group has never had members, so Kafka cannot tell whether it is in use. A running job that assigns"
                                    + " its own partitions will overwrite the new offsets, and one that restores a checkpoint ignores them"));
        }
        boolean expires = standing.filter(found ->
                        found.type() == GroupType.CLASSIC && !found.protocol().isEmpty())
                .isPresent();
        if (request.target() instanceof ResetTarget.Current && expires) {
            notes.add(
                    ResetNote.of("this does not prevent expiry: the offsets of a classic group that had members expire"
                            + " offsets.retention.minutes after the last member left, regardless of when they were committed."
                            + " Start a member before then, or keep a backup"));
        }
    }

    /** Reads a note of a ticket, which stores only its text. */
    static ResetNote parse(String groupId, String text) {
        if (text.startsWith(NO_COMMIT)) {
            Set<TopicPartition> partitions = STORED_PARTITION
                    .matcher(text)
                    .results()
                    .map(match -> new TopicPartition(match.group(1), Integer.parseInt(match.group(2))))
                    .collect(Collectors.toSet());
            return new ResetNote(ResetNote.Kind.NO_COMMIT, text, partitions, Optional.empty());
        }
        if (Stream.of(HIDDEN, UNDATED, UNCHECKED).noneMatch(text::startsWith)) {
            return ResetNote.of(text);
        }
        Gap.Category category = Stream.of(Gap.Category.values())
                .filter(one -> text.contains(": " + one + " ("))
                .findFirst()
                .orElse(Gap.Category.FAILED);
        return ResetNote.ofGap(
                text.startsWith(HIDDEN) ? ResetNote.Kind.HIDDEN_COMMITS : ResetNote.Kind.OTHER,
                text,
                new Gap(new Subject.Group(groupId), category, text));
    }

    private static Optional<String> joinMatching(Set<TopicPartition> partitions, Predicate<TopicPartition> wanted) {
        return Optional.of(partitions.stream()
                        .filter(wanted)
                        .sorted(ByPartition.ORDER)
                        .map(TopicPartition::toString)
                        .collect(Collectors.joining(", ")))
                .filter(names -> !names.isEmpty());
    }
}
