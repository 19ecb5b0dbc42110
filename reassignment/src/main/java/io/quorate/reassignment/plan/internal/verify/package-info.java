// SPDX-License-Identifier: Apache-2.0
/** Checks a plan without any code of the planner. Start at {@code PlanVerifier}. */
@NullMarked
package io.quorate.reassignment.plan.internal.verify;

import org.jspecify.annotations.NullMarked;
