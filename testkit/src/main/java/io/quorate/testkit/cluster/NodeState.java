// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster;

/** Whether the process of a node is running. */
public enum NodeState {
    /** The process is running. */
    RUNNING,
    /** There is no process: it was stopped or killed, or it ended by itself. */
    STOPPED
}
