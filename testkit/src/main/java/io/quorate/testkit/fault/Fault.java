// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.fault;

/** A fault that lasts until it is closed. Thread-safe. */
public interface Fault extends AutoCloseable {
    /**
     * {@return the id of the affected node, or -1 if the fault is not specific to a node} If the {@link Target} was a role, such as the
     * leader of a partition, this method returns the node that had the role when the fault was injected.
     */
    int nodeId();

    /** {@return a human-readable description of the fault, such as "killed node 2"} */
    String describe();

    /**
     * Undoes the fault, unless it is already undone. Waits for a restarted node to rejoin, but not for the cluster to recover. To wait for
     * recovery, use {@link Recovery}.
     *
     * @throws FaultException if the fault cannot be undone
     */
    void undo();

    /**
     * Undoes the fault.
     *
     * @throws FaultException if the fault cannot be undone
     */
    @Override
    default void close() {
        undo();
    }
}
