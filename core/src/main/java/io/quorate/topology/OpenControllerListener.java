// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import io.quorate.internal.config.OpenControllerListeners;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Every broker listener authenticates its clients, but a controller listener that is not bound to loopback does not. It uses PLAINTEXT, or
 * SSL without required client certificates. Anyone who reaches its port can send Admin requests as {@code User:ANONYMOUS}.
 *
 * <p>This is a warning, because a firewall may protect the port. Immutable.
 */
public final class OpenControllerListener implements NodeFinding {
    private final String listener;

    OpenControllerListener(String listener) {
        this.listener = listener;
    }

    /** {@return the name of the controller listener} */
    public String listener() {
        return listener;
    }

    @Override
    public Severity severity() {
        return Severity.WARNING;
    }

    @Override
    public String message() {
        return OpenControllerListeners.describe(List.of(listener));
    }

    @Override
    public String remedy() {
        return OpenControllerListeners.REMEDY + ". For a new cluster, declare Listener.controller(...) with SSL, which"
                + " requires client certificates unless you override its ssl.client.auth.";
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof OpenControllerListener that && listener.equals(that.listener);
    }

    @Override
    public int hashCode() {
        return listener.hashCode();
    }

    @Override
    public String toString() {
        return describe();
    }
}
