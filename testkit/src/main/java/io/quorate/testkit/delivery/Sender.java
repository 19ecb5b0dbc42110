// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import io.quorate.testkit.load.WorkloadException;
import io.quorate.testkit.load.internal.history.OutcomeLog.Outcome;
import io.quorate.testkit.time.Time;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.jspecify.annotations.Nullable;

/**
 * Submits items to one application, and records their outcomes in the {@link Ledger}. Each key has a thread that runs {@link #send}. Before
 * each item, until {@link #stop}, these threads read a state that has two independent parts:
 *
 * <ul>
 *   <li>The {@link Overlap} starts as {@code NONE}. For an asynchronous input, {@link StartUp} may change it before the first fault: to
 *       {@code OF_RECORDS}, or to {@code TRIAL} and from there to {@code ORDERED} or back to {@code NONE}.
 *   <li>Each {@link Variation} applies from {@link #begin} to {@link #end}. Without any, all keys send at the full rate.
 * </ul>
 */
final class Sender {
    /** Whether several items of a key may be in flight at once. */
    private enum Overlap {
        /** Each item waits for the answer to the one before, except in a backlog for an input topic. */
        NONE,
        /**
         * Items overlap, because the futures yield record metadata. An item must keep its place in the order if its record was created
         * during the input call, which is not so if a thread pool has queued it.
         */
        OF_RECORDS,
        /** A burst, to see whether the input keeps overlapping items in order. */
        TRIAL,
        /** The trial has shown that the input keeps the order, so items overlap and must keep their places. */
        ORDERED
    }

    /** A temporary change of the traffic. Several may apply at once. */
    enum Variation {
        /** Every second item is written in a transaction that is aborted. */
        ABORTING,
        /** The threads of all keys but the first pause. */
        FIRST_KEY_ONLY,
        /** Only one in {@code SLOWDOWN} items is sent, while the application works off a backlog. */
        SLOW
    }

    static final int BURST = 12;
    private static final int IN_FLIGHT = 32;
    private static final int SLOWDOWN = 4;
    private static final int BACKLOG_SECONDS = 4;
    private static final int MAX_BACKLOG = 500;
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(30);

    private record Call(Item item, Future<?> answer, long deadline, long returnedMillis, Overlap overlap) {}

    private final Time time = Time.system();
    private final Source source;
    private final Ledger ledger;
    private final int keys;
    private final int backlogOfKey;
    private final AtomicInteger backlogsRequested = new AtomicInteger();
    private final Set<Variation> variations = ConcurrentHashMap.newKeySet();
    private volatile Overlap overlap = Overlap.NONE;
    private volatile boolean sending = true;

    /** The topics with {@code LogAppendTime}, whose timestamps do not show when a record was created. */
    private volatile Set<String> appendTimeTopics = Set.of();

    /** The topics of the records whose timestamps are later than the return of their calls. */
    private final Set<String> lateTopics = ConcurrentHashMap.newKeySet();

    private volatile boolean yieldsRecordMetadata;
    private volatile boolean yieldsTasks;
    private volatile @Nullable Throwable lastError;

    Sender(Source source, Ledger ledger, int keys, int itemsPerSecond) {
        this.source = source;
        this.ledger = ledger;
        this.keys = keys;
        this.backlogOfKey = Math.max(1, Math.min(MAX_BACKLOG, BACKLOG_SECONDS * itemsPerSecond) / keys);
    }

    void overlapRecords(Set<String> appendTimeTopics) {
        this.appendTimeTopics = Set.copyOf(appendTimeTopics);
        overlap = Overlap.OF_RECORDS;
    }

    void beginTrial() {
        overlap = Overlap.TRIAL;
    }

    /** Lets items overlap from now on if the output has kept their order, and returns whether it has. */
    boolean endTrial() {
        overlap = ledger.isInOrder() ? Overlap.ORDERED : Overlap.NONE;
        return overlap == Overlap.ORDERED;
    }

    void begin(Variation variation) {
        variations.add(variation);
    }

    void end(Variation variation) {
        variations.remove(variation);
    }

    void stop() {
        sending = false;
    }

    boolean yieldsRecordMetadata() {
        return yieldsRecordMetadata;
    }

    @Nullable
    Throwable lastError() {
        return lastError;
    }

    /** Makes each key's thread send a few seconds' worth of items without a pause, and returns the total number of these items. */
    int addBacklog() {
        backlogsRequested.incrementAndGet();
        return backlogOfKey * keys;
    }

    void send(int key, Duration interval) throws InterruptedException {
        Deque<Call> calls = new ArrayDeque<>();
        int burstLeft = BURST;
        int backlogLeft = 0;
        int backlogsBegun = 0;
        for (int count = 0; sending; count++) {
            if ((variations.contains(Variation.FIRST_KEY_ONLY) && key > 0)
                    || (variations.contains(Variation.SLOW) && count % SLOWDOWN != 0)) {
                collectAnswers(calls, 0, time.nanos());
                time.sleep(interval);
                continue;
            }
            long began = time.nanos();
            Item item = ledger.addNextItem(key, began)
                    .orElseThrow(() -> new WorkloadException(
                            "A delivery check sends fewer than " + Ledger.IDS + " items. Lower itemsPerSecond.", null));
            Overlap mode = overlap;
            try {
                if (variations.contains(Variation.ABORTING) && count % 2 == 0 && source instanceof TopicSource topic) {
                    topic.putAndAbort(item);
                    ledger.recordOutcome(item, Outcome.ABORTED, time.nanos());
                } else {
                    Future<?> answer = source.put(item);
                    calls.add(new Call(
                            item,
                            answer,
                            time.nanos() + ANSWER_TIMEOUT.toNanos(),
                            time.now().toEpochMilli(),
                            mode));
                }
            } catch (InterruptedException e) {
                throw e;
            } catch (Exception | AssertionError e) {
                recordFailed(item, e);
            }
            if (backlogsBegun < backlogsRequested.get()) {
                backlogsBegun = backlogsRequested.get();
                backlogLeft = backlogOfKey;
            }
            // The items of a backlog and of the trial's burst follow each other without a pause.
            boolean atOnce = backlogLeft-- > 0 || (mode == Overlap.TRIAL && --burstLeft > 0);
            long next = atOnce ? began : began + interval.toNanos();
            // Whether the next item may be sent before this one is answered. An input topic always allows that in a
            // backlog, because the check's own idempotent producer keeps the order.
            boolean overlaps = (atOnce && source instanceof TopicSource)
                    || (mode == Overlap.OF_RECORDS ? yieldsRecordMetadata : mode != Overlap.NONE);
            collectAnswers(calls, overlaps ? IN_FLIGHT - 1 : 0, next);
            time.sleep(Duration.ofNanos(next - time.nanos()));
        }
        collectAnswers(calls, 0, time.nanos());
    }

    /**
     * Records the answers to the calls, oldest first. Waits for answers until the time {@code until}, and beyond it while more than
     * {@code maxInFlight} calls are left. A call that is unanswered at its own deadline counts as failed.
     */
    private void collectAnswers(Deque<Call> calls, int maxInFlight, long until) throws InterruptedException {
        while (!calls.isEmpty()) {
            Call call = calls.getFirst();
            boolean mayStayInFlight = calls.size() <= maxInFlight && until - call.deadline() < 0;
            try {
                long left = (mayStayInFlight ? until : call.deadline()) - time.nanos();
                recordAccepted(call, call.answer().get(Math.max(0, left), TimeUnit.NANOSECONDS));
            } catch (TimeoutException e) {
                if (mayStayInFlight) {
                    return;
                }
                recordFailed(call.item(), e);
            } catch (ExecutionException | RuntimeException | AssertionError e) {
                recordFailed(call.item(), e);
            }
            calls.removeFirst();
        }
    }

    private void recordAccepted(Call call, @Nullable Object result) {
        Optional<RecordMetadata> written = metadata(result);
        boolean inOrder = call.overlap() == Overlap.ORDERED;
        if (written.isPresent()) {
            yieldsRecordMetadata = true;
            inOrder |= judgeHandedOverInOrder(call, written.get());
            ledger.recordInputMetadata(call.item(), written.get());
        }
        if (inOrder) {
            ledger.markHandedOverInOrder(call.item());
        }
        ledger.recordOutcome(call.item(), Outcome.ACKNOWLEDGED, time.nanos());
    }

    /**
     * Whether an item must keep its place in the order. Only evidence of a thread pool excuses a swap: a record that was created after its
     * call had returned or, with {@code LogAppendTime}, a future that is an executor's task. Also notes this evidence for
     * {@link #isPooled}.
     */
    private boolean judgeHandedOverInOrder(Call call, RecordMetadata written) {
        if (call.answer().getClass().getName().startsWith(RecordMetadata.class.getPackageName())) {
            return true; // the producer's own future, so it had the record when the call returned
        }
        boolean isTask = call.answer() instanceof FutureTask || call.answer() instanceof ForkJoinTask;
        if (isTask) {
            yieldsTasks = true;
        }
        boolean isLate = written.timestamp() > call.returnedMillis();
        if (isLate) {
            lateTopics.add(written.topic());
        }
        return (written.hasTimestamp() && !isLate) || (!isTask && appendTimeTopics.contains(written.topic()));
    }

    /** Whether a record seems to have been created after its call had returned. */
    boolean isPooled() {
        return lateTopics.stream().anyMatch(topic -> yieldsTasks || !appendTimeTopics.contains(topic));
    }

    private void recordFailed(Item item, Throwable e) {
        lastError = e instanceof ExecutionException && e.getCause() != null ? e.getCause() : e;
        ledger.recordOutcome(item, Outcome.UNKNOWN, time.nanos());
    }

    /** Returns the metadata in the result of a plain producer's future, or in Spring's {@code SendResult}. */
    private static Optional<RecordMetadata> metadata(@Nullable Object result) {
        try {
            Object found = result == null || result instanceof RecordMetadata
                    ? result
                    : result.getClass().getMethod("getRecordMetadata").invoke(result);
            return found instanceof RecordMetadata metadata ? Optional.of(metadata) : Optional.empty();
        } catch (ReflectiveOperationException e) {
            return Optional.empty();
        }
    }
}
