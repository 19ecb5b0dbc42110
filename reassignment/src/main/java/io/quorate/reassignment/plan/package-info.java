// SPDX-License-Identifier: Apache-2.0
/**
 * Plans reassignments: {@link io.quorate.reassignment.plan.ReassignmentGoal} describes the goal, and
 * {@link io.quorate.reassignment.plan.ReassignmentPlan} lists the moves that reach it. Nothing here changes a cluster.
 */
@CheckReturnValue
@NullMarked
package io.quorate.reassignment.plan;

import com.google.errorprone.annotations.CheckReturnValue;
import org.jspecify.annotations.NullMarked;
