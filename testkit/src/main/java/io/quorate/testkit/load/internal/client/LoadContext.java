// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load.internal.client;

import io.quorate.testkit.load.internal.history.Activity;
import io.quorate.testkit.load.internal.history.Failures;
import io.quorate.testkit.load.internal.history.Gaps;
import io.quorate.testkit.load.internal.history.Latencies;
import io.quorate.testkit.load.internal.history.LoadHistory;
import io.quorate.testkit.load.internal.history.LoadTimings;
import io.quorate.testkit.load.internal.history.RecordCodec;
import io.quorate.testkit.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/**
 * The state that the threads of one workload share: the history and timings that they record, and the flags that tell them to stop sending
 * or reading. Partitions are identified by their index in the {@link LoadHistory}.
 */
public final class LoadContext {
    static final Duration BACKOFF = Duration.ofMillis(200);

    private final Time time;
    private final LoadHistory history;
    private final List<RecordCodec> codecs;
    private final Gaps ackGaps;
    /** For each partition, when the newest of its acknowledged records was due. */
    private final Map<Integer, Long> newestAcknowledged = new ConcurrentHashMap<>();

    private final Gaps deliveryGaps;
    private final Activity activity;
    private final Failures failures = new Failures();
    private final Latencies ackLatencies = new Latencies();
    private final Latencies readLatencies = new Latencies();
    private final AtomicBoolean sending = new AtomicBoolean(true);
    private final AtomicBoolean reading = new AtomicBoolean(true);
    private final AtomicBoolean readingPaused = new AtomicBoolean();

    public LoadContext(Time time, LoadHistory history, List<RecordCodec> codecs) {
        this.time = time;
        this.history = history;
        this.codecs = List.copyOf(codecs);
        this.ackGaps = new Gaps(history.size());
        this.deliveryGaps = new Gaps(history.size());
        this.activity = new Activity(history.size());
    }

    public Time time() {
        return time;
    }

    public LoadHistory history() {
        return history;
    }

    public List<RecordCodec> codecs() {
        return codecs;
    }

    public RecordCodec codec(int partition) {
        return codecs.get(partition);
    }

    public Gaps ackGaps() {
        return ackGaps;
    }

    /** Returns the gaps between deliveries to the group. */
    public Gaps deliveryGaps() {
        return deliveryGaps;
    }

    /** Starts the measurement of gaps and activity, with its first named phase. */
    public void begin(String phase) {
        long now = time.nanos();
        ackGaps.start(phase, now);
        deliveryGaps.start(phase, now);
    }

    /** Ends the current phase, and begins one with this name. Gaps are reported for each phase. */
    public void mark(String phase) {
        long now = time.nanos();
        ackGaps.mark(phase, now);
        deliveryGaps.mark(phase, now);
    }

    /** Ends the measurement of gaps and activity, which ignore later acknowledgements and deliveries. It stops no thread. */
    public void end() {
        long now = time.nanos();
        ackGaps.end(now);
        deliveryGaps.end(now);
    }

    /** Returns the timings, and resets the latency histograms. Call it once, after recording has ended. */
    public LoadTimings drainTimings() {
        return new LoadTimings(ackGaps, deliveryGaps, activity, ackLatencies.drain(), readLatencies.drain());
    }

    public Failures failures() {
        return failures;
    }

    public Latencies ackLatencies() {
        return ackLatencies;
    }

    public Latencies readLatencies() {
        return readLatencies;
    }

    boolean isSending() {
        return sending.get();
    }

    boolean isReading() {
        return reading.get();
    }

    boolean isReadingPaused() {
        return readingPaused.get();
    }

    public void pauseReading() {
        readingPaused.set(true);
    }

    public void resumeReading() {
        readingPaused.set(false);
    }

    public void stopSending() {
        sending.set(false);
    }

    public void stopReading() {
        reading.set(false);
    }

    public void recordFailure(String client, String operation, Throwable error) {
        failures.add(client, operation, error, time.nanos());
    }

    /** Records the final acknowledgement of a record that was due at the given time. In a transaction, that is the commit's. */
    public void recordAcknowledgement(int partition, long dueNanos) {
        long now = time.nanos();
        ackGaps.recordEvent(partition, now);
        recordActivity(Activity.Kind.ACKNOWLEDGED, partition, now);
        ackLatencies.record(now - dueNanos);
        newestAcknowledged.merge(partition, dueNanos, Math::max);
    }

    /** Returns the partitions in which no record that was due after this time has been acknowledged. */
    public List<TopicPartition> silentSince(long nanos) {
        return IntStream.range(0, history.size())
                .filter(index -> newestAcknowledged.getOrDefault(index, nanos) <= nanos)
                .mapToObj(index -> history.partition(index).partition())
                .toList();
    }

    /** Records that the group received a record that was due at the given time. */
    public void recordDelivery(int partition, long dueNanos, long now) {
        deliveryGaps.recordEvent(partition, now);
        recordActivity(Activity.Kind.DELIVERED, partition, now);
        readLatencies.record(now - dueNanos);
    }

    private void recordActivity(Activity.Kind kind, int partition, long now) {
        if (ackGaps.isRunning()) {
            activity.countRecord(kind, partition, now - ackGaps.startedAt());
        }
    }
}
