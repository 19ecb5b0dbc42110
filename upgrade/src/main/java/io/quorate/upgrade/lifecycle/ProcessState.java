// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

/** The state of a node's process, as observed from outside Kafka. */
public enum ProcessState {
    /** The process exists. This does not imply that it serves requests or has joined the cluster. */
    RUNNING,
    /** It is confirmed that no process exists. */
    STOPPED,
    /** The state cannot be determined. The node must not be started, because a second process would corrupt the log directories. */
    UNKNOWN
}
