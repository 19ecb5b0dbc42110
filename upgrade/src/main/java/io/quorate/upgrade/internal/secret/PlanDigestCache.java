// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.secret;

import io.quorate.result.Plan;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Caches the digests of one plan's secrets. A digest is slow on purpose, and every call (start, finalize or roll back) needs it again to
 * compare the plan with the journal.
 *
 * <p>The cache holds only names of settings, salts and digests, as a journal does. It does not keep the plan from being garbage collected.
 */
public final class PlanDigestCache {
    private static final Map<Plan, PlanDigestCache> BY_PLAN = Collections.synchronizedMap(new WeakHashMap<>());

    private record Input(Set<String> keys, String salt) {}

    private final Map<Input, String> digestsByInput = new ConcurrentHashMap<>();

    private PlanDigestCache() {}

    /** The cache of this plan. Equal plans share one, so plans with different secrets must not be equal. */
    public static PlanDigestCache of(Plan plan) {
        return BY_PLAN.computeIfAbsent(plan, _ -> new PlanDigestCache());
    }

    /** The {@link Secrets#digest} of some or all of this plan's secrets. It is computed once for each set of keys and each salt. */
    public String digest(Secrets secrets, String salt) {
        return digestsByInput.computeIfAbsent(new Input(Set.copyOf(secrets.keys()), salt), _ -> secrets.digest(salt));
    }
}
