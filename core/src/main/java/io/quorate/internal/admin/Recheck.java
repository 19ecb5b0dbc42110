// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

/**
 * What a new read says about a write whose outcome is unknown. A feature returns it to {@link AdminCalls#writeAndRecheck}, which then
 * counts the write as a success, repeats it, or keeps its error.
 */
public enum Recheck {
    /** The state shows the change, so the write counts as a success. */
    APPLIED,
    /** The state is still the one that the write was planned for, so the write may be repeated. */
    NOT_APPLIED,
    /** The state could not be read, or has changed in another way. The write keeps its error, and is not repeated. */
    UNKNOWN;

    /**
     * For a state that somebody else may have changed: {@link #APPLIED} if the first argument is true, else {@link #NOT_APPLIED} if the
     * second is, and else {@link #UNKNOWN}.
     *
     * @param showsChange whether the state shows the change
     * @param isAsBeforeWrite whether the state is still the one that the write was planned for
     */
    public static Recheck fromAppliedOrUnchanged(boolean showsChange, boolean isAsBeforeWrite) {
        return showsChange || isAsBeforeWrite ? appliedIf(showsChange) : UNKNOWN;
    }

    /** For a write that may be repeated whenever the state does not show it. The result is never {@link #UNKNOWN}. */
    public static Recheck appliedIf(boolean showsChange) {
        return showsChange ? APPLIED : NOT_APPLIED;
    }
}
