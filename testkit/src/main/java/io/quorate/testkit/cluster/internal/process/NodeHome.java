// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.process;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The surroundings that a cluster gives to a {@link ProcessNode}.
 *
 * @param directory the directory of the node's files
 * @param logDirs the number of log directories
 * @param redact removes the cluster's secrets from log text that goes into a message
 * @param former the running process and its ports, if the node is taken over from the previous user of a shared cluster
 */
record NodeHome(Path directory, int logDirs, UnaryOperator<String> redact, Optional<SharedState.Node> former) {}
