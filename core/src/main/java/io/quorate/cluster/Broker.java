// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import org.jspecify.annotations.Nullable;

/**
 * A broker that is registered with the cluster.
 *
 * @param nodeId its node id
 * @param endpoint its address on the listener through which the cluster was queried
 * @param rack its {@code broker.rack}, or {@code null} if it has none
 * @param fenced {@code true} if the broker is dead, starting or shutting down. The controller does not let a fenced broker be a leader or
 *     an ISR member. A broker that has just died remains unfenced until {@code broker.session.timeout.ms} (default 9 s) expires.
 */
public record Broker(
        int nodeId, Endpoint endpoint, @Nullable String rack, boolean fenced) {
    /** {@return whether the controller considers the broker alive, that is, it is not fenced} */
    public boolean isOnline() {
        return !fenced;
    }
}
