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

/** Puts the items of each key in, and records their outcomes. Each key has a thread that runs {@link #send}. */
final class Sender {
    /** How the items of a key may overlap. */
    enum Overlap {
        /** Each waits for the one before. */
        NONE,
        /**
         * Once a future has yielded a record's metadata. An item keeps its place in the order if its record was created during the
         * call, which is not so if a thread pool has queued it.
         */
        OF_RECORDS,
        /** A burst, to see whether the input keeps overlapping items in order. */
        TRIAL,
        /** The trial has shown that it does. */
        ORDERED
    }

    static final int BURST = 12;
    private static final int IN_FLIGHT = 32;
    private static final int SLOWDOWN = 4;
    private static final int BACKLOG_SECONDS = 4;
    private static final int MAX_BACKLOG = 500;
    private static final Duration ANSWER = Duration.ofSeconds(30);

    private record Call(Item item, Future<?> answer, long deadline, long returnedMillis, Overlap overlap) {}

    private final Time time = Time.system();
    private final Source source;
    private final Ledger ledger;
    private final int keys;
    private final int backlogOfKey;
    private final AtomicInteger backlogs = new AtomicInteger();
    volatile Overlap overlap = Overlap.NONE;
    volatile boolean sending = true;
    volatile boolean aborting;
    volatile boolean firstKeyOnly;
    volatile boolean slow;
    volatile boolean yieldsRecords;

    /** The topics with {@code LogAppendTime}, whose timestamps do not show when a record was created. */
    volatile Set<String> appendTimeTopics = Set.of();

    /** The topics of the records whose timestamps are later than the return of their calls. */
    private final Set<String> lateTopics = ConcurrentHashMap.newKeySet();

    private volatile boolean yieldsTasks;

    volatile @Nullable Throwable error;

    Sender(Source source, Ledger ledger, int keys, int itemsPerSecond) {
        this.source = source;
        this.ledger = ledger;
        this.keys = keys;
        this.backlogOfKey = Math.max(1, Math.min(MAX_BACKLOG, BACKLOG_SECONDS * itemsPerSecond) / keys);
    }

    /** Lets the items of some seconds go in without a pause, and returns their number. */
    int addBacklog() {
        backlogs.incrementAndGet();
        return backlogOfKey * keys;
    }

    void send(int key, Duration interval) throws InterruptedException {
        Deque<Call> calls = new ArrayDeque<>();
        int burst = BURST;
        int backlog = 0;
        int backlogsBegun = 0;
        for (int count = 0; sending; count++) {
            if ((firstKeyOnly && key > 0) || (slow && count % SLOWDOWN != 0)) {
                collect(calls, 0, time.nanos());
                time.sleep(interval);
                continue;
            }
            long began = time.nanos();
            Item item = ledger.next(key, began)
                    .orElseThrow(() -> new WorkloadException(
                            "A delivery check sends fewer than " + Ledger.IDS + " items. Lower itemsPerSecond.", null));
            Overlap now = overlap;
            try {
                if (aborting && count % 2 == 0 && source instanceof TopicSource topic) {
                    topic.putAndAbort(item);
                    ledger.finished(item, Outcome.ABORTED, time.nanos());
                } else {
                    Future<?> answer = source.put(item);
                    calls.add(new Call(
                            item,
                            answer,
                            time.nanos() + ANSWER.toNanos(),
                            time.now().toEpochMilli(),
                            now));
                }
            } catch (InterruptedException e) {
                throw e;
            } catch (Exception | AssertionError e) {
                failed(item, e);
            }
            if (backlogsBegun < backlogs.get()) {
                backlogsBegun = backlogs.get();
                backlog = backlogOfKey;
            }
            boolean atOnce = backlog-- > 0 || (now == Overlap.TRIAL && --burst > 0);
            long next = atOnce ? began : began + interval.toNanos();
            boolean overlaps = (atOnce && source instanceof TopicSource)
                    || (now == Overlap.OF_RECORDS ? yieldsRecords : now != Overlap.NONE);
            collect(calls, overlaps ? IN_FLIGHT - 1 : 0, next);
            time.sleep(Duration.ofNanos(next - time.nanos()));
        }
        collect(calls, 0, time.nanos());
    }

    /** Records the answers that arrive until a time, and goes on while more than {@code open} calls are left. */
    private void collect(Deque<Call> calls, int open, long until) throws InterruptedException {
        while (!calls.isEmpty()) {
            Call call = calls.getFirst();
            boolean mayLeave = calls.size() <= open && until - call.deadline() < 0;
            try {
                long left = (mayLeave ? until : call.deadline()) - time.nanos();
                accepted(call, call.answer().get(Math.max(0, left), TimeUnit.NANOSECONDS));
            } catch (TimeoutException e) {
                if (mayLeave) {
                    return;
                }
                failed(call.item(), e);
            } catch (ExecutionException | RuntimeException | AssertionError e) {
                failed(call.item(), e);
            }
            calls.removeFirst();
        }
    }

    private void accepted(Call call, @Nullable Object result) {
        Optional<RecordMetadata> written = metadata(result);
        boolean inOrder = call.overlap() == Overlap.ORDERED;
        if (written.isPresent()) {
            yieldsRecords = true;
            inOrder |= keepsItsPlace(call, written.get());
            ledger.written(call.item(), written.get());
        }
        if (inOrder) {
            ledger.handedOverInOrder(call.item());
        }
        ledger.finished(call.item(), Outcome.ACKNOWLEDGED, time.nanos());
    }

    /** Only evidence of a thread pool excuses a swap: the record's creation time, or else the type of the future. */
    private boolean keepsItsPlace(Call call, RecordMetadata written) {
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

    private void failed(Item item, Throwable e) {
        error = e instanceof ExecutionException && e.getCause() != null ? e.getCause() : e;
        ledger.finished(item, Outcome.UNKNOWN, time.nanos());
    }

    /** Of a plain producer, or of Spring's {@code SendResult}. */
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
