// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

/** A fault does not apply to this cluster or application. Nothing is left to undo. */
final class NotApplicable extends RuntimeException {
    private static final long serialVersionUID = 1L;

    NotApplicable(String reason) {
        super(reason);
    }
}
