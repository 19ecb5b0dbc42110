// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

/**
 * Thrown by a fault that does not apply to this cluster or application, and has left nothing to undo. {@link CheckRun} then skips the
 * fault, or ends the run if the test selected the fault and the {@link Kind} makes that an error.
 */
final class NotApplicable extends RuntimeException {
    private static final long serialVersionUID = 1L;

    enum Kind {
        /** The application has nothing that the fault could hit, so nothing stays untested. */
        NO_TARGET,
        /** Like {@code NO_TARGET}, but no error if the fault was selected: tests that pass {@code values()} may predate the fault. */
        NO_OPTIONAL_TARGET,
        /** The cluster or the check is not set up for it. */
        SET_UP,
        /** The operating system cannot do it. That is no error, because the same test runs on other machines too. */
        SYSTEM
    }

    private final Kind kind;

    NotApplicable(String reason) {
        this(Kind.SET_UP, reason);
    }

    NotApplicable(Kind kind, String reason) {
        super(reason);
        this.kind = kind;
    }

    boolean failsIfSelected() {
        return kind == Kind.NO_TARGET || kind == Kind.SET_UP;
    }

    boolean leavesUntested() {
        return kind == Kind.SET_UP || kind == Kind.SYSTEM;
    }
}
