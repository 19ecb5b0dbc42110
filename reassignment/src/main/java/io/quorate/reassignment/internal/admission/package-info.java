// SPDX-License-Identifier: Apache-2.0
/**
 * Decides which moves may start now. {@link io.quorate.reassignment.internal.admission.StartDecision} combines the limits on slots, disk
 * space and throttles. The classes here send no requests.
 */
@NullMarked
package io.quorate.reassignment.internal.admission;

import org.jspecify.annotations.NullMarked;
