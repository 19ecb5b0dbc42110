// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.github.resilience4j.core.IntervalFunction;
import io.quorate.error.OperationInterruptedException;
import io.quorate.health.ClusterHealth;
import io.quorate.health.TopicReadiness;
import io.quorate.health.TopicReadiness.Status;
import io.quorate.internal.poll.Poller;
import io.quorate.internal.text.Text;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the health of a cluster continuously, with its own clients and short timeouts, on daemon threads. It changes nothing in the
 * cluster. The result of each poll is called a <i>snapshot</i>.
 *
 * <pre>{@code
 * try (HealthMonitor monitor = HealthMonitor.builder(adminConfigs)
 *         .listener(event -> LOGGER.info(event.describe()))
 *         .start()) {
 *     monitor.readiness();
 * }
 * }</pre>
 *
 * <p>The monitor behaves as follows:
 *
 * <ol>
 *   <li>{@link #latest()}, {@link #liveness()} and {@link #readiness()} never block, regardless of the state of the cluster.
 *   <li>Unknown state is never reported as healthy. A snapshot lists the data that could not be read, and the readiness check fails if the
 *       snapshot is too old.
 *   <li>The monitor survives a full outage. After three polls without a response, it stops reading the cluster. At each poll, it then only
 *       tries to connect to a bootstrap server, or sends a small admin request instead. It sends that request less and less often, but at
 *       least once in about six poll intervals. Reading resumes when either succeeds. However, if the monitor's login or certificate was
 *       rejected, connecting is not enough: reading resumes only when the admin request succeeds.
 *   <li>The monitor creates a new client if the old one does not recover from an outage. While every bootstrap address refuses connections,
 *       the monitor keeps its client closed, so that kafka-clients does not log connection errors.
 *   <li>Configs and log dirs are read at longer intervals, and immediately for new topics and brokers. A snapshot reports how old each part
 *       of its data is.
 * </ol>
 *
 * <p>Brokers, the quorum, topics and reassignments are read at every poll. So are groups, with a second client, unless their last read
 * is still running; see {@link HealthSnapshot#groupsReadAt()}. While ACLs hide all groups, the pause between their reads increases to
 * {@code configInterval}. Once per
 * {@link HealthMonitorBuilder#logDirInterval logDirInterval}, the monitor reads the log dirs and checks whether ACLs hide any topics. Once
 * per {@link HealthMonitorBuilder#configInterval configInterval}, it reads configs, features, open transactions and the upload progress of
 * tiered storage. If the read of transactions or of tiered storage fails or finds a problem, the monitor repeats that read at the next
 * poll. While the problem lasts, the pause between these reads increases to a maximum of {@code logDirInterval}.
 *
 * <p>A monitor that is limited to {@linkplain HealthMonitorBuilder#topics named topics} reads neither transactions nor tiered storage. At
 * every poll, it reads the principal's permissions on the named topics. It also rereads the configs of each named topic that has an
 * out-of-sync replica. Permissions on groups and transactional ids are not checked.
 *
 * <p>While ZooKeeper is down, a dead broker stays listed. On a cluster with ZooKeeper, the monitor therefore contacts each broker at
 * every poll, and is {@code UNKNOWN} once a listed broker has not responded for 18 s. A monitor that is limited to named topics contacts
 * only their in-sync replicas. This needs no ACL, but with kafka-clients before 4.2 it may open a short connection.
 *
 * <p>The brokers' certificates are read without a login, every 30 polls, or every 3 polls while one is expiring.
 *
 * <p>Thread-safe.
 */
public final class HealthMonitor implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(HealthMonitor.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);
    private static final String CLOSED = "the monitor was closed";

    private final ClusterSource source;
    private final MonitorSettings settings;
    private final Time time;
    private final MonitorCycle cycle;
    private final Listeners listeners;
    private final Predicate<ClusterHealth> readyWhile;
    private final Optional<OwnTopics> ownTopics;
    private final Thread thread;

    private volatile @Nullable Latest latest;
    private volatile MonitorCounters counters = new MonitorCounters(0, 0, 0, 0, 0);

    /** When the monitor's thread last made progress, by the monotonic clock. {@link #liveness()} fails if that is too long ago. */
    private volatile long lastProgressNanos;

    private volatile boolean closed;

    /** What the last poll threw; null if it ended normally. An unreachable cluster does not make a poll throw. */
    private volatile @Nullable Throwable lastPollFailure;

    /** A snapshot, and when its poll started by the monotonic clock. */
    private record Latest(HealthSnapshot snapshot, Optional<TopicReadiness> topics, long startNanos) {}

    HealthMonitor(
            ClusterSource source, MonitorSettings settings, Listeners listeners, Predicate<ClusterHealth> readyWhile) {
        this.source = source;
        this.settings = settings;
        this.time = settings.time();
        this.cycle = new MonitorCycle(source, settings);
        this.listeners = listeners;
        this.readyWhile = readyWhile;
        this.ownTopics = source.ownTopics().map(topics -> new OwnTopics(topics, source, settings.interval()));
        this.lastProgressNanos = time.nanos();
        this.thread = new Thread(this::run, "quorate-health-monitor");
        this.thread.setDaemon(true);
    }

    /**
     * Returns a builder.
     *
     * @param adminConfigs how to reach the cluster, as for {@code Admin.create}; timeouts that these configs do not set are derived from
     *     {@link HealthMonitorBuilder#callTimeout}. With kafka-clients 3.9 or {@code metadata.recovery.strategy=none}, the monitor sets
     *     {@code metadata.max.age.ms} to at most 5 s, because such a client is stuck once all brokers that it knows are down
     * @return the builder
     */
    public static HealthMonitorBuilder builder(Map<String, Object> adminConfigs) {
        return new HealthMonitorBuilder(adminConfigs);
    }

    HealthMonitor startThread() {
        thread.start();
        return this;
    }

    /**
     * {@return the last snapshot; empty until the first poll has finished} If polls are slow, the snapshot may be old; see {@link #age}.
     * Never waits.
     */
    public Optional<HealthSnapshot> latest() {
        return Optional.ofNullable(latest).map(Latest::snapshot);
    }

    /** {@return the time since the start of the poll that produced the last snapshot; empty if there is no snapshot yet} Never waits. */
    public Optional<Duration> age() {
        return Optional.ofNullable(latest).map(last -> Duration.ofNanos(Math.max(0, time.nanos() - last.startNanos())));
    }

    /** {@return the time between the starts of two consecutive polls} */
    public Duration pollInterval() {
        return settings.interval();
    }

    /**
     * {@return whether the monitor itself works, regardless of the state of the cluster} The check fails if the monitor is closed, or if
     * its thread has ended or is stuck. Use this method for a liveness endpoint, which determines whether the application is restarted.
     * Never waits.
     */
    public ProbeAnswer liveness() {
        if (closed) {
            return ProbeAnswer.no(CLOSED);
        }
        if (!thread.isAlive()) {
            return ProbeAnswer.no("the monitor thread is not running");
        }
        Duration silent = Duration.ofNanos(time.nanos() - lastProgressNanos);
        return silent.compareTo(settings.stuckAfter()) > 0
                ? ProbeAnswer.no("the monitor thread has made no progress for " + Text.elapsed(silent)
                        + ": a listener may be stuck")
                : ProbeAnswer.yes("the monitor polls the cluster every "
                        + settings.interval().toMillis() + " ms");
    }

    /**
     * {@return whether the cluster can be used} Use this method for a readiness endpoint. It never waits. The check fails if there is no
     * snapshot, if the last snapshot is older than three poll intervals, if {@link HealthMonitorBuilder#readyWhile} rejects that snapshot,
     * or if {@link #topicReadiness()} is {@code DOWN}.
     */
    public ProbeAnswer readiness() {
        Latest last = latest;
        if (last == null) {
            return ProbeAnswer.no(describeMissingSnapshot());
        }
        Optional<String> outdated = reasonIfOutdated(last);
        if (outdated.isPresent()) {
            return ProbeAnswer.no(outdated.get());
        }
        ClusterHealth health = last.snapshot().health();
        String reasons = MonitorCycle.describeCauses(health, Long.MAX_VALUE);
        String verdict = "the cluster is " + health.status() + (reasons.isEmpty() ? "" : ": " + reasons);
        if (!readyWhile.test(health)) {
            return ProbeAnswer.no(verdict);
        }
        return last.topics()
                .filter(topics -> topics.status() == Status.DOWN)
                .map(topics -> ProbeAnswer.no(topics.reason()))
                .orElseGet(() -> ProbeAnswer.yes(verdict));
    }

    /**
     * {@return whether the topics that you passed to {@link HealthMonitorBuilder#topics} can be used, by the rules of
     * {@link TopicReadiness#of}} The result is empty if the monitor was built without topics. Never waits.
     *
     * <p>The status is {@code UNKNOWN} before the first poll, and {@code DOWN} if the cluster is unreachable, the last snapshot is older
     * than three poll intervals, or the monitor is closed.
     *
     * <p>If the cluster reports authorized operations (since Kafka 2.3), the principal's permissions also affect the status. A topic is
     * {@code DOWN} if the principal had READ or WRITE at an earlier poll and has neither now. A topic is {@code UNKNOWN} if the principal
     * lost one of the two permissions and kept the other. It is also {@code UNKNOWN} if the principal never had either permission, because
     * the application's clients may use another principal.
     */
    public Optional<TopicReadiness> topicReadiness() {
        Latest last = latest;
        if (last == null) {
            return ownTopics.map(
                    _ -> new TopicReadiness(closed ? Status.DOWN : Status.UNKNOWN, describeMissingSnapshot()));
        }
        return last.topics()
                .map(topics -> reasonIfOutdated(last)
                        .map(reason -> new TopicReadiness(Status.DOWN, reason))
                        .orElse(topics));
    }

    private String describeMissingSnapshot() {
        return closed ? CLOSED : "the cluster has not been read yet" + pollFailureSuffix();
    }

    /** Returns why the last snapshot must not be used: the monitor is closed, or the snapshot is too old. Empty if it can be used. */
    private Optional<String> reasonIfOutdated(Latest last) {
        if (closed) {
            return Optional.of(CLOSED);
        }
        Duration age = Duration.ofNanos(time.nanos() - last.startNanos());
        return age.compareTo(settings.staleAfter()) > 0
                ? Optional.of("the last snapshot is " + Text.elapsed(age) + " old, and the limit is "
                        + settings.staleAfter().toMillis() + " ms" + pollFailureSuffix())
                : Optional.empty();
    }

    private String pollFailureSuffix() {
        Throwable last = lastPollFailure;
        return last == null ? "" : ": a poll failed with " + last;
    }

    /** {@return the monitor's counters as they were after the last poll} Never waits. */
    public MonitorCounters counters() {
        return counters;
    }

    /**
     * Adds a listener, which is notified of every poll that finishes from now on.
     *
     * @param listener the listener
     */
    public void addListener(HealthListener listener) {
        listeners.add(listener);
    }

    /**
     * Removes a listener. It may still be notified of a poll whose events are being delivered.
     *
     * @param listener the listener; one that was not added is ignored
     */
    public void removeListener(HealthListener listener) {
        listeners.remove(listener);
    }

    /** Stops polling, closes the client and waits up to 10 s for the monitor's thread to end. Listeners get no further events. */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        if (!thread.isAlive()) {
            source.close();
            return;
        }
        thread.interrupt();
        if (Thread.currentThread() != thread) {
            try {
                thread.join(CLOSE_TIMEOUT.toMillis());
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** The body of the monitor's thread: polls until the monitor is closed or the thread is interrupted, and then closes the clients. */
    private void run() {
        IntervalFunction jittered = IntervalFunction.ofRandomized(settings.interval(), 0.1);
        try {
            while (!closed) {
                long startNanos = time.nanos();
                pollAndCatchFailure();
                Duration restOfInterval = Duration.ofMillis(jittered.apply(1)).minusNanos(time.nanos() - startNanos);
                // Check the flag before pausing, because a listener may have swallowed the interruption from close().
                if (!closed) {
                    Duration usualPause =
                            restOfInterval.compareTo(settings.minPause()) < 0 ? settings.minPause() : restOfInterval;
                    Poller.pause(
                            time,
                            ownTopics.map(own -> own.takeNextPause(usualPause)).orElse(usualPause),
                            "the next poll");
                }
            }
        } catch (OperationInterruptedException _) {
            if (!closed) {
                LOGGER.warn("The health monitor was interrupted and has stopped.");
            }
        } finally {
            cycle.stopBackgroundReads();
            // Clear the interrupt flag, because an interrupted thread could not wait for its client to close.
            Thread.interrupted();
            source.close();
        }
    }

    private void pollAndCatchFailure() {
        try {
            pollOnce();
            lastPollFailure = null;
        } catch (OperationInterruptedException e) {
            throw e;
        } catch (Throwable e) {
            // This thread has no caller to report to. If the failure keeps polls from storing a snapshot, the last one
            // becomes too old, and readiness() fails with this cause.
            lastPollFailure = e;
            logPollFailure(e);
        }
    }

    private static void logPollFailure(Throwable e) {
        try {
            LOGGER.error("Reading the cluster failed; the monitor continues.", e);
        } catch (RuntimeException | Error again) {
            // Logging can fail too, for example without memory. readiness() can still report the cause.
            e.addSuppressed(again);
        }
    }

    /** Polls once and notifies the listeners. */
    void pollOnce() {
        lastProgressNanos = time.nanos();
        MonitorCycle.PollResult result = cycle.poll();
        long startNanos = time.nanos() - result.snapshot().collectedIn().toNanos();
        latest =
                new Latest(result.snapshot(), ownTopics.map(own -> own.updateReadiness(result.snapshot())), startNanos);
        lastProgressNanos = time.nanos();
        if (!closed) {
            listeners.deliver(result.events(), result.snapshot());
        }
        counters = cycle.counters(listeners.failureCount());
        lastProgressNanos = time.nanos();
    }
}
