// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.internal.text.Text;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.result.Consent;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.apply.RecordDeletionPlan.AffectedGroup;
import io.quorate.topic.apply.RecordDeletionPlan.Cut;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Where a {@link RecordDeletionPlan} can make a group skip records, and the consents that this needs. Pure.
 *
 * @param keepingRecords the partitions whose log goes on after the cut
 * @param movingStart the partitions whose log starts before the cut
 */
record DeletionSkips(Set<TopicPartition> keepingRecords, Set<TopicPartition> movingStart) {
    static DeletionSkips of(List<Cut> cuts) {
        return new DeletionSkips(
                cuts.stream()
                        .filter(cut -> cut.logEnd() > cut.before())
                        .map(Cut::partition)
                        .collect(Collectors.toUnmodifiableSet()),
                cuts.stream()
                        .filter(cut -> cut.deleted() > 0)
                        .map(Cut::partition)
                        .collect(Collectors.toUnmodifiableSet()));
    }

    boolean keepsRecordsIn(TopicPartition partition) {
        return keepingRecords.contains(partition);
    }

    /** Returns whether the deletion can put a consumer out of range, with records left for it to jump over. */
    boolean canSkipIn(TopicPartition partition) {
        return keepsRecordsIn(partition) && movingStart.contains(partition);
    }

    static TopicConsent consentFor(AffectedGroup group) {
        return new TopicConsent(group.partition().topic(), Risk.SKIPPED_RECORDS);
    }

    /** Returns a refusal for each topic in which one of the groups may skip records without consent. */
    static List<Reason> findRefusals(List<AffectedGroup> atRisk, Collection<? extends Consent> consents) {
        Map<String, Set<String>> idsByTopic = new TreeMap<>();
        atRisk.stream()
                .filter(group -> !consents.contains(consentFor(group)))
                .forEach(group -> idsByTopic
                        .computeIfAbsent(group.partition().topic(), _ -> new TreeSet<>())
                        .add(Text.printable(group.groupId())));
        List<Reason> refusals = new ArrayList<>();
        idsByTopic.forEach((topic, ids) -> refusals.add(Reason.needsConsent(
                new Subject.Topic(topic),
                Text.named("group", List.copyOf(ids)) + " may skip the records that topic " + topic
                        + " keeps; wait for commits past the new start, or consent with new TopicConsent(\"" + topic
                        + "\", Risk.SKIPPED_RECORDS)")));
        return refusals;
    }
}
