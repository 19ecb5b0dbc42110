// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster;

/**
 * Where a node listens.
 *
 * @param listener the name of the listener, as in {@code advertised.listeners}
 * @param host the host
 * @param port the port
 */
public record Endpoint(String listener, String host, int port) {
    /** {@return the endpoint as {@code host:port}, without the name of its listener} */
    public String address() {
        return host + ":" + port;
    }

    @Override
    public String toString() {
        return listener + "://" + address();
    }
}
