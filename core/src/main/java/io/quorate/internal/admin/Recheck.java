// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

/** What a new read says about a write whose outcome is unknown. */
public enum Recheck {
    APPLIED,
    /** The state is still the one that the write was planned for. */
    NOT_APPLIED,
    /** The state could not be read, or has changed in another way. */
    UNKNOWN;

    public static Recheck of(boolean applied, boolean unchanged) {
        return applied || unchanged ? appliedIf(applied) : UNKNOWN;
    }

    public static Recheck appliedIf(boolean applied) {
        return applied ? APPLIED : NOT_APPLIED;
    }
}
