// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.upgrade.version.DetectedVersion;
import java.util.Optional;

/**
 * The restart of one node in a {@link Roll}, which is one pass of rolling restarts. The node is stopped, updated and started.
 *
 * @param nodeId the node
 * @param role its role
 * @param rack its rack, if it has one
 * @param from the Kafka version that the node was running when the plan was made; may be unknown
 */
public record NodeStep(int nodeId, NodeRole role, Optional<String> rack, DetectedVersion from) {}
