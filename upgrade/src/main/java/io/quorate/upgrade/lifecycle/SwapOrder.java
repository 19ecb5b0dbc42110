// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

/** Whether the new binaries are installed before or after a node is stopped. */
public enum SwapOrder {
    /**
     * The node is stopped, its binaries and configuration are replaced, and the node is started again. This is the default order, and plain
     * hosts use it.
     */
    STOP_INSTALL_START,
    /**
     * Binaries and configuration are staged without affecting the running process. When that process stops, the platform starts a new
     * process, as Kubernetes does for the pods of a StatefulSet. {@link BrokerLifecycle#start} waits for the new process.
     */
    INSTALL_STOP_START
}
