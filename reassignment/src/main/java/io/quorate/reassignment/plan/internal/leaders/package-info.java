// SPDX-License-Identifier: Apache-2.0
/** Balances the brokers' leader counts with the fewest changes, as a flow. Start at {@code LeaderGoals}. */
@NullMarked
package io.quorate.reassignment.plan.internal.leaders;

import org.jspecify.annotations.NullMarked;
