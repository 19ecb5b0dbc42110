// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster;

/** The role of a node: a value of {@code process.roles}. */
public enum Role {
    /** Hosts partitions and serves clients. */
    BROKER,
    /** Manages the metadata of the cluster. */
    CONTROLLER
}
