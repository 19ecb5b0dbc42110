// SPDX-License-Identifier: Apache-2.0
/** The back end whose nodes are child processes, with the lease and the state of a shared cluster. Internal: it changes without notice. */
@NullMarked
package io.quorate.testkit.cluster.internal.process;

import org.jspecify.annotations.NullMarked;
