// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.journal;

import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * An entry in an {@link UpgradeJournal}, the durable log of an upgrade's progress. Only the coordinator, which executes the upgrade,
 * interprets the values. A journal stores them unchanged.
 *
 * @param at when it was written
 * @param kind the record type
 * @param values arbitrary key-value pairs
 */
public record UpgradeRecord(Instant at, Kind kind, Map<String, String> values) {
    /** The record type. */
    public enum Kind {
        /** The start of a run (an execution of an upgrade plan), with its plan and cluster. */
        RUN_BEGUN,
        /** Part of the cluster's state before the run. */
        BASELINE,
        /** A decision to override a failed check. */
        OVERRIDE,
        /** A transition to another phase. */
        PHASE,
        /** An action that is about to be attempted. */
        INTENT,
        /** Confirmation that an action completed. */
        RESULT,
        /** The result of the safety check before a node is stopped. */
        GATE,
        /** An approval to continue. */
        APPROVAL,
        /** The end of an attempt to upgrade, finalize or roll back, with its outcome. */
        ENDED
    }

    /** Copies the values. */
    public UpgradeRecord {
        Objects.requireNonNull(at, "at");
        Objects.requireNonNull(kind, "kind");
        values = Collections.unmodifiableMap(new TreeMap<>(values));
    }

    /**
     * Returns a value.
     *
     * @param name its name
     * @return the value, or an empty string if absent
     */
    public String value(String name) {
        return values.getOrDefault(name, "");
    }
}
