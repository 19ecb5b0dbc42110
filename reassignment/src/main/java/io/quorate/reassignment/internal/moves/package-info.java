// SPDX-License-Identifier: Apache-2.0
/**
 * Tracks the moves of a run: their routes, their states as the polls show them, and the progress of their copies. The classes here send no
 * requests.
 */
@NullMarked
package io.quorate.reassignment.internal.moves;

import org.jspecify.annotations.NullMarked;
