// SPDX-License-Identifier: Apache-2.0
/** Determines whether consumer groups keep up, from consecutive polls. */
@CheckReturnValue
@NullMarked
package io.quorate.health.group;

import com.google.errorprone.annotations.CheckReturnValue;
import org.jspecify.annotations.NullMarked;
