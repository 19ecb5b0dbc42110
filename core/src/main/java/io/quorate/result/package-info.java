// SPDX-License-Identifier: Apache-2.0
/** Common types for plans, operation results and findings. */
@CheckReturnValue
@NullMarked
package io.quorate.result;

import com.google.errorprone.annotations.CheckReturnValue;
import org.jspecify.annotations.NullMarked;
