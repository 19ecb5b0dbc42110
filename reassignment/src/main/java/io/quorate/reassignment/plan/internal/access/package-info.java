// SPDX-License-Identifier: Apache-2.0
/**
 * How the other packages of this module make replica maps, and store and rebuild plans. The constructors and methods for that are
 * package-private in {@code plan}, so that users do not see them.
 */
@CheckReturnValue
@NullMarked
package io.quorate.reassignment.plan.internal.access;

import com.google.errorprone.annotations.CheckReturnValue;
import org.jspecify.annotations.NullMarked;
