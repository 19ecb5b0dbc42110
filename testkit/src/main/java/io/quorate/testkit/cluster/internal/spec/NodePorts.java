// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.spec;

import io.quorate.testkit.cluster.Endpoint;
import java.util.Optional;

/**
 * Where others reach a node, where it listens itself (the same, unless links are between), and the id that its log dir gets
 * if it is one of the first voters.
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
