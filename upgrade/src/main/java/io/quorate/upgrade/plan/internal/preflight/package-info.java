// SPDX-License-Identifier: Apache-2.0
/**
 * The checks before an upgrade or a restart. Not API. {@code Preflight} runs them in order, for the planner and for a run that is about to
 * start a node. {@code RestartedSettings} tells them which settings each broker has after its restart.
 */
@NullMarked
package io.quorate.upgrade.plan.internal.preflight;

import org.jspecify.annotations.NullMarked;
