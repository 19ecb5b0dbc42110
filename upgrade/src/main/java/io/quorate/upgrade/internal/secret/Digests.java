// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.secret;

import io.quorate.result.Plan;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The digests of one plan's secrets. Each is slow on purpose, and every call with the plan needs it again. Only names of settings,
 * salts and digests are kept, as in a journal, and they do not keep the plan alive.
 */
public final class Digests {
    private static final Map<Plan, Digests> BY_PLAN = Collections.synchronizedMap(new WeakHashMap<>());

    private record Input(Set<String> keys, String salt) {}

    private final Map<Input, String> known = new ConcurrentHashMap<>();

    private Digests() {}

    /** Plans with different secrets must not be equal. */
    public static Digests of(Plan plan) {
        return BY_PLAN.computeIfAbsent(plan, unused -> new Digests());
    }

    /** {@link Secrets#digest} of some or all of this plan's secrets. */
    public String get(Secrets secrets, String salt) {
        return known.computeIfAbsent(new Input(Set.copyOf(secrets.keys()), salt), unused -> secrets.digest(salt));
    }
}
