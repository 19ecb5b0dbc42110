// SPDX-License-Identifier: Apache-2.0
/**
 * Sets and restores the throttle configs for runs and for {@code ThrottleJanitor}. To read the code, start at {@code ThrottleLease}. The
 * janitor imports this package, so rates are plain numbers here, and a {@code LeaseStatus} stands for the exported {@code ThrottleStatus}.
 */
@CheckReturnValue
@NullMarked
package io.quorate.reassignment.internal.throttle;

import com.google.errorprone.annotations.CheckReturnValue;
import org.jspecify.annotations.NullMarked;
