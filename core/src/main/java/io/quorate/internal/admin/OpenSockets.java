// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import org.apache.kafka.clients.admin.Admin;

/** Tells from the metrics of an {@code Admin} whether it has a connection to a node. */
public final class OpenSockets {
    private OpenSockets() {}

    /**
     * Whether a call that has timed out may have waited for a frozen broker: such a broker accepts connections, and a dead one does not.
     * False for a client behind a {@link LibraryConnection}, because the library sets the timeouts of its own clients to leave such a
     * broker.
     */
    static boolean mayBeStuckOnOneBroker(Admin admin) {
        return LibraryConnection.of(admin).isEmpty() && isConnected(admin);
    }

    /** Whether the client's metrics show an open connection to any node. */
    public static boolean isConnected(Admin admin) {
        return admin.metrics().values().stream()
                .anyMatch(metric -> metric.metricName().name().equals("connection-count")
                        && metric.metricValue() instanceof Number open
                        && open.doubleValue() > 0);
    }
}
