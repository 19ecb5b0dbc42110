// SPDX-License-Identifier: Apache-2.0
/** Checks whether clients can cut over from a source cluster to its mirror. */
@NullMarked
package io.quorate.backup.cutover;

import org.jspecify.annotations.NullMarked;
