// SPDX-License-Identifier: Apache-2.0
/** Decides from a history what was lost, duplicated or reordered. Internal. */
@NullMarked
package io.quorate.testkit.load.internal.judge;

import org.jspecify.annotations.NullMarked;
