// SPDX-License-Identifier: Apache-2.0
/** Whether consumer groups keep up, as the health monitor reports it. */
@CheckReturnValue
@NullMarked
package io.quorate.health.group;

import com.google.errorprone.annotations.CheckReturnValue;
import org.jspecify.annotations.NullMarked;
