// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.internal;

import java.util.stream.Stream;

/**
 * Marks a failed write of settings that cannot take effect later. Only a read tells whether a part of it was written. The mark is a
 * suppressed exception, so callers see the failure's own type and cause.
 */
public final class WriteRefusedException extends Exception {
    private static final long serialVersionUID = 1L;

    private WriteRefusedException() {
        super("The write has ended.", null, false, false);
    }

    public static void mark(Throwable failure) {
        failure.addSuppressed(new WriteRefusedException());
    }

    public static boolean isMarked(Throwable failure) {
        return Stream.of(failure.getSuppressed()).anyMatch(WriteRefusedException.class::isInstance);
    }
}
