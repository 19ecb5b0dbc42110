// SPDX-License-Identifier: Apache-2.0
/**
 * Carries out the moves: {@code MoveLoop} polls the cluster, lets the {@code admission} package decide what may start, and sends the
 * requests.
 */
@NullMarked
package io.quorate.reassignment.internal.run;

import org.jspecify.annotations.NullMarked;
