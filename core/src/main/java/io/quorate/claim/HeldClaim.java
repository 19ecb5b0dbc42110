// SPDX-License-Identifier: Apache-2.0
package io.quorate.claim;

import io.quorate.internal.claim.Lease;
import io.quorate.problem.Reason;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A {@linkplain Claims claim}, or expiring lock, that this process holds. A daemon thread renews the claim until you close it. A lost claim
 * is never regained: close it, and take a new one.
 *
 * <p>Checking the claim and then writing to the cluster is not atomic. If the process pauses between the check and the write, the claim can
 * be lost during the pause. The process then sends that one write request without holding the claim. Thread-safe.
 */
public final class HeldClaim implements AutoCloseable {
    private static final HeldClaim NONE = new HeldClaim(null, "", List.of(), false);

    private final @Nullable Lease lease;
    private final String subject;
    private final List<HeldClaim> parents;
    /** Whether the run proceeds without having acquired the claim. Its own lease then counts as lost only if it is broken. */
    private final boolean announced;

    HeldClaim(@Nullable Lease lease, String subject, List<HeldClaim> parents, boolean announced) {
        this.lease = lease;
        this.subject = subject;
        this.parents = parents;
        this.announced = announced;
    }

    /** {@return a no-op claim that is always held and never stored, for unit tests and for clusters without claims enabled} */
    public static HeldClaim none() {
        return NONE;
    }

    /** {@return the {@linkplain io.quorate.cluster.Claim#id() id} of this claim} */
    public String id() {
        return lease == null ? "" : lease.id();
    }

    /**
     * {@return this claim's fencing token} Each new claim gets a higher token than the earlier claims in the same claims topic (the Kafka
     * topic that stores the claims). Your own data store can compare tokens to reject writes from a former holder.
     */
    public long token() {
        return lease == null ? -1 : lease.token();
    }

    /**
     * {@return whether this claim and all its {@linkplain Claims#under parent claims} are still held} A parent claim is a claim that this
     * claim depends on. This method sends no request.
     */
    public boolean isHeld() {
        return lossProblems().isEmpty();
    }

    /**
     * Throws unless the claim {@linkplain #isHeld() is held}. Call it before each write of your own.
     *
     * @throws ClaimException if the claim has expired, was revoked or was closed, if the claims topic has lost the claim's record, or if an
     *     older conflicting claim is live again, for example because its holder renewed it after it had expired
     */
    public void requireHeld() {
        List<Reason> problems = lossProblems();
        if (!problems.isEmpty()) {
            throw new ClaimException(problems.getFirst().message(), problems, List.of(), Optional.empty());
        }
    }

    /** Whether this claim or one of its ancestors has the id. */
    boolean includes(String claimId) {
        return id().equals(claimId) || parents.stream().anyMatch(parent -> parent.includes(claimId));
    }

    /** The loss without the error behind it. A run cannot take its caller's claim again, so it must not see a failed login here and wait for it to succeed. */
    private Optional<Reason> lossAsParent() {
        return lossProblems().stream().findFirst().map(loss -> Reason.of(loss.kind(), loss.subject(), loss.message()));
    }

    /** The loss, followed by the failure of the renewal if that has led to it; empty while the claim is held. */
    private List<Reason> lossProblems() {
        Optional<Lease.Loss> own =
                lease == null || (announced && !lease.isBroken()) ? Optional.empty() : lease.checkForLoss();
        if (own.isEmpty()) {
            return parents.stream()
                    .flatMap(parent -> parent.lossAsParent().stream())
                    .limit(1)
                    .toList();
        }
        Reason loss = ClaimException.conflict(
                subject,
                "Stopped, because the claim on " + subject + " is lost: "
                        + own.get().reason()
                        + ". Another tool may be at work now. Read the cluster again before you continue.");
        return own.get()
                .failedRenewal()
                .map(renewal ->
                        List.of(new Reason(loss.kind(), loss.subject(), loss.message(), renewal.errorType()), renewal))
                .orElse(List.of(loss));
    }

    /** Releases the claim. If the release cannot be written within 5 s, the claim is left to expire. Idempotent. */
    @Override
    public void close() {
        if (lease != null) {
            lease.close();
        }
    }
}
