// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import io.quorate.internal.admin.LoginWait;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.jspecify.annotations.Nullable;

/**
 * Limits the logins of all clients of one {@link ClientContext} after their password has stopped working, because failed logins can lock a
 * directory account. Thread-safe.
 *
 * <p>The back-off begins when a password has worked, and a diagnosis then finds that every bootstrap server rejects it or is down. A new
 * client could not bootstrap then anyway. A first login is never delayed, and neither is one that a bootstrap server accepts.
 * During the back-off, whoever needs a new client gets that rejection
 * instead, and one caller in each period makes a single test login. The back-off ends when a test is not rejected, or when a config
 * provider has another password. A client that is still connected keeps its sessions, unless it {@linkplain #forbidsNextLoginOf has failed to
 * renew one}.
 */
final class LoginBackoff {
    /**
     * The first period ends shortly before the second attempt of a {@link LoginWait}, and each later attempt also falls shortly after the
     * start of a period. So a run never acts on an old rejection, even if another caller has made the test.
     */
    private static final Duration FIRST_PERIOD = Duration.ofSeconds(8);

    private static final Duration SECOND_PERIOD = Duration.ofSeconds(20);
    private static final Duration LATER_PERIODS = Duration.ofSeconds(30);
    /** The age up to which a rejection satisfies {@link #requireFreshAnswer}. */
    private static final Duration FRESHNESS_LIMIT = Duration.ofSeconds(2);

    private final Time time;
    /** The JAAS value with which a call has last succeeded; null until then, and for a login without a password. */
    private @Nullable Object workingCredentials;
    /** Makes the error for a caller that may not log in; null outside a back-off. */
    private @Nullable Supplier<KafkaException> rejection;

    private long startNanos;
    private long lastTestNanos;
    private long lastTestedPeriod;
    private int testCount;
    private boolean isFreshAnswerRequired;

    LoginBackoff(Time time) {
        this.time = time;
    }

    synchronized void recordWorkingCredentials(Object credentials) {
        workingCredentials = credentials;
    }

    /** Begins the back-off, unless it is running or no password has worked yet. */
    synchronized void begin(Supplier<KafkaException> error) {
        if (rejection == null && workingCredentials != null) {
            rejection = error;
            startNanos = time.nanos();
            recordTest();
        }
    }

    synchronized void end() {
        rejection = null;
    }

    synchronized boolean isRunning() {
        return rejection != null;
    }

    /**
     * Tells whether a client that is still open must be closed now: the back-off is running, and the client has failed to renew a session.
     * Its other sessions will expire too, and each would cost a failed login. Sessions that never expire outlive the password, and are kept.
     * So are all sessions if there is only one bootstrap server, because its rejection may be the fault of one broker.
     */
    BooleanSupplier forbidsNextLoginOf(Map<MetricName, ? extends Metric> clientMetrics, Map<String, Object> settings) {
        LongSupplier failedRenewals = WatchedAdmin.metric(clientMetrics, "failed-reauthentication-total");
        return () -> isRunning()
                && failedRenewals.getAsLong() > 0
                && BootstrapAddresses.validAddressesIn(settings).size() > 1;
    }

    /** Counts a login as the attempt of the present period. */
    synchronized void recordTest() {
        lastTestNanos = time.nanos();
        lastTestedPeriod = period();
        isFreshAnswerRequired = false;
    }

    /** Has the next caller make a test even within a period, unless one has just been made. */
    synchronized void requireFreshAnswer() {
        isFreshAnswerRequired = time.nanos() - lastTestNanos > FRESHNESS_LIMIT.toNanos();
    }

    /**
     * The error with which a caller must fail instead of creating a client; empty if it may create one.
     *
     * @param credentials the JAAS value that the client would get
     * @param isRejected makes one login; it gets a running number, by which it takes the bootstrap servers in turn
     */
    Optional<KafkaException> rejectionOfNewClient(Object credentials, IntPredicate isRejected) {
        Supplier<KafkaException> error;
        int testNumber;
        synchronized (this) {
            if (!credentials.equals(workingCredentials)) {
                end();
            }
            error = rejection;
            if (error == null) {
                return Optional.empty();
            }
            if (period() == lastTestedPeriod && !isFreshAnswerRequired) {
                return Optional.of(error.get());
            }
            recordTest();
            testNumber = testCount++;
        }
        // The lock is not held here, so that a slow broker does not keep other callers beyond their timeouts.
        if (isRejected.test(testNumber)) {
            return Optional.of(error.get());
        }
        end();
        return Optional.empty();
    }

    private long period() {
        Duration afterFirst = Duration.ofNanos(time.nanos() - startNanos).minus(FIRST_PERIOD);
        Duration afterSecond = afterFirst.minus(SECOND_PERIOD);
        if (afterSecond.isNegative()) {
            return afterFirst.isNegative() ? 0 : 1;
        }
        return 2 + afterSecond.dividedBy(LATER_PERIODS);
    }
}
