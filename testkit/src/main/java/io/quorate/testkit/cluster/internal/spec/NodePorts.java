// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.spec;

import io.quorate.testkit.cluster.Endpoint;
import java.util.Optional;

/**
 * The endpoints of a node. Others connect to {@code client} and {@code controller}, and the node binds {@code boundClient} and
 * {@code boundController}. The two differ only behind a proxy or in a container. {@code directoryId} is the id of the node's log directory,
 * by which a dynamic quorum identifies its initial voters.
 */
public record NodePorts(
        Optional<Endpoint> client,
        Optional<Endpoint> controller,
        Optional<Endpoint> boundClient,
        Optional<Endpoint> boundController,
        String directoryId) {
    public NodePorts(Optional<Endpoint> client, Optional<Endpoint> controller, String directoryId) {
        this(client, controller, client, controller, directoryId);
    }
}
