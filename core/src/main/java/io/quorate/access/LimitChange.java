// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import io.quorate.backup.QuotaBackup;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * How a desired quota value compares with the current one. This type is internal; it is public only because other Quorate packages use it.
 */
public enum LimitChange {
    /** The values are equal. */
    SAME,
    /** No value is currently set. */
    MISSING,
    /** The desired value is higher. */
    RAISED,
    /** The desired value is lower, so clients that are currently within their quota may be throttled. */
    LOWERED;

    /**
     * Compares desired quota values with the current ones.
     *
     * @param wanted the desired values, by key
     * @param seen the current values, by key
     * @return the change for each key in {@code wanted}
     */
    public static Map<String, LimitChange> of(Map<String, Double> wanted, Map<String, Double> seen) {
        Map<String, LimitChange> changes = new TreeMap<>();
        wanted.forEach((key, limit) -> {
            Double there = seen.get(key);
            changes.put(key, there == null ? MISSING : of(limit, there));
        });
        return changes;
    }

    /**
     * Judges changes of quotas by their effect on clients, as the comparison with a policy does. A verdict holds whichever other quotas are
     * set together with the change.
     *
     * @param seen all quotas of the cluster
     * @return a function that says how setting a value would tighten the effective limit of a client; empty if it does so for none. Not
     *     thread-safe
     */
    public static Function<AccessStep.ChangeLimit, Optional<String>> tighteningOf(List<QuotaBackup> seen) {
        return new QuotaEffect(seen, List.of())::tightening;
    }

    private static LimitChange of(double wanted, double seen) {
        if (wanted == seen) {
            return SAME;
        }
        return wanted < seen ? LOWERED : RAISED;
    }
}
