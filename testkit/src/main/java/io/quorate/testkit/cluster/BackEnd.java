// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster;

import io.quorate.testkit.cluster.internal.container.DockerEngine;
import java.util.Optional;

/** How the nodes of a {@link TestCluster} are run. Back ends differ only in which operations they support. */
public enum BackEnd {
    /** Nodes run as child processes of this JVM. This back end supports every release and every fault, and needs no Docker. */
    PROCESSES,
    /**
     * Nodes run as containers of the official image on one network. Testcontainers starts them, and must be on the class path
     * ({@code org.testcontainers:testcontainers}, 2.0 or later). Nodes can be stopped, killed, paused and restarted. Network, disk and
     * clock faults, security, and old or mixed releases require {@link #PROCESSES}. If the JVM is killed, Testcontainers' Ryuk removes the
     * containers, unless Ryuk is disabled.
     */
    CONTAINERS;

    /**
     * Returns why this back end cannot be used here. For {@link #CONTAINERS} the first call looks for a Docker engine, which may take a few
     * seconds.
     *
     * @return the missing prerequisite, or empty if the back end can be used
     */
    public Optional<String> missing() {
        if (this == PROCESSES) {
            return Optional.empty();
        }
        try {
            Class.forName("org.testcontainers.DockerClientFactory", false, BackEnd.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            return Optional.of(
                    "Testcontainers is not on the class path: add org.testcontainers:testcontainers (2.0 or later)");
        }
        return DockerEngine.missing();
    }
}
