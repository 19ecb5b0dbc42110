// SPDX-License-Identifier: Apache-2.0
/** Spreads each topic, and balances disks and traffic. Start at {@code SpreadPlacement}. */
@NullMarked
package io.quorate.reassignment.plan.internal.spread;

import org.jspecify.annotations.NullMarked;
