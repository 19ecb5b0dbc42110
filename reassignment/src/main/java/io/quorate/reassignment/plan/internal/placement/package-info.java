// SPDX-License-Identifier: Apache-2.0
/** What every algorithm shares: the request in arrays, the placement while it changes, forced moves, and fair shares. */
@NullMarked
package io.quorate.reassignment.plan.internal.placement;

import org.jspecify.annotations.NullMarked;
