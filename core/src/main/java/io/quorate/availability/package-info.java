// SPDX-License-Identifier: Apache-2.0
/** Determines the impact of stopping nodes, and whether they can be stopped safely now. */
@NullMarked
package io.quorate.availability;

import org.jspecify.annotations.NullMarked;
