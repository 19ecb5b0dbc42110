// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

/** Whether the data of a node survives its restart. */
public enum Storage {
    /** A disk or a volume that outlives the process, the container and the pod. */
    PERSISTENT,
    /** Storage that is deleted with the container or the pod. */
    EPHEMERAL
}
