// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.claim;

import io.quorate.cluster.Claim;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.LoginWait;
import io.quorate.internal.text.Reasons;
import io.quorate.internal.text.Text;
import io.quorate.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A claim that this process holds, and renews on a thread of its own. It uses the system's clock, because brokers do. Thread-safe.
 *
 * <p>The order of the log decides. A grant or a renewal counts only when its record has been read back in time, from a log that still has the
 * previous one, and no rival with a lower token was live at its timestamp. ADR 18 has the safety argument.
 */
public final class Lease implements AutoCloseable {
    public static final Duration DEFAULT_EXPIRY = Duration.ofSeconds(30);

    private static final Logger LOGGER = LoggerFactory.getLogger(Lease.class);
    private static final Time CLOCK = Time.system();
    private static final Duration LONGEST_INTERVAL = Duration.ofSeconds(5);
    private static final Duration AFTER_FAILURE = Duration.ofMillis(250);

    private final ClaimLog log;
    private final Claim claim;
    private final Duration expiry;
    private final Duration term;
    private final Predicate<Claim> isRival;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final AtomicLong lapses = new AtomicLong();
    private final Thread keeper = new Thread(this::keep, "quorate-claim");
    private volatile Producer<String, String> producer;
    private volatile ClaimLog.@Nullable Position confirmed;
    private volatile long token = ClaimRecord.FIRST;
    private volatile Moment renewed = Moment.now();
    private volatile boolean persistent;
    private volatile boolean broken;
    private volatile @Nullable String lapse;
    private volatile @Nullable KafkaException failure;

    /** Both clocks: the monotonic one may stand still while a virtual machine is suspended, and the other may be set back. */
    private record Moment(long nanos, Instant time) {
        static Moment now() {
            return new Moment(CLOCK.nanos(), CLOCK.now());
        }

        boolean isOlderThan(Duration age) {
            return CLOCK.nanos() - nanos >= age.toNanos() || !CLOCK.now().isBefore(time.plus(age));
        }
    }

    /** The lease, or else the claims that are in its way. */
    public record Attempt(Optional<Lease> lease, List<Claim> rivals) {}

    private Lease(ClaimLog log, Claim claim, Duration expiry, Predicate<Claim> isRival) {
        this.log = log;
        this.claim = claim.withId(Long.toUnsignedString(UUID.randomUUID().getLeastSignificantBits(), 36));
        this.expiry = expiry;
        // The holder gives up a little early, because the clock of the next leader may be ahead.
        this.term = expiry.minus(expiry.dividedBy(30));
        this.isRival = isRival;
        this.producer = log.producer(expiry);
        keeper.setDaemon(true);
    }

    /** Takes a claim unless a rival is live. Throws a {@code KafkaException} if the log cannot be read or written. */
    public static Attempt take(ClaimLog log, Claim claim, Duration expiry, Predicate<Claim> isRival) {
        // Reading first keeps a standby that asks again and again from writing.
        List<Claim> rivals = log.claims().stream().filter(isRival).toList();
        if (!rivals.isEmpty()) {
            return new Attempt(Optional.empty(), rivals);
        }
        Lease lease = new Lease(log, claim, expiry, isRival);
        try {
            var unused = log.leaderKnownTo(lease.producer); // connecting does not count against the expiry
            lease.renewed = Moment.now();
            ClaimLog.Position written = lease.write();
            rivals = lease.confirm(written, lease.renewed);
            log.expired(Instant.ofEpochMilli(written.timestamp())).forEach(lease::remove);
            if (rivals.isEmpty() && lease.loss().isPresent()) {
                throw new TimeoutException("the claim ended before it could be granted");
            }
        } catch (RuntimeException e) {
            // The record may have been written, so the keeper removes it.
            lease.closing.countDown();
            lease.keeper.start();
            throw e;
        }
        lease.keeper.start();
        if (rivals.isEmpty()) {
            return new Attempt(Optional.of(lease), rivals);
        }
        lease.close();
        return new Attempt(Optional.empty(), rivals);
    }

    /** Writes a claim in the background, as soon as that is possible and whoever else has one. */
    public static Lease announce(ClaimLog log, Claim claim, Duration expiry) {
        Lease lease = new Lease(log, claim, expiry, other -> false);
        lease.persist();
        lease.keeper.start();
        return lease;
    }

    public static Duration checkedExpiry(Duration expiry) {
        if (expiry.compareTo(Duration.ofSeconds(3)) < 0 || expiry.compareTo(Duration.ofDays(30)) > 0) {
            throw new IllegalArgumentException("Expected an expiry between 3 s and 30 days, found " + expiry);
        }
        return expiry;
    }

    /** Keeps writing the claim after a lapse, for work that cannot stop half-way. The lapse is still reported. */
    public void persist() {
        persistent = true;
    }

    public String id() {
        return claim.id();
    }

    public long token() {
        return token;
    }

    public boolean isBroken() {
        return broken;
    }

    /** Changes whenever somebody else may have taken the claim, but not during an outage of the log, in which nobody can. */
    public synchronized long lapses() {
        return lapses.get() + (failure == null && (broken || renewed.isOlderThan(term)) ? 1 : 0);
    }

    /** Why the claim is not held any more. A claim that was lost once stays lost. */
    public synchronized Optional<String> loss() {
        if (broken) {
            return Optional.of("an operator has broken it");
        }
        if (lapse == null && renewed.isOlderThan(term)) {
            KafkaException cause = failure;
            lapse = Reasons.concat(
                    "it was not renewed for " + Text.duration(term),
                    cause == null
                            ? "; this process may have been paused"
                            : Reasons.concat(": ", AdminErrors.reason(cause)));
        }
        return closing.getCount() == 0 || log.isClosed() ? Optional.of("it was closed") : Optional.ofNullable(lapse);
    }

    /** Appends a record without meaning, and returns its offset. Whoever reads past it has seen all that was written before this call. */
    public long barrier() {
        return log.send(producer, log.key("barrier"), null).offset();
    }

    private ClaimLog.Position write() {
        RecordMetadata written = log.send(producer, log.key(id()), new ClaimRecord(claim, expiry, token).write());
        token = token == ClaimRecord.FIRST ? written.offset() : token;
        return new ClaimLog.Position(written.offset(), written.timestamp());
    }

    /** Extends the claim from a moment before the write, or notes its loss. Returns the earlier rivals. */
    private List<Claim> confirm(ClaimLog.Position written, Moment before) {
        ClaimLog.View view = log.readBack(producer, id(), written);
        List<Claim> rivals = view.live().stream()
                .filter(other -> other.token() < token && !other.claim().id().equals(id()))
                .map(ClaimRecord::claim)
                .filter(isRival)
                .toList();
        ClaimLog.Position previous = confirmed;
        boolean intact =
                view.own().contains(written) && (previous == null || view.own().contains(previous));
        synchronized (this) {
            broken = view.broken();
            // Asking notes a lapse before the renewal hides it.
            if (loss().isEmpty() && !(intact && rivals.isEmpty())) {
                lapse = intact
                        ? "an earlier claim is live: " + rivals.get(0).describe()
                        : "its record is gone; the topic was recreated or truncated, or another tool found it expired";
            }
            if (!intact || renewed.isOlderThan(term)) {
                lapses.incrementAndGet();
            }
            confirmed = written;
            renewed = before;
        }
        return rivals;
    }

    private void keep() {
        Duration interval = Collections.min(List.of(expiry.dividedBy(6), LONGEST_INTERVAL));
        Duration pause = token == ClaimRecord.FIRST ? Duration.ZERO : interval;
        try {
            while (!closing.await(pause.toMillis(), TimeUnit.MILLISECONDS)
                    && !broken
                    && !log.isClosed()
                    && (persistent || loss().isEmpty())) {
                pause = renew() ? interval : AFTER_FAILURE;
                if (LoginWait.failureIn(failure).isPresent()) {
                    // Attempts can lock an account, and an open producer makes one every second.
                    producer.close(Duration.ZERO);
                    pause = renewed.isOlderThan(term) ? DEFAULT_EXPIRY : interval;
                }
            }
            if (closing.getCount() == 0 || !log.isClosed()) {
                remove(log.key(id()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    private boolean renew() {
        try {
            if (failure != null) {
                // The producer may know only brokers that are gone or cut off.
                log.findBrokers();
                Producer<String, String> failed = producer;
                producer = log.producer(expiry);
                failed.close(Duration.ZERO);
            }
            Moment before = Moment.now();
            var unused = confirm(write(), before);
            failure = null;
        } catch (KafkaException e) {
            if (failure == null) {
                LOGGER.warn(
                        "Could not renew the claim on {}; trying again: {}", claim.subject(), AdminErrors.reason(e));
            }
            failure = e;
        }
        return failure == null;
    }

    private void remove(String key) {
        try {
            var unused = log.send(producer, key, null);
        } catch (KafkaException | IllegalStateException e) { // a failed login closes the producer
            LOGGER.debug("Could not remove claim {}, which will expire", key, e);
        }
    }

    /** Releases the claim. In an outage this returns after a few seconds, and the claim expires. */
    @Override
    public void close() {
        closing.countDown();
        try {
            keeper.join(LONGEST_INTERVAL.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
