// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.claim;

import io.quorate.cluster.Claim;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.LoginWait;
import io.quorate.internal.text.Text;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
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
 * A claim that this process holds, and renews on a thread of its own. {@code Claims} takes one for a run or a user, so that two tools do
 * not work on the same nodes at once, and a topic journal takes one to show that its owner is alive. The holder asks {@link #checkForLoss} or
 * {@link #lapseCount()} whether it may go on. If the process dies, the renewals stop and the claim expires.
 *
 * <p>A grant and a renewal are the same step: note the time, append the claim to the {@link ClaimLog}, and read the log back. The step
 * starts a new <em>term</em>, the time for which the holder trusts its claim. It counts only if:
 *
 * <ol>
 * <li>the log has the new record and the holder's previous one, and no operator has broken the claim;
 * <li>no rival with a lower token (the offset of a claim's first record) is live at the new record's timestamp;
 * <li>the current term has not ended.
 * </ol>
 *
 * <p>Otherwise the claim is refused, or lost for good. The package's description has the safety argument. The lease always uses the
 * system's clock, because the brokers' timestamps decide on expiry. Thread-safe.
 */
public final class Lease implements AutoCloseable {
    public static final Duration DEFAULT_EXPIRY = Duration.ofSeconds(30);

    private static final Logger LOGGER = LoggerFactory.getLogger(Lease.class);
    private static final Time CLOCK = Time.system();
    private static final Duration MAX_RENEWAL_INTERVAL = Duration.ofSeconds(5);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(250);

    private final ClaimLog log;
    private final Duration expiry;
    private final Duration term;
    private final Predicate<Claim> isRival;
    private final CountDownLatch closeRequested = new CountDownLatch(1);
    /** How many renewals came after the end of the term, or found a record of this claim missing. */
    private final AtomicLong countedLapses = new AtomicLong();

    private final Thread renewalThread = new Thread(this::renewUntilEnded, "quorate-claim");
    private volatile Claim claim;
    private volatile Producer<String, String> producer;
    private volatile ClaimLog.@Nullable Position lastConfirmedPosition;
    private volatile long token = ClaimRecord.NO_TOKEN_YET;
    private volatile Moment termStart = Moment.now();
    private volatile boolean renewsAfterLoss;
    private volatile boolean broken;
    private volatile List<Claim> expiredPredecessors = List.of();
    /** Why the claim was lost, other than by being broken or closed. Once set, it is never cleared. */
    private volatile @Nullable Loss lossReason;

    private volatile @Nullable KafkaException renewalFailure;

    /**
     * A reading of both clocks, which is old as soon as either says so. The monotonic clock may stand still while a virtual machine is
     * suspended, and the wall clock may be set back.
     */
    private record Moment(long nanos, Instant time) {
        static Moment now() {
            return new Moment(CLOCK.nanos(), CLOCK.now());
        }

        boolean isOlderThan(Duration age) {
            return CLOCK.nanos() - nanos >= age.toNanos() || !CLOCK.now().isBefore(time.plus(age));
        }
    }

    /** The outcome of {@link #take}: the lease if the claim was granted, or else the rival claims that are in its way. */
    public record Attempt(Optional<Lease> lease, List<Claim> rivals) {}

    private Lease(ClaimLog log, Claim claim, Duration expiry, Predicate<Claim> isRival) {
        this.log = log;
        this.claim = claim.withId(Long.toUnsignedString(UUID.randomUUID().getLeastSignificantBits(), 36));
        this.expiry = expiry;
        // The term is a little shorter than the expiry, because the clock of the partition's next leader may be ahead.
        this.term = expiry.minus(expiry.dividedBy(30));
        this.isRival = isRival;
        this.producer = log.newProducer(expiry);
        renewalThread.setDaemon(true);
    }

    /** Takes a claim unless a rival is live. Throws a {@code KafkaException} if the log cannot be read or written. */
    public static Attempt take(ClaimLog log, Claim claim, Duration expiry, Predicate<Claim> isRival) {
        // Read before writing, so that a standby that keeps trying writes nothing while a rival is live.
        List<Claim> rivals = log.readLiveClaims().stream().filter(isRival).toList();
        if (!rivals.isEmpty()) {
            return new Attempt(Optional.empty(), rivals);
        }
        Lease lease = new Lease(log, claim, expiry, isRival);
        try {
            var _ = log.awaitLeaderKnownTo(lease.producer); // connecting does not count against the expiry
            lease.termStart = Moment.now();
            ClaimLog.Position written = lease.appendClaim();
            rivals = lease.readBackAndStartTerm(written, lease.termStart);
            // Clean up the records that dead holders and broken claims have left.
            Map<String, Claim> expired = log.claimsByKeyExpiredAt(Instant.ofEpochMilli(written.timestamp()));
            lease.expiredPredecessors = List.copyOf(expired.values());
            expired.keySet().forEach(lease::tryWriteTombstone);
            // No rival is ahead, but the claim is already lost, as when the read took longer than the term.
            if (rivals.isEmpty() && lease.checkForLoss().isPresent()) {
                throw new TimeoutException("the claim ended before it could be granted");
            }
        } catch (RuntimeException e) {
            // The record may have been written. With the close already requested, the renewal thread only removes it
            // and closes the producer.
            lease.closeRequested.countDown();
            lease.renewalThread.start();
            throw e;
        }
        lease.renewalThread.start();
        if (rivals.isEmpty()) {
            return new Attempt(Optional.of(lease), rivals);
        }
        // A rival wrote its claim between the first read and this write, so withdraw.
        lease.close();
        return new Attempt(Optional.empty(), rivals);
    }

    /**
     * Returns a lease that only informs other tools, for work that goes ahead in any case, such as starting a node that is down. It has no
     * rivals, and the renewal thread writes its first record as soon as the log is reachable.
     */
    public static Lease announce(ClaimLog log, Claim claim, Duration expiry) {
        Lease lease = new Lease(log, claim, expiry, other -> false);
        lease.keepRenewingAfterLoss();
        lease.renewalThread.start();
        return lease;
    }

    public static Duration requireValidExpiry(Duration expiry) {
        if (expiry.compareTo(Duration.ofSeconds(3)) < 0 || expiry.compareTo(Duration.ofDays(30)) > 0) {
            throw new IllegalArgumentException("Expected an expiry between 3 s and 30 days, found " + expiry);
        }
        return expiry;
    }

    /**
     * Keeps renewing the claim after its loss, for work that cannot stop half-way, unless it is broken. {@link #checkForLoss} still reports the
     * loss.
     */
    public void keepRenewingAfterLoss() {
        renewsAfterLoss = true;
    }

    public String id() {
        return claim.id();
    }

    /** Returns the offset of the first record of this claim, or -1 until that has been written. */
    public long token() {
        return token;
    }

    public boolean isBroken() {
        return broken;
    }

    /** Returns the claims in the log that had expired without being released. Their holders may only be paused or cut off. */
    public List<Claim> expiredPredecessors() {
        return expiredPredecessors;
    }

    /**
     * Adds a role to the claim, and writes it at once. It is for a log in which every claim is a rival, so that a role only informs the next
     * holder. A renewal that is under way may still write the claim without it.
     */
    public void announceRole(String role) {
        claim = claim.forRole(role);
        var _ = appendClaim();
    }

    /** Whether somebody else could take the claim at this moment. Unlike a loss, this ends with the next renewal. */
    public boolean isLapsed() {
        return broken || termStart.isOlderThan(term);
    }

    /**
     * Returns a number that changes when somebody else may have taken the claim. A topic journal compares it with an earlier value to
     * decide whether to verify its ownership.
     *
     * <p>A broken claim or an ended term adds one at once, before a renewal has counted it, but not while renewals are failing: the
     * journal could not verify anything then. {@link #isLapsed()} covers that time.
     */
    public synchronized long lapseCount() {
        return countedLapses.get() + (renewalFailure == null && isLapsed() ? 1 : 0);
    }

    /**
     * Returns why the claim is no longer held; empty while it is. If the term has ended, this call also records the loss, so that a later
     * renewal cannot undo it.
     */
    public synchronized Optional<Loss> checkForLoss() {
        if (broken) {
            return Optional.of(new Loss("an operator has broken it"));
        }
        if (lossReason == null && termStart.isOlderThan(term)) {
            Optional<Reason> renewal = Optional.ofNullable(renewalFailure)
                    .map(error -> AdminErrors.problem(new Subject.Topic(Claim.TOPIC), error));
            lossReason = new Loss(
                    "it was not renewed for " + Text.duration(term)
                            + renewal.map(failure -> ": " + failure.message())
                                    .orElse("; this process may have been paused"),
                    renewal);
        }
        return closeRequested.getCount() == 0 || log.isClosed()
                ? Optional.of(new Loss("it was closed"))
                : Optional.ofNullable(lossReason);
    }

    /**
     * Why a claim is lost.
     *
     * @param reason a clause about the claim, such as "it was closed"
     * @param failedRenewal the error that has kept the claim from being renewed, if it is lost for that reason
     */
    public record Loss(String reason, Optional<Reason> failedRenewal) {
        Loss(String reason) {
            this(reason, Optional.empty());
        }
    }

    /**
     * Appends a tombstone for an unused key, and returns its offset. Whoever reads past it has read all that was written before this call.
     */
    public long appendBarrier() {
        return log.sendAndWait(producer, log.claimKey("barrier"), null).offset();
    }

    /** Appends the claim, and returns where it was written. The offset of the first record becomes the token. */
    private ClaimLog.Position appendClaim() {
        RecordMetadata written =
                log.sendAndWait(producer, log.claimKey(id()), new ClaimRecord(claim, expiry, token).toJson());
        token = token == ClaimRecord.NO_TOKEN_YET ? written.offset() : token;
        return new ClaimLog.Position(written.offset(), written.timestamp());
    }

    /**
     * Reads the written record back, records a loss if one of the three rules in the class comment is violated, and starts the next term.
     * Returns the live rivals with a lower token.
     *
     * @param beforeWrite a moment before the write, from which the next term runs
     */
    private List<Claim> readBackAndStartTerm(ClaimLog.Position written, Moment beforeWrite) {
        ClaimLog.ReadBack readBack = log.readBack(producer, id(), written);
        List<Claim> rivals = readBack.liveClaims().stream()
                .filter(other -> other.token() < token && !other.claim().id().equals(id()))
                .map(ClaimRecord::claim)
                .filter(isRival)
                .toList();
        ClaimLog.Position previous = lastConfirmedPosition;
        boolean hasOwnRecords = readBack.ownPositions().contains(written)
                && (previous == null || readBack.ownPositions().contains(previous));
        synchronized (this) {
            broken = readBack.broken();
            // The check for a loss must precede the start of the new term below, which would hide that the old term
            // has ended. The first reason for a loss is kept.
            if (checkForLoss().isEmpty() && !(hasOwnRecords && rivals.isEmpty())) {
                lossReason = new Loss(
                        hasOwnRecords
                                ? "an earlier claim is live: "
                                        + rivals.getFirst().describe()
                                : "its record is gone; the topic was recreated or truncated, or another tool found it expired");
            }
            if (!hasOwnRecords || termStart.isOlderThan(term)) {
                countedLapses.incrementAndGet();
            }
            lastConfirmedPosition = written;
            termStart = beforeWrite;
        }
        return rivals;
    }

    /**
     * The body of the renewal thread. Renews the claim until the lease or the log is closed, or the claim is broken or lost (for a loss,
     * see {@link #keepRenewingAfterLoss}). Then removes the claim's record.
     */
    private void renewUntilEnded() {
        Duration interval = Collections.min(List.of(expiry.dividedBy(6), MAX_RENEWAL_INTERVAL));
        // An announced claim has no record yet, so it is written at once.
        Duration pause = token == ClaimRecord.NO_TOKEN_YET ? Duration.ZERO : interval;
        try {
            while (!closeRequested.await(pause.toMillis(), TimeUnit.MILLISECONDS)
                    && !broken
                    && !log.isClosed()
                    && (renewsAfterLoss || checkForLoss().isEmpty())) {
                pause = renew() ? interval : PAUSE_AFTER_FAILURE;
                // Failed logins can lock an account, and an open producer tries one every second. So close the
                // producer until the next renewal, and renew only rarely once the term is over.
                if (LoginWait.failedLoginIn(renewalFailure).isPresent()) {
                    producer.close(Duration.ZERO);
                    pause = termStart.isOlderThan(term) ? DEFAULT_EXPIRY : interval;
                }
            }
            // If only the log was closed, and not this lease, the claim is left to expire.
            if (closeRequested.getCount() == 0 || !log.isClosed()) {
                tryWriteTombstone(log.claimKey(id()));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    /** Writes and reads back one renewal. Returns false if Kafka failed; true does not mean that the claim is still held. */
    private boolean renew() {
        try {
            if (renewalFailure != null) {
                // Replace the producer after a failed renewal: it may know only brokers that are gone or cut off.
                log.refreshOnlineBrokers();
                Producer<String, String> failedProducer = producer;
                producer = log.newProducer(expiry);
                failedProducer.close(Duration.ZERO);
            }
            Moment beforeWrite = Moment.now();
            var _ = readBackAndStartTerm(appendClaim(), beforeWrite);
            renewalFailure = null;
        } catch (KafkaException e) {
            if (renewalFailure == null) {
                LOGGER.warn(
                        "Could not renew the claim on {}; trying again: {}", claim.subject(), AdminErrors.reason(e));
            }
            renewalFailure = e;
        }
        return renewalFailure == null;
    }

    private void tryWriteTombstone(String key) {
        try {
            var _ = log.sendAndWait(producer, key, null);
        } catch (KafkaException | IllegalStateException e) { // a failed login closes the producer
            LOGGER.debug("Could not remove claim {}, which will expire", key, e);
        }
    }

    /** Releases the claim: the renewal thread removes its record. In an outage this returns after 5 s, and the claim expires instead. */
    @Override
    public void close() {
        closeRequested.countDown();
        try {
            renewalThread.join(MAX_RENEWAL_INTERVAL.toMillis());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
