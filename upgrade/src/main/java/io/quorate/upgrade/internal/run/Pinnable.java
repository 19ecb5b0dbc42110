// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.internal.admin.ClusterPin;

/** A gateway with Kafka clients, which a run keeps on its cluster. Unlike the calls of a {@link ClusterGateway}, this cannot fail. */
public interface Pinnable {
    /** Keeps the clients on this cluster until the pin is closed. */
    ClusterPin pinTo(String clusterId);

    /** Pins the gateway's clients, if it has any. */
    static ClusterPin pin(ClusterGateway gateway, String clusterId) {
        return gateway instanceof Pinnable clients ? clients.pinTo(clusterId) : ClusterPin.NONE;
    }
}
