// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import io.quorate.testkit.load.Anomaly;
import io.quorate.testkit.load.internal.history.Activity;
import io.quorate.testkit.load.internal.history.Gaps;
import io.quorate.testkit.load.internal.history.OutcomeLog;
import io.quorate.testkit.load.internal.history.OutcomeLog.Outcome;
import io.quorate.testkit.load.internal.judge.Checker;
import io.quorate.testkit.load.internal.timeline.Chart;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Records for one application when each item was sent, accepted, committed and delivered, and finds the lost, duplicated and reordered
 * items. The sending threads and the thread that reads the output fill it, and the faults query it to see their effect.
 *
 * <p>It reuses the workload's {@link OutcomeLog}, {@link Checker} and {@link Chart}, in which each key takes the place of a producer.
 *
 * <p>Thread-safe. It reads no clock: callers pass {@code Time.nanos()} values, which it stores relative to its creation.
 */
final class Ledger {
    /** The size of the range of ids that one check has. */
    static final int IDS = 100_000;

    static final String BEFORE_FAULTS = "no fault";
    private static final long NEVER = Long.MAX_VALUE;

    /** How much later than its commit an item may show in the output, because reading takes time. */
    private static final long READ_LAG = Duration.ofMillis(250).toNanos();

    private final int firstId;
    private final long start;
    private final List<OutcomeLog> outcomes;
    private final List<List<Sent>> byKey;
    private final List<Sent> items = new ArrayList<>();
    /** The pauses of each key, in phases that each begin with a fault. They are unrelated to the gaps of {@link Evidence}. */
    private final Gaps inputGaps;

    private final Gaps outputGaps;
    private final Activity activity;
    /** For each key, the time at which its newest delivered item was sent; -1 before the first delivery. */
    private final long[] newestDelivered;

    private Output.Content content = new Output.Content(List.of(), false);
    private final Map<String, Long> excludedNanosByFault = new HashMap<>();
    /** The time at which the newest committed item was sent; -1 before the first commit. */
    private long newestCommitted = -1;

    private long delivered;
    private long lastChange;

    /** The history of one item. Times are nanoseconds since the creation of the ledger. */
    private static final class Sent {
        final Item item;
        final int key;
        final int sequence;
        final long sentAt;
        final List<Long> deliveredAt = new ArrayList<>(1);
        long finishedAt = NEVER;
        long committedAt = NEVER;
        /** A later item of its key had already overtaken this missing item when its commit was observed. */
        boolean skippedBeforeCommit;

        boolean committedEarly;
        boolean handedOverInOrder;

        @Nullable
        RecordMetadata written;

        Sent(Item item, int key, int sequence, long sentAt) {
            this.item = item;
            this.key = key;
            this.sequence = sequence;
            this.sentAt = sentAt;
        }
    }

    Ledger(int firstId, int keys, long now) {
        this.firstId = firstId;
        this.start = now;
        this.outcomes = Stream.generate(OutcomeLog::new).limit(keys).toList();
        this.byKey = Stream.<List<Sent>>generate(ArrayList::new).limit(keys).toList();
        this.inputGaps = new Gaps(keys);
        this.outputGaps = new Gaps(keys);
        this.activity = new Activity(keys);
        this.newestDelivered = new long[keys];
        Arrays.fill(newestDelivered, -1);
        inputGaps.start(BEFORE_FAULTS, 0);
        outputGaps.start(BEFORE_FAULTS, 0);
    }

    static String keyName(int key) {
        return "key-" + key;
    }

    /** Adds and returns the next item of a key; empty if the ids are used up. Its outcome is unknown until one is recorded. */
    synchronized Optional<Item> addNextItem(int key, long now) {
        if (items.size() == IDS - 1) {
            return Optional.empty();
        }
        Item item = new Item(firstId + items.size(), keyName(key));
        Sent sent = new Sent(item, key, outcomes.get(key).next(), now - start);
        items.add(sent);
        byKey.get(key).add(sent);
        return Optional.of(item);
    }

    synchronized void recordOutcome(Item item, Outcome outcome, long now) {
        Sent sent = sent(item);
        sent.finishedAt = now - start;
        outcomes.get(sent.key).settle(sent.sequence, outcome);
        if (outcome == Outcome.ACKNOWLEDGED) {
            inputGaps.recordEvent(sent.key, now - start);
            activity.countRecord(Activity.Kind.ACKNOWLEDGED, sent.key, now - start);
        }
    }

    /** Notes the record with which an item went in. */
    synchronized void recordInputMetadata(Item item, RecordMetadata metadata) {
        sent(item).written = metadata.hasOffset() ? metadata : null;
    }

    /** Requires the item to reach the output before the next item of its key, even if that one was sent before this one was accepted. */
    synchronized void markHandedOverInOrder(Item item) {
        sent(item).handedOverInOrder = true;
    }

    /** Marks as committed the items whose input records lie below the committed offsets, so that no restart reads them again. */
    synchronized void recordCommits(Map<TopicPartition, Long> offsets, long now) {
        for (Sent sent : items) {
            RecordMetadata at = sent.written;
            if (at != null
                    && sent.committedAt == NEVER
                    && at.offset() < offsets.getOrDefault(new TopicPartition(at.topic(), at.partition()), 0L)) {
                sent.committedAt = now - start;
                newestCommitted = Math.max(newestCommitted, sent.sentAt);
                sent.skippedBeforeCommit = isSkipped(sent);
            }
        }
    }

    /**
     * Marks the items that were committed ahead of the output: a read that began more than {@code READ_LAG} after their commit still did
     * not have them. Items that the application had skipped before the commit do not count.
     */
    synchronized void markEarlyCommits(long readBegan) {
        items.stream()
                .filter(sent -> sent.deliveredAt.isEmpty()
                        && !sent.skippedBeforeCommit
                        && sent.committedAt < readBegan - start - READ_LAG)
                .forEach(sent -> sent.committedEarly = true);
    }

    /** Whether an item that was sent at or after a time is known to be committed. */
    synchronized boolean hasCommitted(long since) {
        return newestCommitted >= since - start;
    }

    synchronized long committedEarly() {
        return items.stream().filter(sent -> sent.committedEarly).count();
    }

    synchronized boolean wasCommittedEarly(Item item) {
        return sent(item).committedEarly;
    }

    /** Whether the offset that was acknowledged for an item was given to another one too. */
    synchronized boolean wasOverwritten(Item item) {
        RecordMetadata own = sent(item).written;
        return own != null
                && items.stream()
                        .filter(other -> !other.item.equals(item))
                        .map(other -> other.written)
                        .anyMatch(at -> at != null
                                && at.offset() == own.offset()
                                && at.partition() == own.partition()
                                && at.topic().equals(own.topic()));
    }

    /** Whether the input is known to write to a topic. */
    synchronized boolean inputWritesTo(String topic) {
        return items.stream()
                .anyMatch(sent -> sent.written != null && sent.written.topic().equals(topic));
    }

    /**
     * Empty unless a later item of the same key has a lower offset in the partition that the input wrote. Otherwise, the timestamp of this
     * item's record minus that of the overtaking record, in milliseconds; the largest if there are several. A positive value means that the
     * records were already created in the wrong order.
     */
    synchronized OptionalLong overtakenInTopic(Item item) {
        Sent sent = sent(item);
        RecordMetadata own = sent.written;
        return own == null
                ? OptionalLong.empty()
                : byKey.get(sent.key).stream()
                        .skip(sent.sequence)
                        .flatMap(later -> Optional.ofNullable(later.written).stream())
                        .filter(at -> at.topic().equals(own.topic())
                                && at.partition() == own.partition()
                                && at.offset() < own.offset())
                        .mapToLong(at -> own.timestamp() - at.timestamp())
                        .max();
    }

    /**
     * Requires order of each item so far whose record was created more than a margin after that of an item that overtook it. Such a swap is
     * then reported as reordering, although the input calls overlapped.
     */
    synchronized void expectOrderBeyond(Duration margin) {
        items.stream()
                .filter(sent -> overtakenInTopic(sent.item).orElse(0) > margin.toMillis())
                .forEach(sent -> sent.handedOverInOrder = true);
    }

    synchronized long deliveredIn(String topic) {
        return content.entries().stream()
                .filter(entry -> isOwn(entry) && entry.topic().equals(topic))
                .count();
    }

    /** Whether no earlier item of its key came out. */
    synchronized boolean precedesOutput(Item item) {
        Sent sent = sent(item);
        return byKey.get(sent.key).stream().limit(sent.sequence).allMatch(earlier -> earlier.deliveredAt.isEmpty());
    }

    /** Whether an accepted item has yet to come out. */
    synchronized boolean hasMissing() {
        return items.stream().anyMatch(sent -> sent.deliveredAt.isEmpty() && outcome(sent) == Outcome.ACKNOWLEDGED);
    }

    /** The accepted items that are missing, although a later one of their key has come out. */
    synchronized List<Item> skipped() {
        return items.stream()
                .filter(sent -> isSkipped(sent) && outcome(sent) == Outcome.ACKNOWLEDGED)
                .map(sent -> sent.item)
                .toList();
    }

    synchronized boolean wasDelivered(Item item) {
        return !sent(item).deliveredAt.isEmpty();
    }

    private boolean isSkipped(Sent sent) {
        return sent.deliveredAt.isEmpty() && sent.sentAt < newestDelivered[sent.key];
    }

    /** Whether the output has the items of each key in order, also those that overlapped. */
    synchronized boolean isInOrder() {
        int[] last = new int[byKey.size()];
        return content.entries().stream()
                .filter(this::isOwn)
                .map(this::sent)
                .distinct()
                .allMatch(sent -> {
                    boolean inOrder = sent.sequence >= last[sent.key];
                    last[sent.key] = sent.sequence;
                    return inOrder;
                });
    }

    /** Whether, within the last period, an item came out that had waited for longer than that. */
    synchronized boolean isBehind(Duration period, long now) {
        return items.stream()
                .filter(sent -> !sent.deliveredAt.isEmpty())
                .anyMatch(sent -> sent.deliveredAt.get(0)
                        > Math.max(now - start - period.toNanos(), sent.sentAt + period.toNanos()));
    }

    /** Records a read of the whole output. Only the last read is judged, so an item that disappears again counts as lost. */
    synchronized void recordOutput(Output.Content latest, long now) {
        int[] counts = new int[items.size()];
        long own = 0;
        for (Output.Entry entry : latest.entries()) {
            if (isOwn(entry)) {
                own++;
                Sent sent = sent(entry);
                if (++counts[sent.item.id() - firstId] > sent.deliveredAt.size()) {
                    recordDelivery(sent, now - start);
                }
            }
        }
        if (own != delivered) {
            lastChange = now - start;
        }
        delivered = own;
        content = latest;
    }

    private void recordDelivery(Sent sent, long at) {
        sent.deliveredAt.add(at);
        lastChange = at;
        activity.countRecord(Activity.Kind.DELIVERED, sent.key, at);
        if (sent.deliveredAt.size() == 1) {
            outputGaps.recordEvent(sent.key, at);
            newestDelivered[sent.key] = Math.max(newestDelivered[sent.key], sent.sentAt);
        }
    }

    private boolean isOwn(Output.Entry entry) {
        return entry.id() >= firstId && entry.id() < firstId + items.size();
    }

    private Sent sent(Output.Entry entry) {
        return items.get((int) (entry.id() - firstId));
    }

    private Sent sent(Item item) {
        return items.get(item.id() - firstId);
    }

    private Outcome outcome(Sent sent) {
        return outcomes.get(sent.key).outcome(sent.sequence);
    }

    /**
     * Excuses the items before the first delivered one of each key: a consumer with {@code auto.offset.reset=latest} skips what was
     * written before it had its partitions.
     */
    synchronized void excuseStartUp() {
        byKey.forEach(ofKey -> ofKey.stream()
                .takeWhile(sent -> sent.deliveredAt.isEmpty())
                .forEach(sent -> outcomes.get(sent.key).settle(sent.sequence, Outcome.UNKNOWN)));
    }

    synchronized void beginFaultPhase(String fault, long now) {
        inputGaps.mark(fault, now - start);
        outputGaps.mark(fault, now - start);
    }

    /** Takes back the last mark, of a fault that was skipped. */
    synchronized void cancelFaultPhase() {
        inputGaps.unmark();
        outputGaps.unmark();
    }

    /** Ends the measurement of stalls, when the input stops. */
    synchronized void endStallMeasurement(long now) {
        inputGaps.end(now - start);
        outputGaps.end(now - start);
    }

    /** The keys of which no item that was sent at or after a time has been delivered. */
    synchronized List<String> stalledKeys(long since) {
        return IntStream.range(0, newestDelivered.length)
                .filter(key -> newestDelivered[key] < since - start)
                .mapToObj(Ledger::keyName)
                .toList();
    }

    /** How many input calls were in progress at some moment of a period. */
    synchronized long countCallsInProgress(long from, long to) {
        return items.stream()
                .filter(sent -> sent.sentAt <= to - start && sent.finishedAt >= from - start)
                .count();
    }

    synchronized long count(Outcome outcome) {
        return outcomes.stream().mapToLong(log -> log.count(outcome)).sum();
    }

    /** How many items with an outcome were sent at or after a time. */
    synchronized long count(Outcome outcome, long since) {
        return items.stream()
                .filter(sent -> sent.sentAt >= since - start && sent.finishedAt != NEVER && outcome(sent) == outcome)
                .count();
    }

    /** How many items are in the output, with their duplicates. */
    synchronized long delivered() {
        return delivered;
    }

    synchronized Duration sinceLastChange(long now) {
        return Duration.ofNanos(now - start - lastChange);
    }

    synchronized boolean outputIsSet() {
        return content.isSet();
    }

    /** The ids in the output that this check has not sent. */
    synchronized List<Long> foreignIds() {
        return content.entries().stream()
                .filter(entry -> !isOwn(entry))
                .map(Output.Entry::id)
                .toList();
    }

    /** The keys whose items are in several partitions of the output, and so have no order. */
    synchronized List<String> splitKeys() {
        Map<String, Integer> partitions = new HashMap<>();
        return List.copyOf(content.entries().stream()
                .filter(this::isOwn)
                .filter(entry -> partitions.computeIfAbsent(
                                entry.topic() + " " + sent(entry).item.key(), key -> entry.partition())
                        != entry.partition())
                .map(entry -> sent(entry).item.key())
                .collect(Collectors.toCollection(TreeSet::new)));
    }

    /** Finds the lost, duplicated, reordered and aborted items in the last read of the output, each with the fault that it belongs to. */
    synchronized List<DeliveryReport.Problem> problems() {
        Checker checker = new Checker(outcomes);
        List<DeliveryReport.Problem> problems = new ArrayList<>();
        int[] counts = new int[items.size()];
        Map<String, long[]> newestByTopic = new HashMap<>();
        for (Output.Entry entry : content.entries()) {
            if (!isOwn(entry)) {
                continue;
            }
            Sent sent = sent(entry);
            long[] newestSentAtByKey = newestByTopic.computeIfAbsent(entry.topic(), topic -> new long[byKey.size()]);
            // Which copy of the item this entry is, as an index into the times of its deliveries.
            int occurrence = Math.min(counts[sent.item.id() - firstId]++, sent.deliveredAt.size() - 1);
            // An input call that failed may take effect at any later time, so its item has no place in the order.
            // The checker compares the order only within a stream, so such an item gets a stream of its own.
            Object stream = outcome(sent) == Outcome.ACKNOWLEDGED
                    ? new TopicPartition(entry.topic(), entry.partition())
                    : sent.item;
            for (Anomaly.Kind kind : checker.check(sent.key, sent.sequence, stream)) {
                // Overlapping input calls have no order of their own. A swap counts only if the item was handed over in
                // order, or if an item ahead of it in the output was sent after its call had finished.
                if (kind != Anomaly.Kind.REORDERED
                        || sent.handedOverInOrder
                        || newestSentAtByKey[sent.key] >= sent.finishedAt) {
                    long at = sent.deliveredAt.get(occurrence);
                    problems.add(problem(kind, sent, kind == Anomaly.Kind.REORDERED ? overtakenAt(sent, at) : at));
                }
            }
            newestSentAtByKey[sent.key] = Math.max(newestSentAtByKey[sent.key], sent.sentAt);
        }
        for (int key = 0; key < byKey.size(); key++) {
            List<Sent> ofKey = byKey.get(key);
            checker.missing(key)
                    .forEach(sequence -> problems.add(
                            problem(Anomaly.Kind.LOST, ofKey.get(sequence), overtakenAt(ofKey.get(sequence), NEVER))));
        }
        problems.sort(Comparator.comparingInt(problem -> problem.item().id()));
        return problems;
    }

    /**
     * When a later item of the same key was delivered ahead of this one, or {@code arrival} if none was. This time decides which fault a
     * loss or a reordering belongs to, because an item can be in flight when a fault starts, and arrive after its end.
     */
    private long overtakenAt(Sent sent, long arrival) {
        List<Sent> ofKey = byKey.get(sent.key);
        return ofKey.subList(sent.sequence + 1, ofKey.size()).stream()
                .filter(later -> !later.deliveredAt.isEmpty())
                .mapToLong(later -> later.deliveredAt.get(0))
                .filter(at -> at <= arrival)
                .findFirst()
                .orElse(arrival);
    }

    /** Assigns a problem to the last fault that began at or before a time. {@code NEVER} therefore means the last fault of the run. */
    private DeliveryReport.Problem problem(Anomaly.Kind kind, Sent sent, long at) {
        String fault = BEFORE_FAULTS;
        for (Gaps.Phase phase : outputGaps.phases()) {
            fault = phase.beganAt() <= at ? phase.name() : fault;
        }
        return new DeliveryReport.Problem(kind, sent.item, fault);
    }

    /** Subtracts from the stalls of a fault the time for which the check itself held up the application. */
    synchronized void excludeFromStalls(String fault, Duration wait) {
        excludedNanosByFault.put(fault, wait.toNanos());
    }

    /** The longest time without a new item of a key, in each phase. The first phase includes the application's start. */
    synchronized List<DeliveryReport.Stall> stalls() {
        return outputGaps.phases().stream()
                .map(phase -> IntStream.range(0, byKey.size())
                        .mapToObj(key -> new DeliveryReport.Stall(
                                Duration.ofNanos(Math.max(
                                        0,
                                        phase.longest(key).toNanos()
                                                - excludedNanosByFault.getOrDefault(phase.name(), 0L))),
                                keyName(key),
                                phase.name()))
                        .max(Comparator.comparing(DeliveryReport.Stall::duration))
                        .orElseThrow())
                .toList();
    }

    synchronized Chart chart(String title, String subtitle, Map<String, String> problemsByKey) {
        Duration length = inputGaps.length();
        int slices = Chart.slices(length, activity.sliceLength());
        List<Chart.Row> rows = IntStream.range(0, byKey.size())
                .mapToObj(key -> new Chart.Row(
                        keyName(key),
                        inputGaps.longest(key),
                        problemsByKey.getOrDefault(keyName(key), ""),
                        activity.slices(Activity.Kind.ACKNOWLEDGED, key, slices),
                        activity.slices(Activity.Kind.DELIVERED, key, slices)))
                .toList();
        List<Chart.Mark> marks = inputGaps.phases().stream()
                .skip(1)
                .map(phase -> new Chart.Mark(phase.name(), Duration.ofNanos(phase.beganAt())))
                .toList();
        return new Chart(title, subtitle, length, activity.sliceLength(), marks, rows);
    }
}
