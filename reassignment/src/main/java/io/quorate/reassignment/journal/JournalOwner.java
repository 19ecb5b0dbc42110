// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.journal;

import io.quorate.cluster.Claim;
import io.quorate.error.JournalInUseException;
import io.quorate.internal.claim.ClaimLog;
import io.quorate.internal.claim.Lease;
import io.quorate.internal.file.FileLease;
import io.quorate.internal.poll.Poller;
import io.quorate.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * The lease that a {@link TopicSession} holds. It shows other processes that the journal's owner is alive, so that they do not fence it.
 */
record JournalOwner(ClaimLog log, Lease lease) implements AutoCloseable {
    /**
     * Takes the lease. If another process holds it, waits until it expires, or throws once that process renews it. A process that restarts
     * after a crash is therefore not refused.
     */
    static JournalOwner acquire(ClaimLog log, String clusterId, String planId, Duration expiry) {
        Claim claim = Claim.on(Set.of(), FileLease.describeThisProcess(), "plan " + planId, Instant.EPOCH);
        try {
            List<Claim> earlier = log.readLiveClaims();
            // Every other claim in this log is a rival. Stop waiting once the lease is taken, or once a rival differs
            // from the claims read above: it is new or was renewed, so its holder is alive.
            Lease.Attempt attempt = Poller.every(Duration.ofMillis(250), Time.system())
                    .timeout(expiry.multipliedBy(2))
                    .until(
                            "the journal",
                            () -> Lease.take(log, claim, expiry, other -> true),
                            last -> last.lease().isPresent() || !earlier.containsAll(last.rivals()))
                    .last();
            Lease lease = attempt.lease()
                    .orElseThrow(() -> new JournalInUseException(
                            "Could not open the journal of cluster " + clusterId + " for plan " + planId + ": "
                                    + attempt.rivals().getFirst().holder() + " is running "
                                    + attempt.rivals().getFirst().purpose()
                                    + ". Wait for it to finish, or stop it; its lease then ends at "
                                    + attempt.rivals().getFirst().expires() + ".",
                            null));
            lease.keepRenewingAfterLoss();
            return new JournalOwner(log, lease);
        } catch (RuntimeException e) {
            log.close();
            throw e;
        }
    }

    @Override
    public void close() {
        lease.close();
        log.close();
    }
}
