// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.internal.ByPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;

/** What a reset does not do although one might think so. Pure. */
final class ResetNotes {
    private static final String HIDDEN = "the group may have more commits, which are not reset, in ";

    private ResetNotes() {}

    static boolean mayMissCommits(ResetPlan plan) {
        return plan.notes().stream().anyMatch(note -> note.startsWith(HIDDEN));
    }

    static List<String> of(
            ResetRequest request, SeenForReset seen, Map<TopicPartition, Long> done, List<OffsetChange> changes) {
        List<String> notes = new ArrayList<>();
        if (seen.commits().value().isPresent()) {
            seen.commits().gaps().forEach(gap -> notes.add(HIDDEN + gap.describe()));
        }
        Map<TopicPartition, Long> commits = seen.commits().orElse(Map.of());
        names(seen.leftOut(), partition -> !commits.containsKey(partition))
                .ifPresent(names -> notes.add("left out, since the group has no commit there: " + names
                        + ". It begins there as auto.offset.reset of its clients says, and with latest it skips what is there. Name"
                        + " the topics in the request to take them in"));
        names(seen.leftOut(), commits::containsKey)
                .ifPresent(names -> notes.add("not among the given offsets, so their commits stay: " + names));
        Set<TopicPartition> outside = changes.stream()
                .filter(change -> change.to() < change.logStart() || change.to() > change.logEnd())
                .map(OffsetChange::partition)
                .collect(Collectors.toSet());
        names(outside, partition -> true)
                .ifPresent(
                        names -> notes.add(
                                "the commit stays outside the log in " + names
                                        + ", so auto.offset.reset decides where the group continues; OutOfRange.CLAMP moves it into the log"));
        names(done.keySet(), partition -> true)
                .ifPresent(names -> notes.add("the group has acknowledged records after its stored start offset in "
                        + names + ". Kafka reports how many, not which, so they are counted as if they came first"));
        Optional<SeenForReset.Standing> standing = seen.group().value().flatMap(found -> found);
        // By name: old clients do not have the type.
        if (standing.filter(found -> found.type().name().equals("STREAMS")).isPresent()) {
            notes.add(
                    "state stores and internal topics of the application stay as they are, and would count again what it reads"
                            + " again: delete its internal topics (TopicOperations.delete) and call KafkaStreams.cleanUp");
        }
        boolean expires = standing.filter(found ->
                        found.type() == GroupType.CLASSIC && !found.protocol().isEmpty())
                .isPresent();
        if (request.target() instanceof ResetTarget.Current && expires) {
            notes.add("this does not keep the commits: those of a classic group that had members expire"
                    + " offsets.retention.minutes after the last member has left, whenever they were written. Let a member join"
                    + " before, or keep a backup");
        }
        return notes;
    }

    private static Optional<String> names(Set<TopicPartition> partitions, Predicate<TopicPartition> wanted) {
        return Optional.of(partitions.stream()
                        .filter(wanted)
                        .sorted(ByPartition.ORDER)
                        .map(TopicPartition::toString)
                        .collect(Collectors.joining(", ")))
                .filter(names -> !names.isEmpty());
    }
}
