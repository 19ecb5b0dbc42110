// SPDX-License-Identifier: Apache-2.0
/** Says what a risk or a problem is about: see {@link io.quorate.problem.Subject}. */
@CheckReturnValue
@NullMarked
package io.quorate.problem;

import com.google.errorprone.annotations.CheckReturnValue;
import org.jspecify.annotations.NullMarked;
