// SPDX-License-Identifier: Apache-2.0
/** Claims: expiring locks that prevent conflicting operations on a cluster. Start at {@link io.quorate.claim.Claims}. */
@CheckReturnValue
@NullMarked
package io.quorate.claim;

import com.google.errorprone.annotations.CheckReturnValue;
import org.jspecify.annotations.NullMarked;
