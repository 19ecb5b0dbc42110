// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.GroupCalls;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.MissingTopics;
import io.quorate.internal.admin.OffsetQuery;
import io.quorate.internal.admin.Reply;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.time.Time;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.OffsetNotAvailableException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of one read of a topic: the {@link Span} of offsets to read in each partition, and the counts and gaps so far. It looks up the
 * spans before any record is read, and applies the query's time bounds, deserializers and filter to the records that {@link Scan} fetches.
 * Not thread-safe.
 */
final class Reading<K, V> {
    /** A topic full of unreadable records must not fill the heap with gaps. */
    private static final int MAX_GAPS = 1000;

    private static final Logger LOG = LoggerFactory.getLogger(Reading.class);

    final ClusterAccess cluster;
    final Selection selection;
    final List<Span> spans = new ArrayList<>();
    final List<Gap> gaps = new ArrayList<>();
    final List<Gap> unverified = new ArrayList<>();
    final SortedMap<Integer, Long> heldBack = new TreeMap<>();
    /** What limits the result without being a gap. */
    final Set<String> notes = new LinkedHashSet<>();
    /** The unreachable partitions that {@link Records#follow} waits for, each with the gap that lasts until it is back. */
    final Map<TopicPartition, Gap> awaited = new HashMap<>();
    /** By partition, the first offset that the end time left out. */
    final SortedMap<Integer, Long> firstOffsetPastEndTime = new TreeMap<>();

    /** The partitions whose span may end too early, because their leader cannot tell its log end. */
    final Set<Integer> endNotConfirmed = new TreeSet<>();

    long count;
    long unreadable;

    /** How many of the counted records follow one that the end time left out, so that a resumed read returns them again. */
    long countBehindNewerRecord;

    /** Whether the topic is not the one that the query's position, or the start of this read, belongs to. */
    boolean topicWasRecreated;

    private final Decoding<K, V> decoding;
    private final Set<Integer> undated = new HashSet<>();
    private final long startMillis = Time.system().now().toEpochMilli();
    private Map<TopicPartition, OffsetAndMetadata> commits = Map.of();
    private volatile @Nullable Topic topic;
    private boolean following;
    private boolean stopped;

    /** A selected record, or one that could not be deserialized and so could not be tested; the latter has a problem. */
    record Found<K, V>(
            ConsumerRecord<byte[], byte[]> raw,
            @Nullable ConsumerRecord<K, V> decoded,
            @Nullable Gap problem) {}

    Reading(ClusterAccess cluster, RecordQuery<K, V> query) {
        this.cluster = cluster;
        this.selection = query.selection();
        this.decoding = query.decoding();
    }

    /** Describes the topic and looks up the span of each selected partition. In follow mode, only the query's end offsets end a span. */
    void locate(Scan.Mode mode) {
        cluster.requireOpen();
        following = mode == Scan.Mode.FOLLOW;
        Topic described;
        try {
            described = cluster.describeTopic(selection.topic).get();
        } catch (KafkaException e) {
            addGap(ClusterAccess.gap(
                    selection.topic,
                    AdminErrors.withMissingTopicAcl(e, AclOperation.READ, selection.topic),
                    new MissingTopics(cluster.calls())));
            stop();
            return;
        }
        if (!confirmPosition(described)) {
            return;
        }
        topic = described;
        List<TopicPartition> remaining = new ArrayList<>(selection.partitionsOf(described.partitionCount()));
        // Read the commits before the log ends, because a running group could otherwise commit beyond them.
        commits = readCommits(remaining);
        locate(cluster.calls().leaders(List.of(described)), remaining);
        stopped |= selection.limit == 0;
    }

    /** Returns whether the query's position, if it has one, may be used in this topic. If not, adds a gap and stops the read. */
    private boolean confirmPosition(Topic described) {
        ReadPosition position = selection.position;
        if (position == null || position.offsets().isEmpty()) {
            return true;
        }
        if (position.topicId().equals(Uuid.ZERO_UUID) || described.id().equals(Uuid.ZERO_UUID)) {
            unverified.add(
                    new Gap(
                            new Subject.Part("id", Gap.topicSubject(selection.topic)),
                            Gap.Category.UNSUPPORTED,
                            "the position or the brokers have none, so the offsets may be those of an earlier topic of that name"));
        } else if (!position.topicId().equals(described.id())) {
            stopAtRecreatedTopic(
                    "the position is for the id " + position.topicId() + ", but the topic has the id " + described.id()
                            + ", so it was created again or is on another cluster. To take all of its records, start at ReadPosition.beginningOf(\""
                            + selection.topic + "\")");
        }
        return !topicWasRecreated;
    }

    private void stopAtRecreatedTopic(String cause) {
        topicWasRecreated = true;
        addGap(new Gap(Gap.topicSubject(selection.topic), Gap.Category.VANISHED, cause));
        stop();
    }

    private void locate(LeaderCalls leaders, List<TopicPartition> remaining) {
        // The order is high watermarks, last stable offsets, search by time. Records that arrive in between then
        // neither count as held back by a transaction nor are missed by the search.
        Set<TopicPartition> withUnknownEnd = new HashSet<>();
        Map<TopicPartition, Long> highWatermarks =
                readEnds(leaders, IsolationLevel.READ_UNCOMMITTED, remaining, withUnknownEnd);
        Map<TopicPartition, Long> ends = selection.isolation == IsolationLevel.READ_COMMITTED
                ? readEnds(leaders, selection.isolation, remaining, withUnknownEnd)
                : highWatermarks;
        Long time = selection.fromTime;
        // The search only saves reading: where it has no answer, the timestamp of each record decides.
        Map<TopicPartition, Observed<Long>> byTime = time == null
                ? Map.of()
                : leaders.findFirstOffsetsNotOlderThan(
                        remaining.stream()
                                .filter(one -> !withUnknownEnd.contains(one))
                                .toList(),
                        _ -> time);
        Map<TopicPartition, Long> starts = readStarts(leaders, remaining);
        remaining.retainAll(starts.keySet());
        for (TopicPartition partition : remaining) {
            long end = requireNonNull(ends.get(partition));
            long highWatermark = Math.max(end, requireNonNull(highWatermarks.get(partition)));
            long until = selection.endOffset(partition.partition());
            Span span = new Span(partition, requireNonNull(starts.get(partition)), Math.min(end, until));
            Optional<Long> first = Optional.ofNullable(commits.get(partition))
                    .map(OffsetAndMetadata::offset)
                    .or(() -> selection.firstOffset(partition.partition()));
            if (selection.group != null && first.isEmpty() && span.next < highWatermark) {
                addGap(
                        new Gap(
                                subject(partition),
                                Gap.Category.FAILED,
                                "group " + selection.group + " has no committed offset there, so its consumers start by"
                                        + " auto.offset.reset; check the group id, choose other partitions, or use fromBeginning"));
                continue;
            }
            spans.add(span);
            first.ifPresent(offset -> startAt(span, offset, highWatermark));
            // Skip the records that are older than the start time. A negative result means that all of them are.
            Optional.ofNullable(byTime.get(partition))
                    .flatMap(Observed::value)
                    .ifPresent(found -> span.next = Math.max(span.next, found < 0 ? end : Math.min(found, end)));
            if (withUnknownEnd.contains(partition) && highWatermark < until) {
                endNotConfirmed.add(partition.partition());
                notes.add("The leader of " + partition + " cannot tell its log end and serves offsets before "
                        + highWatermark + ". More may become readable when enough replicas are in sync.");
            }
            if (following) {
                span.deletionIsGap |= !selection.hasStart(); // it must deliver every record written from now on
                span.next = selection.hasStart() ? span.next : Math.max(span.next, end);
                span.end = until;
            } else if (Math.min(highWatermark, until) > Math.max(end, span.next)) {
                // The wanted offsets from the last stable offset on are blocked by an open transaction.
                heldBack.put(partition.partition(), Math.min(highWatermark, until) - Math.max(end, span.next));
            }
        }
    }

    /** Locates the awaited partitions that were offline at the start and answer now. Returns their spans. */
    List<Span> locateAwaited() {
        List<TopicPartition> remaining = new ArrayList<>(awaited.keySet());
        spans.forEach(span -> remaining.remove(span.partition));
        LeaderCalls leaders = cluster.calls().leaders(List.of());
        remaining.retainAll(readStarts(leaders, remaining).keySet());
        remaining.forEach(this::stopAwaiting);
        int known = spans.size();
        locate(leaders, remaining);
        List<Span> added = List.copyOf(spans.subList(known, spans.size()));
        // A follow without a start must deliver what was written since it began, but locate() put these spans at the
        // present log end. Move them back by timestamp; -1 means that the lookup found none, or failed.
        for (Span span : selection.hasStart() ? List.<Span>of() : added) {
            long since = leaders.listOffsets(OffsetQuery.atTime(_ -> startMillis), List.of(span.partition))
                    .only()
                    .observed("")
                    .orElse(-1L);
            span.next = since < 0 ? span.next : Math.min(since, span.next);
            addGap(new Gap(
                    subject(span.partition) + " before offset " + span.next,
                    Gap.Category.UNREACHABLE,
                    "it was offline when the read started, so timestamps had to tell which records are new"));
        }
        return added;
    }

    /** Reads the committed offsets of the query's group, if any. On failure, adds a gap, clears {@code partitions} and stops the read. */
    private Map<TopicPartition, OffsetAndMetadata> readCommits(List<TopicPartition> partitions) {
        String group = selection.group;
        if (group == null) {
            return Map.of();
        }
        GroupCalls groups = cluster.calls().groups();
        try {
            Optional<KafkaException> offline = groups.errorIfCoordinatorOffline(group);
            if (offline.isPresent()) {
                throw offline.get();
            }
            return groups.fetchOffsets(List.of(group)).only().get();
        } catch (KafkaException e) {
            addGap(AdminErrors.gap(new Subject.Part("committed offsets", new Subject.Group(group)), e));
            partitions.clear();
            stop();
            return Map.of();
        }
    }

    private void startAt(Span span, long offset, long highWatermark) {
        long logStart = span.next;
        span.deletionIsGap = true;
        span.next = offset;
        if (offset > highWatermark) {
            fail(
                    span,
                    new Gap(
                            Gap.Category.FAILED,
                            Reason.of(
                                    OffsetOutOfRangeException.class,
                                    subject(span.partition),
                                    "offset " + offset + " is beyond the end of the log, which is " + highWatermark)));
        } else if (offset < logStart && offset < span.end) {
            skipDeletedOffsets(span, logStart);
        }
    }

    /**
     * Reads the end offsets, and removes from {@code remaining} the partitions that do not answer, each with a gap. A new leader does not
     * report its end until its high watermark has caught up, but serves fetches. Such partitions are added to {@code withUnknownEnd}, and a
     * fetch finds their end.
     */
    private Map<TopicPartition, Long> readEnds(
            LeaderCalls leaders,
            IsolationLevel isolation,
            List<TopicPartition> remaining,
            Set<TopicPartition> withUnknownEnd) {
        Map<TopicPartition, Long> ends = new HashMap<>();
        leaders.listOffsets(
                        OffsetQuery.end(isolation),
                        remaining.stream()
                                .filter(one -> !withUnknownEnd.contains(one))
                                .toList())
                .forEach((partition, reply) -> {
                    if (reply.error().orElse(null) instanceof OffsetNotAvailableException) {
                        withUnknownEnd.add(partition);
                    } else {
                        putOffsetOrGiveUp(partition, reply, ends);
                    }
                });
        if (!withUnknownEnd.isEmpty()) {
            try (FetchProbe probe = new FetchProbe(cluster, isolation)) {
                readStarts(
                                leaders,
                                remaining.stream()
                                        .filter(withUnknownEnd::contains)
                                        .toList())
                        .forEach((partition, start) -> putOffsetOrGiveUp(
                                partition,
                                () -> probe.fetch(partition, start)
                                        .orElseThrow(
                                                () -> new OffsetNotAvailableException(
                                                        "Its leader neither tells the log end nor"
                                                                + " serves a fetch. Check READ on the topic, and start the missing replicas."))
                                        .end(),
                                ends));
            }
        }
        remaining.retainAll(ends.keySet());
        return ends;
    }

    private Map<TopicPartition, Long> readStarts(LeaderCalls leaders, List<TopicPartition> partitions) {
        Map<TopicPartition, Long> starts = new HashMap<>();
        leaders.listOffsets(OffsetQuery.START, partitions)
                .forEach((partition, reply) -> putOffsetOrGiveUp(partition, reply, starts));
        return starts;
    }

    private void putOffsetOrGiveUp(TopicPartition partition, Reply<Long> reply, Map<TopicPartition, Long> offsets) {
        try {
            offsets.put(partition, reply.get());
        } catch (KafkaException e) {
            giveUpOrAwait(partition, AdminErrors.gap(subject(partition), e));
        }
    }

    /** Moves a span forward to the current log start. Adds a gap for the deleted offsets if the read had to deliver them. */
    void skipDeletedOffsets(Span span, long logStart) {
        long next = Math.min(logStart, span.end);
        if (span.deletionIsGap) {
            addGap(new Gap(
                    Gap.Category.VANISHED,
                    Reason.of(
                                    OffsetOutOfRangeException.class,
                                    subject(span.partition),
                                    "offsets " + span.next + " to " + (next - 1)
                                            + " have been deleted; the log starts at " + logStart)
                            .withKind(Problem.Kind.NOT_FOUND)));
        }
        span.next = next;
    }

    void fail(Span span, Gap.Category category, String cause) {
        fail(span, new Gap(subject(span.partition), category, cause));
    }

    /** Gives up the rest of a span. The gap's subject is replaced with that rest. */
    void fail(Span span, Gap why) {
        span.failed = giveUpOrAwait(
                span.partition, why.about(new Subject.Other(subject(span.partition) + " from offset " + span.next)));
    }

    /** Adds the gap. Returns false if the partition is awaited instead of given up. */
    @CanIgnoreReturnValue
    private boolean giveUpOrAwait(TopicPartition partition, Gap gap) {
        boolean waits = following && selection.allowPartial && gap.category() == Gap.Category.UNREACHABLE;
        if (!waits) {
            stopAwaiting(partition);
        }
        if (!waits || awaited.putIfAbsent(partition, gap) == null) {
            addGap(gap);
        }
        return !waits;
    }

    /** Stops waiting for the partition, and removes the gap that was added for the wait. Does nothing if it was not awaited. */
    void stopAwaiting(TopicPartition partition) {
        Optional.ofNullable(awaited.remove(partition)).ifPresent(gaps::remove);
    }

    boolean isFollowing() {
        return following;
    }

    /** Adds a gap unless it is already listed, and stops the read unless the query allows a partial result. */
    void addGap(Gap gap) {
        if (gaps.size() <= MAX_GAPS && gaps.contains(gap)) {
            return; // last() can meet a corrupt batch twice
        }
        if (gaps.size() < MAX_GAPS) {
            if (following && selection.allowPartial) {
                LOG.warn("Not read: {}", gap.describe()); // the result may be hours away
            }
            gaps.add(gap);
        } else if (gaps.size() == MAX_GAPS) {
            gaps.add(new Gap(Gap.topicSubject(selection.topic), Gap.Category.FAILED, "further gaps are not listed"));
        }
        stopped |= !selection.allowPartial;
    }

    void stop() {
        stopped = true;
    }

    boolean isStopped() {
        return stopped;
    }

    /**
     * Applies the query's time bounds, deserializers and filter. Returns null if the record is not selected, or went to the query's handler
     * for unreadable records. A record without a timestamp that time bounds would have to judge is left out too, with one gap for each
     * partition.
     */
    @Nullable
    Found<K, V> select(ConsumerRecord<byte[], byte[]> raw) {
        boolean ageUnknown = raw.timestamp() < 0 && (selection.fromTime != null || selection.untilTime != null);
        if (!ageUnknown && !selection.includesTime(raw.timestamp())) {
            if (selection.untilTime != null && raw.timestamp() >= selection.untilTime) {
                firstOffsetPastEndTime.merge(raw.partition(), raw.offset(), Math::min);
            }
            return null;
        }
        ConsumerRecord<K, V> decoded;
        try {
            decoded = decoding.decode().apply(raw);
        } catch (RuntimeException e) {
            var handler = decoding.onUnreadable();
            if (handler == null) {
                String cause = "cannot be deserialized (" + e + "); use onUnreadable to skip such records";
                return new Found<>(raw, null, new Gap(subject(raw), Gap.Category.FAILED, cause));
            }
            unreadable++;
            handler.accept(raw, e);
            return null;
        }
        if (!decoding.filter().test(decoded)) {
            return null;
        }
        if (ageUnknown && undated.add(raw.partition())) {
            addGap(
                    new Gap(
                            "records without a timestamp, such as " + subject(raw),
                            Gap.Category.FAILED,
                            "from and until cannot judge them; select by offset or with a filter, or skip them with allowPartial()"));
        }
        return ageUnknown ? null : new Found<>(raw, decoded, null);
    }

    /** Counts a record that belongs to the result. Null, with a gap, if it is unreadable. */
    @Nullable
    ConsumerRecord<K, V> take(Found<K, V> found) {
        Gap problem = found.problem();
        if (problem != null) {
            unreadable++;
            addGap(problem);
        } else {
            count++;
            if (found.raw().offset()
                    > firstOffsetPastEndTime.getOrDefault(found.raw().partition(), Long.MAX_VALUE)) {
                countBehindNewerRecord++;
            }
        }
        return found.decoded();
    }

    /**
     * Returns whether the topic still has its id; if not, adds a gap and stops the read. A consumer would not notice, because it continues
     * by name in a topic that was deleted and created again.
     */
    @CanIgnoreReturnValue
    boolean confirmTopicId(Topic now) {
        if (topic == null || topic.id().equals(now.id())) {
            return true;
        }
        stopAtRecreatedTopic("it was deleted and created again during the read");
        return false;
    }

    /** Checks, after the last record, that all came from one topic. */
    void confirmTopic() {
        if (gaps.isEmpty()) {
            try {
                confirmTopicId(cluster.describeTopic(selection.topic).get());
            } catch (KafkaException e) {
                if (!ClusterAccess.isMissing(e)) {
                    addGap(AdminErrors.gap("id of topic " + selection.topic + " after the read", e));
                }
            }
        }
    }

    /** The topic's partition count when the read started, or 0 before that. Any thread may call this. */
    int partitionCount() {
        return topic == null ? 0 : topic.partitionCount();
    }

    /** The topic's id when the read started, or {@link Uuid#ZERO_UUID} if it is unknown. */
    Uuid topicId() {
        return topic == null ? Uuid.ZERO_UUID : topic.id();
    }

    /** A partition that did not answer keeps the start that the query states, so that a stored position is not lost. */
    SortedMap<Integer, Long> nextOffsets() {
        if (topicWasRecreated && topic == null) {
            return new TreeMap<>(); // the stated offsets would skip records of the new topic
        }
        SortedMap<Integer, Long> offsets = selection.statedStarts(partitionCount());
        spans.forEach(span -> offsets.put(span.partition.partition(), span.next));
        return offsets;
    }

    static Subject subject(TopicPartition partition) {
        return new Subject.Other("partition " + partition);
    }

    static Subject subject(ConsumerRecord<?, ?> record) {
        return new Subject.Part(
                "offset " + record.offset(),
                new Subject.Partition(new TopicPartition(record.topic(), record.partition())));
    }
}
