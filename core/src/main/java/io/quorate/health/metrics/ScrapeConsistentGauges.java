// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.noop.NoopGauge;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * The gauges in one registry. Their updates wait for running scrapes, so that a scrape sees the values of a single poll.
 *
 * <p>A registry reads its meters one by one, so this class infers scrapes from the reads of each thread. A scrape begins when Prometheus
 * announces it or, with other registries, at a thread's first read. It is over once it has read every gauge, or reads one again.
 *
 * <p>Every wait is limited: a thread that reads only a single gauge delays an update by about a second at most.
 *
 * <p>Thread-safe.
 */
final class ScrapeConsistentGauges {
    /** The longest wait. It exceeds the pause between two reads of a scrape, even on a busy processor. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(1);

    /** An extra wait, which exceeds the time that a scrape needs after it has read the last gauge. */
    private static final Duration SCRAPE_TAIL = Duration.ofMillis(10);

    private final MeterRegistry registry;
    private final Time time;
    private final BooleanSupplier blind;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition ended = lock.newCondition();
    private final Condition changed = lock.newCondition();
    private final Set<Meter.Id> known = new HashSet<>();
    private final Map<Thread, Scrape> running = new HashMap<>();
    private final Runnable removeScrapeCallback;
    private boolean changing;

    /**
     * @param blind whether the last snapshot is too old; evaluated once for each scrape
     */
    ScrapeConsistentGauges(MeterRegistry registry, Time time, BooleanSupplier blind) {
        this.registry = registry;
        this.time = time;
        this.blind = blind;
        this.removeScrapeCallback = PrometheusScrapes.onScrapeStart(registry, this::onScrapeStart);
    }

    /** Computes the value of a gauge, given whether the last snapshot is too old to be reported. */
    @FunctionalInterface
    interface Value {
        double when(boolean blind);
    }

    private static final class Scrape {
        private final boolean blind;
        private final Set<Object> read = new HashSet<>();
        private long lastRead;
        private boolean complete;

        private Scrape(boolean blind, long begun) {
            this.blind = blind;
            this.lastRead = begun;
        }
    }

    /** Registers a gauge. To be called within {@link #change}. */
    Meter.Id register(String name, String help, Tags tags, Value value) {
        Gauge gauge = Gauge.builder(name, () -> read(value))
                .description(help)
                .tags(tags)
                .strongReference(true)
                .register(registry);
        // A MeterFilter of the application may deny the gauge. No scrape will read it then.
        if (!(gauge instanceof NoopGauge)) {
            known.add(gauge.getId());
        }
        return gauge.getId();
    }

    /** Removes a gauge. To be called within {@link #change}. */
    void remove(Meter.Id gauge) {
        registry.remove(gauge);
        known.remove(gauge);
    }

    /** Waits a limited time for running scrapes to end, and then runs a change of gauges or values while no gauge can be read. */
    void change(Runnable change) {
        lock.lock();
        try {
            changing = true;
            running.remove(Thread.currentThread());
            awaitScrapes();
            change.run();
        } finally {
            running.clear();
            changing = false;
            changed.signalAll();
            lock.unlock();
        }
    }

    /** Stops listening for the scrapes of Prometheus. */
    void close() {
        removeScrapeCallback.run();
    }

    private void awaitScrapes() {
        try {
            long left = MAX_WAIT.toNanos();
            while (left > 0 && running.values().stream().anyMatch(this::isInProgress)) {
                left = ended.awaitNanos(left);
            }
            long rest = SCRAPE_TAIL.toNanos();
            while (rest > 0 && !running.isEmpty()) {
                rest = ended.awaitNanos(rest);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isInProgress(Scrape scrape) {
        return !scrape.complete && time.nanos() - scrape.lastRead < MAX_WAIT.toNanos();
    }

    /**
     * Called when Prometheus begins a scrape. Ends this thread's previous scrape, lets a pending change go first, and tracks the new one.
     */
    private void onScrapeStart() {
        lock.lock();
        try {
            running.remove(Thread.currentThread());
            ended.signalAll();
            long left = MAX_WAIT.toNanos();
            while (left > 0 && changing) {
                left = changed.awaitNanos(left);
            }
            trackNewScrape();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            lock.unlock();
        }
    }

    private Scrape trackNewScrape() {
        Scrape scrape = new Scrape(blind.getAsBoolean(), time.nanos());
        running.put(Thread.currentThread(), scrape);
        return scrape;
    }

    private double read(Value value) {
        lock.lock();
        try {
            Scrape scrape = running.get(Thread.currentThread());
            if (scrape == null || scrape.read.contains(value)) {
                scrape = trackNewScrape();
            }
            scrape.read.add(value);
            scrape.lastRead = time.nanos();
            if (scrape.read.size() >= known.size()) {
                scrape.complete = true;
                ended.signalAll();
            }
            return value.when(scrape.blind);
        } finally {
            lock.unlock();
        }
    }
}
