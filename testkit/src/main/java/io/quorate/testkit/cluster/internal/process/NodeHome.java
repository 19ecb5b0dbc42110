// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.process;

import io.quorate.testkit.cluster.internal.shared.SharedState;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Where a node keeps its files, how many log dirs it has there, how its secrets are taken out of what is shown, and what was left
 * running there, if another process had it before.
 */
record NodeHome(Path directory, int logDirs, UnaryOperator<String> redact, Optional<SharedState.Node> former) {}
