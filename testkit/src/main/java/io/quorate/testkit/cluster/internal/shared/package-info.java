// SPDX-License-Identifier: Apache-2.0
/** Keeps a cluster of processes running for the next test, and empties it in between. Internal: it changes without notice. */
@NullMarked
package io.quorate.testkit.cluster.internal.shared;

import org.jspecify.annotations.NullMarked;
