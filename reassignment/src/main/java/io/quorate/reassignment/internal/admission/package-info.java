// SPDX-License-Identifier: Apache-2.0
/**
 * Decides which moves may start now. {@link io.quorate.reassignment.internal.admission.StartDecision} combines the limits on slots, disk
 * space and throttles with the two questions of {@link io.quorate.reassignment.internal.admission.StepCheck}. The classes here send no
 * requests themselves; the run's {@code ReceiverGuard} reads configs for them.
 */
@NullMarked
package io.quorate.reassignment.internal.admission;

import org.jspecify.annotations.NullMarked;
