// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import java.util.Map;
import java.util.TreeMap;

/** How a quota value of a backup compares with the current one. */
enum LimitChange {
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
    static Map<String, LimitChange> of(Map<String, Double> wanted, Map<String, Double> seen) {
        Map<String, LimitChange> changes = new TreeMap<>();
        wanted.forEach((key, limit) -> {
            Double there = seen.get(key);
            changes.put(key, there == null ? MISSING : of(limit, there));
        });
        return changes;
    }

    private static LimitChange of(double wanted, double seen) {
        if (wanted == seen) {
            return SAME;
        }
        return wanted < seen ? LOWERED : RAISED;
    }
}
