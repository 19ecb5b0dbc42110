// SPDX-License-Identifier: Apache-2.0
/** Goals that say what moves: an explicit target, and the relief of full brokers and log dirs. */
@NullMarked
package io.quorate.reassignment.plan.internal.targeted;

import org.jspecify.annotations.NullMarked;
