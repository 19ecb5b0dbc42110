// SPDX-License-Identifier: Apache-2.0
/** The rules that the planner of a durability plan shares with its run. */
@NullMarked
package io.quorate.reassignment.durability.internal;

import org.jspecify.annotations.NullMarked;
