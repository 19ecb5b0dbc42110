// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import io.quorate.internal.admin.Deadline;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.jspecify.annotations.Nullable;

/**
 * One Kafka client of an {@link AdminConnection}, with a thread that polls the client's metrics and decides when the client is <i>down</i>.
 * Down is final: the connection sends its next call to a successor, and this client is closed once it is <i>idle</i>, that is, once it has
 * no pending call of the library and the time reserved by {@link #keepOpenFor} has passed. Thread-safe.
 *
 * <p>Left open, a client that can connect to nothing floods the log, and one whose login is refused repeats it every second.
 * {@link #watchUntilClosed} and {@link #awaitNextPoll} have the rules.
 */
final class WatchedAdmin {
    private static final long POLL_INTERVAL_MILLIS = 150;
    /**
     * How many polls must find failed connection attempts before the client is down. A client tries all the brokers that it knows before it
     * pauses, so failures in several polls show that no broker accepts connections.
     */
    private static final int FAILED_POLLS_UNTIL_DOWN = 3;

    /**
     * A new client fails about three logins at once. For calls that are less than this far apart, one client that stays open therefore
     * fails fewer logins than a new client for each call.
     */
    private static final Duration LINGER_AFTER_FAILED_LOGIN = Duration.ofSeconds(5);

    /** One failed login may be the fault of one broker, after which Kafka's client tries another. */
    static final int FAILED_LOGINS_UNTIL_GIVING_UP = 2;
    /** Much shorter than a failed login, whose answer a broker delays by 100 ms, so that the client is stopped before its next one. */
    static final long FAILED_LOGIN_POLL_MILLIS = 10;

    final Admin admin;
    final ClusterIdGuard clusterIdGuard = new ClusterIdGuard(this);

    /**
     * How long each request of the library reserves this client: half a second, or five seconds if its predecessor was marked as down for a
     * failed login while idle, less than five seconds before this client was created.
     */
    final Duration linger;

    // Kafka's metrics count a socket as open from the start of an attempt to connect, as created only once that attempt
    // has succeeded, and as closed in either case. So a refused attempt adds only to the closed ones.
    private final LongSupplier openConnections;
    private final LongSupplier createdConnections;
    private final LongSupplier closedConnections;
    private final LongSupplier failedLogins;
    /** The connections whose first login has not ended, plus those that were lost during it. */
    private final LongSupplier unfinishedLogins;
    /** See {@link LoginBackoff#forbidsNextLoginOf}. */
    private final BooleanSupplier isNextLoginForbidden;
    /** The number of futures of the library's calls that have not completed. */
    private final AtomicInteger pendingFutures = new AtomicInteger();

    private final AtomicInteger pendingWrites = new AtomicInteger();

    private final CountDownLatch closed = new CountDownLatch(1);
    /** The client is not idle before this deadline has passed. Guarded by this object. */
    private Deadline reservedUntil = Deadline.after(Duration.ZERO);
    /** Runs for five seconds after the idle client was marked as down for a failed login. Only the successor reads it. */
    private volatile Deadline recentLoginFailure = Deadline.after(Duration.ZERO);

    /** Whether a {@link LoginBackoff} has kept this client from being replaced. Its failed logins then begin no second one. */
    volatile boolean hasHadBackoff;

    /** Whether the client is closed because of its failed logins. Guarded by this object. */
    private boolean lockedOut;
    /** The threads between {@link #beginSending} and {@link #endSending}. Guarded by this object. */
    private int sendingThreads;

    /** A client that has tried no connection by then has given up resolving its bootstrap hosts. */
    private volatile Deadline resolveDeadline = Deadline.NONE;

    private volatile boolean down = true;
    /** Whether a call of the library has succeeded on this client. An application's own calls do not count. */
    private volatile boolean hasSucceeded;
    /** The number of failed logins at the time of the latest successful call of the library. */
    private volatile long failedLoginsAtLastSuccess;

    private volatile long unfinishedLoginsAtLastSuccess;
    /** The client is closed for failed logins no earlier than this, because the end of an application's call is not tracked. */
    private volatile Deadline reservedByApplicationUntil = Deadline.after(Duration.ZERO);

    /** The client counts as down until {@link #markUpAndWatch} is called. */
    WatchedAdmin(Admin admin, @Nullable WatchedAdmin predecessor, LoginBackoff backoff, Map<String, Object> settings) {
        this.admin = admin;
        this.isNextLoginForbidden = backoff.forbidsNextLoginOf(admin.metrics(), settings);
        this.linger = predecessor == null || predecessor.recentLoginFailure.hasPassed()
                ? BootstrapCheck.BRIEF_LIMIT
                : LINGER_AFTER_FAILED_LOGIN;
        this.openConnections = metric(admin.metrics(), "connection-count");
        this.createdConnections = metric(admin.metrics(), "connection-creation-total");
        this.closedConnections = metric(admin.metrics(), "connection-close-total");
        this.failedLogins = failedLogins(admin.metrics());
        LongSupplier failedFirstLogins = metric(admin.metrics(), "failed-authentication-total");
        LongSupplier successfulFirstLogins = metric(admin.metrics(), "successful-authentication-total");
        this.unfinishedLogins = () ->
                createdConnections.getAsLong() - failedFirstLogins.getAsLong() - successfulFirstLogins.getAsLong();
    }

    /**
     * Marks the client as usable, and starts the watcher thread if the client {@linkplain AdminClients#rebootstraps rebootstraps}. Any
     * other client is not marked as down for an outage: it logs little, and it would find brokers again whose addresses a successor does not know.
     */
    void markUpAndWatch(
            boolean rebootstraps, boolean usesOAuthTokens, boolean usesPassword, BooleanSupplier hasNewSettings) {
        down = false;
        if (rebootstraps) {
            Thread thread = new Thread(
                    () -> watchUntilClosed(usesOAuthTokens, usesPassword, hasNewSettings), "quorate-admin-watch");
            thread.setDaemon(true);
            thread.start();
        }
    }

    /** Has the client replaced at the next call, although it is connected. */
    void markDown() {
        down = true;
    }

    /** For a client that resolves its bootstrap hosts in the background: it is down if it has tried no connection after this time. */
    void expectConnectionAttemptWithin(Duration resolveTimeout) {
        resolveDeadline = Deadline.after(resolveTimeout);
    }

    boolean isDown() {
        if (!down && resolveDeadline.hasPassed() && !hasTriedToConnect()) {
            down = true;
        }
        return down;
    }

    private boolean hasTriedToConnect() {
        return openConnections.getAsLong() > 0
                || createdConnections.getAsLong() > 0
                || closedConnections.getAsLong() > 0;
    }

    /** Whether the client has an open socket, and has established a connection at least once. A first attempt alone does not count. */
    boolean isConnected() {
        return openConnections.getAsLong() > 0 && createdConnections.getAsLong() > 0;
    }

    long connectionsClosed() {
        return closedConnections.getAsLong();
    }

    long connectionsOpened() {
        return createdConnections.getAsLong();
    }

    /**
     * Whether the client has had more than one lost connection or failed attempt to connect, and no call of the library has succeeded on it
     * yet.
     */
    boolean neverWorked() {
        return !hasSucceeded && closedConnections.getAsLong() > 1;
    }

    /** Keeps the client open until this future of a library call has completed, and records a success. */
    void keepOpenUntilDone(KafkaFuture<?> call) {
        pendingFutures.incrementAndGet();
        var _ = call.whenComplete((value, error) -> {
            if (error == null) {
                hasSucceeded = true;
                failedLoginsAtLastSuccess = failedLogins.getAsLong();
                unfinishedLoginsAtLastSuccess = unfinishedLogins.getAsLong();
            }
            pendingFutures.decrementAndGet();
        });
    }

    /** Like {@link #keepOpenUntilDone}, for a write. */
    void keepOpenUntilWritten(KafkaFuture<?> write) {
        keepOpenUntilDone(write);
        pendingWrites.incrementAndGet();
        var _ = write.whenComplete((_, _) -> pendingWrites.decrementAndGet());
    }

    /**
     * Keeps the client open for at least this long from now: for an application's call, whose end is not tracked, or between the library's
     * calls.
     */
    synchronized void keepOpenFor(Duration time) {
        reservedUntil = reservedUntil.timeLeft().compareTo(time) < 0 ? Deadline.after(time) : reservedUntil;
    }

    /** Like {@link #keepOpenFor}, for an application's call. */
    synchronized void keepOpenForApplication(Duration time) {
        keepOpenFor(time);
        reservedByApplicationUntil = reservedUntil;
    }

    /** Keeps the client open while a request of the library is handed to it. Throws if it has been closed for its failed logins. */
    synchronized void beginSending() {
        if (lockedOut) {
            throw rejectedLogin();
        }
        keepOpenFor(linger);
        sendingThreads++;
    }

    synchronized void endSending() {
        sendingThreads--;
    }

    synchronized boolean isLockedOut() {
        return lockedOut;
    }

    /** The error for a failed login that only the metrics have shown. */
    static SaslAuthenticationException rejectedLogin() {
        return new SaslAuthenticationException("Authentication failed: the brokers rejected the login.");
    }

    boolean hasFailedLoginSinceSuccess() {
        return hasSucceeded && failedLogins.getAsLong() > failedLoginsAtLastSuccess;
    }

    /**
     * Marks the client as down, and returns true, if it has worked and has now lost all its sessions to failed logins, or the back-off
     * forbids its next login. The library's pending calls are no reason to keep it: one that already waits for its broker would have the
     * login repeated until its timeout. A session that is left is kept for a pending write, however, which a broker may be applying and
     * which would be reported as a failed login.
     */
    synchronized boolean markDownIfLockedOut() {
        lockedOut = hasSucceeded
                && (hasLostAllSessions() || (isNextLoginForbidden.getAsBoolean() && pendingWrites.get() == 0))
                && sendingThreads == 0
                && reservedByApplicationUntil.hasPassed();
        if (lockedOut) {
            down = true;
        }
        return lockedOut;
    }

    /** Such a client tries one broker after another without a pause, so it may never be seen without an open socket. */
    private boolean hasLostAllSessions() {
        return failedLogins.getAsLong() - failedLoginsAtLastSuccess >= FAILED_LOGINS_UNTIL_GIVING_UP
                && openConnections.getAsLong()
                        <= Math.max(0, unfinishedLogins.getAsLong() - unfinishedLoginsAtLastSuccess);
    }

    /** Waits for the next poll, and returns false once the client is closed. Meanwhile, it closes a client whose password is rejected. */
    private boolean awaitNextPoll(boolean usesPassword) throws InterruptedException {
        Deadline poll = Deadline.after(Duration.ofMillis(POLL_INTERVAL_MILLIS));
        while (usesPassword && hasFailedLoginSinceSuccess() && !poll.hasPassed() && !isClosed()) {
            if (markDownIfLockedOut()) {
                close(Duration.ZERO);
            }
            var _ = closed.await(FAILED_LOGIN_POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
        return !closed.await(poll.timeLeft().toMillis(), TimeUnit.MILLISECONDS);
    }

    private synchronized boolean isIdle() {
        return pendingFutures.get() == 0 && reservedUntil.hasPassed();
    }

    void closeIfIdle() {
        if (isIdle()) {
            close(Duration.ZERO);
        }
    }

    boolean isClosed() {
        return closed.getCount() == 0;
    }

    /**
     * Closes Kafka's client. If the client never worked, it does not wait for pending calls, which their callers may already have given up.
     */
    void close(Duration timeout) {
        admin.close(neverWorked() && pendingFutures.get() > 0 ? Duration.ZERO : timeout);
        closed.countDown();
    }

    /**
     * The loop of the watcher thread. It marks a client without an open socket as down if it can connect to nothing, and in two cases after
     * a failed login. From then on, it closes the client as soon as the client is idle.
     *
     * @param hasNewSettings whether a successor would get other settings from the config providers; false while a predecessor of this
     *     client is still open
     */
    private void watchUntilClosed(boolean usesOAuthTokens, boolean usesPassword, BooleanSupplier hasNewSettings) {
        long handledFailedLogins = 0;
        long createdAtLastPoll = 0;
        long closedAtLastPoll = 0;
        int failedPolls = 0;
        try {
            while (awaitNextPoll(usesPassword)) {
                if (isDown()) {
                    closeIfIdle();
                } else if (openConnections.getAsLong() == 0
                        && failedLogins.getAsLong() > failedLoginsAtLastSuccess
                        && !usesOAuthTokens
                        && isIdle()) {
                    // A login has failed since the last successful call, and no call needs the client. Left open, it
                    // would repeat the login every second. The next branch explains why OAuth is exempt.
                    recentLoginFailure = Deadline.after(LINGER_AFTER_FAILED_LOGIN);
                    down = true;
                } else if (openConnections.getAsLong() == 0 && failedLogins.getAsLong() > handledFailedLogins) {
                    // A login has failed since this branch last ran, but the client is busy, uses OAuth tokens, or has
                    // had a successful call since. So only new settings justify a successor. A busy client would go on
                    // logging in beside its successor. An OAuth client renews its token in the background, whereas a
                    // successor would fetch one under Kafka's JVM-wide lock.
                    handledFailedLogins = failedLogins.getAsLong();
                    failedPolls = 0;
                    down = hasNewSettings.getAsBoolean();
                } else if (createdConnections.getAsLong() > createdAtLastPoll) {
                    // A node has accepted a connection since the last poll, so this is no outage.
                    failedPolls = 0;
                } else if (openConnections.getAsLong() == 0
                        && closedConnections.getAsLong() > closedAtLastPoll
                        && ++failedPolls == FAILED_POLLS_UNTIL_DOWN) {
                    // No socket is open, and one has closed since the last poll, which counts as a failed attempt to
                    // connect. This is the third such poll, and no node has accepted a connection in between.
                    down = true;
                }
                createdAtLastPoll = createdConnections.getAsLong();
                closedAtLastPoll = closedConnections.getAsLong();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Reads how many logins of a client have failed, on new connections and on those whose session had expired. */
    static LongSupplier failedLogins(Map<MetricName, ? extends Metric> metrics) {
        LongSupplier firstLogins = metric(metrics, "failed-authentication-total");
        LongSupplier repeatedLogins = metric(metrics, "failed-reauthentication-total");
        return () -> firstLogins.getAsLong() + repeatedLogins.getAsLong();
    }

    /** Reads the current value of one of the client's metrics. A missing metric is always 1, so that such a client counts as connected. */
    static LongSupplier metric(Map<MetricName, ? extends Metric> metrics, String name) {
        return metrics.values().stream()
                .filter(metric -> metric.metricName().name().equals(name))
                .findFirst()
                .<LongSupplier>map(metric -> () -> ((Number) metric.metricValue()).longValue())
                .orElse(() -> 1);
    }
}
