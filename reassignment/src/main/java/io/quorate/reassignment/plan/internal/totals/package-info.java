// SPDX-License-Identifier: Apache-2.0
/** Balances the brokers' totals with the fewest moves, and proves how few are possible. Start at {@code CountPlacement}. */
@NullMarked
package io.quorate.reassignment.plan.internal.totals;

import org.jspecify.annotations.NullMarked;
