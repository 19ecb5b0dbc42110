// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The brokers whose rates the runs of this process use. The cluster shows a run only while it copies, so two runs that start together, or
 * one that starts between two batches of another, would not see each other there. {@code ThrottleKeeper} takes and releases these claims,
 * which are unrelated to {@code RunClaims}. Thread-safe.
 */
final class RateClaims {
    private static final Map<ThrottleKeeper, Claim> CLAIMS = new HashMap<>();

    record Claim(Object cluster, Set<Integer> brokers) {}

    private RateClaims() {}

    /** Takes the claim, or describes why another run is in the way. */
    static synchronized Optional<String> take(ThrottleKeeper owner, Claim claim) {
        Optional<Integer> shared = CLAIMS.entrySet().stream()
                .filter(other -> !other.getKey().equals(owner)
                        && other.getValue().cluster().equals(claim.cluster()))
                .flatMap(other -> other.getValue().brokers().stream())
                .filter(claim.brokers()::contains)
                .min(Comparator.naturalOrder());
        if (shared.isEmpty()) {
            CLAIMS.put(owner, claim);
        }
        return shared.map(broker -> "Another run of this process uses the throttle of broker " + broker
                + ", and a broker has only one rate.");
    }

    static synchronized void release(ThrottleKeeper owner) {
        CLAIMS.remove(owner);
    }
}
