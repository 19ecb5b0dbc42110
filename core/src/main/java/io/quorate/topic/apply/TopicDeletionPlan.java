// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonTree;
import io.quorate.internal.planning.Approval;
import io.quorate.internal.planning.PlanFacts;
import io.quorate.internal.planning.StoredPlanJson;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Repeats;
import io.quorate.internal.text.Text;
import io.quorate.problem.Finding;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.result.AbstractPlan;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.apply.RecordDeletionPlan.AffectedGroup;
import io.quorate.topic.apply.RecordDeletionPlan.Cut;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** A plan to delete a topic, with the data that would be lost and any blocking problems. Nothing has been changed yet. Immutable. */
public final class TopicDeletionPlan extends AbstractPlan {
    static final String KIND = "topic deletion";

    private final String topic;
    private final RecordDeletionPlan records;
    private final List<String> activeGroups;
    /** All groups with commits or members in the topic. Empty for a ticket of a release that did not store them. */
    private final Optional<List<String>> readers;

    private final List<String> streamsWarnings;
    private final Optional<Instant> lastWrite;
    private final Optional<Duration> idle;

    TopicDeletionPlan(
            String topic,
            RecordDeletionPlan records,
            List<String> active,
            List<String> readers,
            List<String> streamsWarnings,
            Optional<Instant> lastWrite,
            Instant now) {
        this.topic = topic;
        this.records = records;
        this.activeGroups = active;
        this.readers = Optional.of(readers);
        this.streamsWarnings = streamsWarnings;
        this.lastWrite = lastWrite;
        this.idle = lastWrite.map(time -> time.isAfter(now) ? Duration.ZERO : Duration.between(time, now));
    }

    TopicDeletionPlan(StoredPlanJson json) {
        this.topic = json.get("topic").text();
        this.records = RecordDeletionPlan.read(json, false);
        this.activeGroups = List.copyOf(json.get("activeGroups").list(JsonTree::text));
        this.readers = storedReaders(json);
        this.streamsWarnings = json.get("streamsWarnings")
                .mapIfPresent(all -> List.copyOf(all.list(JsonTree::text)))
                .orElse(List.of());
        this.lastWrite = json.get("lastWrite").mapIfPresent(time -> time.parse(Instant::parse, "a timestamp"));
        this.idle = json.get("idle").mapIfPresent(time -> time.parse(Duration::parse, "a duration"));
    }

    private static Optional<List<String>> storedReaders(StoredPlanJson json) {
        return json.get("readers").mapIfPresent(all -> List.copyOf(all.list(JsonTree::text)));
    }

    /** Returns the readers of this plan that an earlier plan did not know; none if that plan did not store its readers. */
    private Stream<String> readersMissingFrom(Optional<List<String>> earlierReaders) {
        return earlierReaders.map(Set::copyOf).stream()
                .flatMap(known -> readers.orElse(List.of()).stream().filter(group -> !known.contains(group)));
    }

    /** {@return the name of the topic} */
    public String topic() {
        return topic;
    }

    /** {@return the ids of the groups whose members read the topic; there may be more if {@link #groups()} is incomplete} */
    public List<String> activeGroups() {
        return activeGroups;
    }

    /**
     * {@return one entry per group for each partition that the group has not read to the end} {@link Observed#gaps()} lists the information
     * that Quorate could not get from the cluster.
     */
    public Observed<List<AffectedGroup>> groups() {
        return records.groups();
    }

    /** {@return the highest record timestamp in the topic, or empty if none was found; timestamps are usually set by producers} */
    public Optional<Instant> lastWrite() {
        return lastWrite;
    }

    /** {@return human-readable descriptions of the problems that block the plan; empty if it can be applied} */
    @Override
    public List<Reason> problems() {
        return records.problems();
    }

    /** {@return the groups and logs that could not be read, so that more may be lost than the plan shows} */
    @Override
    public List<Problem> unverified() {
        return records.unverified();
    }

    @Override
    protected List<TopicConsent> findMissingConsents() {
        return List.of(new TopicConsent(topic, Risk.DATA_LOSS));
    }

    Uuid topicId() {
        return records.topicIds().getOrDefault(topic, Uuid.ZERO_UUID);
    }

    private boolean isBeingWritten() {
        return idle.filter(age -> age.toMinutes() < 1).isPresent();
    }

    /**
     * Returns why this plan is outdated, given a new plan for the same topic. New records do not count if this plan already warns of a
     * running producer; otherwise a topic with a producer could never be deleted.
     */
    List<Reason> outdatedBy(TopicDeletionPlan now) {
        Subject subject = new Subject.Topic(topic);
        List<Reason> problems = new ArrayList<>(DeletionRules.reasonsOutdated(records, now.records));
        if (lacksPartitionOf(now)) {
            problems.add(Reason.outdated(subject, "partitions were added after the plan was made; plan again"));
        }
        Stream.concat(
                        now.activeGroups.stream().filter(group -> !activeGroups.contains(group)),
                        now.readersMissingFrom(readers))
                .distinct()
                .forEach(group -> problems.add(Reason.outdated(
                        new Subject.Group(group), "group " + group + " has started to read it; plan again")));
        boolean hasGrown = DeletionRules.offsetsWrittenSince(records, now.records).values().stream()
                .anyMatch(count -> count > 0);
        if (!isBeingWritten() && (hasGrown || records.marks().hasWritesUntil(now.records.marks()))) {
            problems.add(Reason.outdated(
                    subject, "records were written after the plan was made; stop the producers, and plan again"));
        }
        return problems;
    }

    /** Returns whether a new plan has a partition that this one did not know. One whose log could not be read has a gap, but no cut. */
    private boolean lacksPartitionOf(TopicDeletionPlan now) {
        Set<TopicPartition> planned = records.offsets().keySet();
        Set<Subject> unread = groups().gaps().stream().map(Gap::subject).collect(Collectors.toSet());
        return now.records.cuts().stream()
                .map(Cut::partition)
                .anyMatch(partition ->
                        !planned.contains(partition) && !unread.contains(DeletionReader.logSubject(partition)));
    }

    /** {@return the size of the topic, its last write, a line for each group, and what could not be read} */
    @Override
    public String describe() {
        List<String> lines = new ArrayList<>(List.of("Delete topic " + topic));
        Repeats.similar(records.problemTexts()).forEach(problem -> lines.add("refused: " + problem));
        if (!records.cuts().isEmpty()) {
            long offsets = records.cuts().stream().mapToLong(Cut::deleted).sum();
            lines.add("deletes " + Text.count(offsets, "offset") + " in "
                    + Text.count(records.cuts().size(), "partition"));
        }
        idle.ifPresent(age -> lines.add("newest record dated " + Text.duration(Duration.ofSeconds(age.toSeconds()))
                + " ago" + (isBeingWritten() ? ": a producer may still be running" : "")));
        lines.addAll(Repeats.same(activeGroups, group -> group, group -> "group " + group + " is active and reads it"));
        lines.addAll(Repeats.same(records.notes()));
        lines.addAll(streamsWarnings);
        Map<String, Long> unread = new TreeMap<>();
        groups().orElse(List.of()).forEach(group -> unread.merge(group.groupId(), group.unread(), Long::sum));
        lines.addAll(Repeats.same(
                unread.entrySet(),
                Map.Entry::getKey,
                one -> "group " + one.getKey() + " loses " + Text.count(one.getValue(), "unread offset")));
        lines.addAll(Repeats.similar(
                groups().gaps(),
                gap -> gap.subject().text(),
                gap -> "note: more may be lost; could not read " + gap.describe()));
        if (isExecutable()) {
            lines.add("note: " + TopicReaders.UNSEEN_READERS_NOTE);
        }
        lines.add("needs consent to DATA_LOSS for topic " + topic);
        return Lines.joinIndented(lines) + "\n";
    }

    @Override
    protected JsonObject addDetails(JsonObject json) {
        return records.addCutsAndGroups(json)
                .put("idle", idle)
                .put("topic", topic)
                .put("activeGroups", activeGroups)
                .put("readers", readers)
                .put("streamsWarnings", Optional.of(streamsWarnings).filter(all -> !all.isEmpty()))
                .put("lastWrite", lastWrite.map(Instant::toString));
    }

    @Override
    public boolean isExecutable() {
        return problems().isEmpty();
    }

    @Override
    public List<Finding> findings() {
        List<String> warnings = Stream.concat(
                        activeGroups.stream().map(group -> "group " + group + " is active and reads it"),
                        streamsWarnings.stream())
                .toList();
        return Stream.concat(records.findings().stream(), Finding.of(List.of(), warnings).stream())
                .toList();
    }

    @Override
    protected List<String> differencesInDetails(String approvedJson) {
        // These readers are not terms of the approval, because that would void the tickets that do not list them.
        return readersMissingFrom(StoredPlanJson.read(approvedJson, TopicDeletionPlan::storedReaders))
                .map(group -> "risk to group " + group + ": not in the approved plan")
                .toList();
    }

    @Override
    protected Approval approval() {
        return records.approval(activeGroups).toleratingFewerVictims("active groups", activeGroups);
    }

    @Override
    public SortedMap<String, String> facts() {
        return new PlanFacts(KIND, records.clusterId())
                .putTopicId(topic, topicId())
                .put("partitions of topic " + topic, records.cuts().size())
                .put("active groups", activeGroups)
                .toMap();
    }
}
