// SPDX-License-Identifier: Apache-2.0
/** Says what was found, what went wrong and what it is about: see {@link io.quorate.problem.Problem}. */
@CheckReturnValue
@NullMarked
package io.quorate.problem;

import com.google.errorprone.annotations.CheckReturnValue;
import org.jspecify.annotations.NullMarked;
