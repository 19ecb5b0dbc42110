// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;

/**
 * Loads the classes of the admin client, of which there are hundreds, while the first nodes of a JVM are still starting. The readiness
 * checks would otherwise pay for the loading when the nodes are already up. Used by {@link Membership}.
 */
final class AdminWarmUp {
    /** Classes that are needed to handle the first responses. Each loads many others. */
    private static final List<String> RESPONSE_CLASSES = List.of(
            "org.apache.kafka.common.protocol.ApiKeys",
            "org.apache.kafka.common.protocol.Errors",
            "org.apache.kafka.clients.NodeApiVersions",
            "org.apache.kafka.common.requests.MetadataResponse",
            "org.apache.kafka.common.requests.DescribeClusterResponse",
            "org.apache.kafka.common.requests.DescribeQuorumResponse");

    private static final AtomicBoolean DONE = new AtomicBoolean();

    private AdminWarmUp() {}

    /** Opens and closes a client for a local port that never responds, and loads the response classes. Runs once per JVM. */
    static void loadClassesOnce() {
        if (!DONE.compareAndSet(false, true)) {
            return;
        }
        try (ServerSocket nobody = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Admin.create(Map.of(
                            "bootstrap.servers",
                            nobody.getInetAddress().getHostAddress() + ":" + nobody.getLocalPort(),
                            "metadata.recovery.strategy",
                            "none"))
                    .close(Duration.ZERO);
            for (String name : RESPONSE_CLASSES) {
                Class.forName(name);
            }
        } catch (IOException | ClassNotFoundException e) {
            return; // No free port, or another kafka-clients version. The classes are then loaded on first use.
        }
    }
}
