// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.quorate.health.monitor.HealthEvent;
import io.quorate.health.monitor.HealthListener;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.health.monitor.HealthSnapshot;
import io.quorate.internal.unit.Durations;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Exposes a cluster's health as Micrometer meters, for Prometheus or any other Micrometer backend. A {@link HealthMonitor} polls the
 * cluster, and each poll produces a snapshot.
 *
 * <ul>
 *   <li>A scrape reads all values from the latest snapshot, and never queries the cluster.
 *   <li>An unknown value is never reported as 0. Instead, the value is NaN or its series is omitted, and {@code kafka_health_status} shows
 *       that data is missing. If the metadata quorum is unreadable or has no leader, the brokers' metadata may be stale. In that case,
 *       values that indicate a problem are still reported, but values that look healthy are reported as unknown.
 *   <li>The number of series is bounded. A topic has its own series only while it has a problem; {@code topic="__total__"} covers all
 *       topics. Series that are omitted because of a limit set on the builder are counted in {@code kafka_health_series_left_out}. Meters
 *       of topics, groups and brokers that no longer exist are removed.
 * </ul>
 *
 * <p>Alert rules and a dashboard for these meters are in {@code io/quorate/health/quorate-alerts.yml} and {@code quorate-dashboard.json} on
 * the class path; {@code io.quorate.deploy.PrometheusRules} and {@code GrafanaDashboard} render them for one cluster.
 *
 * <p>This class needs {@code io.micrometer:micrometer-core}, which is an optional dependency. Thread-safe.
 */
public final class ClusterMetrics implements MeterBinder, AutoCloseable {
    private static final Duration BLIND_AFTER = Duration.ofMinutes(1);

    private final Tags common;
    private final Limits limits;
    private final SnapshotFreshness freshness;
    private final Source source;
    private final GroupSamples groups = new GroupSamples();
    private final HealthListener listener = new Listener();
    private final Object lock = new Object();
    private final List<RegistryMeters> bound = new ArrayList<>();
    private final List<HealthEvent> events = new ArrayList<>();
    private Samples last = SnapshotSamples.allUnknown();
    private boolean closed;

    private ClusterMetrics(Builder builder) {
        this.source = builder.source;
        this.common = builder.common;
        this.limits = new Limits(builder.maxTopics, builder.maxGroups, builder.maxPartitions);
        this.freshness = new SnapshotFreshness(builder.time, builder.blindAfter);
    }

    /**
     * Returns a builder.
     *
     * @param monitor the source of snapshots and events; the caller closes it
     * @return the builder
     */
    public static Builder builder(HealthMonitor monitor) {
        Duration threePolls = monitor.pollInterval().multipliedBy(3);
        return new Builder(
                new Source(monitor::addListener, monitor::removeListener, monitor::latest),
                threePolls.compareTo(BLIND_AFTER) > 0 ? threePolls : BLIND_AFTER);
    }

    /** Returns a builder for any source of snapshots, so that tests need no monitor. */
    static Builder builder(Source source) {
        return new Builder(source, BLIND_AFTER);
    }

    /**
     * The source of snapshots and events, normally a {@link HealthMonitor}.
     *
     * @param add registers a listener
     * @param remove unregisters a listener
     * @param latest returns the last snapshot
     */
    record Source(
            Consumer<HealthListener> add, Consumer<HealthListener> remove, Supplier<Optional<HealthSnapshot>> latest) {}

    /**
     * Registers the meters. It may be called for several registries.
     *
     * @param registry the registry to add the meters to
     * @throws IllegalStateException if the meters are already in that registry, or if this instance is closed
     */
    @Override
    public void bindTo(MeterRegistry registry) {
        synchronized (lock) {
            if (closed) {
                throw new IllegalStateException(
                        "Cannot register meters: this ClusterMetrics is closed. Build a new one.");
            }
            if (bound.stream().anyMatch(meters -> meters.isOf(registry))) {
                throw new IllegalStateException(
                        "The meters are already registered in " + registry + ". Bind each registry only once.");
            }
            bound.add(new RegistryMeters(registry, common, limits, freshness.copy(), last));
        }
    }

    /** Removes all meters from all registries and stops listening to the monitor, which keeps running. */
    @Override
    public void close() {
        source.remove().accept(listener);
        synchronized (lock) {
            closed = true;
            bound.forEach(RegistryMeters::clear);
            bound.clear();
        }
    }

    private void publish(HealthSnapshot snapshot) {
        Samples samples = SnapshotSamples.of(snapshot, limits, groups);
        synchronized (lock) {
            freshness.update(snapshot);
            last = samples;
            bound.forEach(meters -> meters.publish(snapshot, samples, events));
            events.clear();
        }
    }

    /** Buffers an event. Events arrive before the snapshot that they belong to, and are published with it. */
    private void bufferEvent(HealthEvent event) {
        synchronized (lock) {
            events.add(event);
        }
    }

    private final class Listener implements HealthListener {
        @Override
        public void onEvent(HealthEvent event) {
            bufferEvent(event);
        }

        @Override
        public void onSnapshot(HealthSnapshot snapshot) {
            publish(snapshot);
        }
    }

    /** Builds {@link ClusterMetrics}. Not thread-safe. */
    public static final class Builder {
        private final Source source;
        private Tags common = Tags.empty();
        private int maxTopics = 200;
        private int maxGroups = 500;
        private int maxPartitions = 1000;
        private Duration blindAfter;
        private Time time = Time.system();

        private Builder(Source source, Duration blindAfter) {
            this.source = source;
            this.blindAfter = blindAfter;
        }

        /**
         * Sets the tag {@code cluster} of all meters. If not set, there is no such tag: an application that monitors one cluster needs
         * none.
         *
         * @param name the name of the cluster, such as {@code ClusterTopology.name()}
         * @return this builder
         */
        public Builder cluster(String name) {
            this.common = Tags.of("cluster", Objects.requireNonNull(name, "name"));
            return this;
        }

        /**
         * Sets how many topics have their own series in a meter. The topics with the most unhealthy partitions have priority. The default
         * is 200.
         *
         * @param topics the maximum number of topics; must not be negative
         * @return this builder
         */
        public Builder maxTopics(int topics) {
            this.maxTopics = notNegative("maxTopics", topics);
            return this;
        }

        /**
         * Sets how many groups have their own series. The default is 500. If there are more groups, they are ranked by these criteria, and
         * each criterion only breaks the ties of the previous one:
         *
         * <ol>
         *   <li>Groups that the monitor has seen active (with members, or consuming) in the last 24 hours come first. Activity from before
         *       the monitor started does not count.
         *   <li>Stalled, stopped or rewound groups come first.
         *   <li>Groups that were active more recently come first.
         *   <li>Groups with a larger lag on a single partition come first.
         * </ol>
         *
         * @param groups the maximum number of groups; must not be negative
         * @return this builder
         */
        public Builder maxGroups(int groups) {
            this.maxGroups = notNegative("maxGroups", groups);
            return this;
        }

        /**
         * Sets how many partitions have their own ISR change counters. Partitions get counters in the order in which their ISRs first
         * change. The default is 1000.
         *
         * @param partitions the maximum number of partitions; must not be negative
         * @return this builder
         */
        public Builder maxPartitions(int partitions) {
            this.maxPartitions = notNegative("maxPartitions", partitions);
            return this;
        }

        /**
         * Sets the maximum age of the latest snapshot. If the snapshot is older, values are reported as unknown. The default is three poll
         * intervals of the monitor or one minute, whichever is longer.
         *
         * @param age the maximum age; must be positive
         * @return this builder
         */
        public Builder blindAfter(Duration age) {
            this.blindAfter = Durations.requirePositive("blindAfter", age);
            return this;
        }

        /**
         * Sets the clock. The default is the system clock.
         *
         * @param clock the clock of the monitor
         * @return this builder
         */
        public Builder time(Time clock) {
            this.time = Objects.requireNonNull(clock, "clock");
            return this;
        }

        /** {@return the metrics, which listen to the monitor from now on} They are not yet bound to a registry. */
        public ClusterMetrics build() {
            ClusterMetrics metrics = new ClusterMetrics(this);
            source.add().accept(metrics.listener);
            source.latest().get().ifPresent(metrics::publish);
            return metrics;
        }

        private static int notNegative(String name, int value) {
            if (value < 0) {
                throw new IllegalArgumentException(name + " must be 0 or more, but is " + value);
            }
            return value;
        }
    }
}
