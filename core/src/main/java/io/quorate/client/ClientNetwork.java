// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

/**
 * The kind of network between a client and the brokers.
 */
public enum ClientNetwork {
    /** Idle connections are not dropped, and broker addresses are stable. */
    DATA_CENTER,
    /** Load balancers or gateways drop connections that are idle for a few minutes. */
    CLOUD,
    /** The address of a broker changes whenever the broker restarts. */
    KUBERNETES
}
