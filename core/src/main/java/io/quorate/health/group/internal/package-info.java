// SPDX-License-Identifier: Apache-2.0
/** Determines whether consumer groups keep up, from consecutive polls. The health monitor starts at {@link io.quorate.health.group.internal.GroupWindows}. */
@CheckReturnValue
@NullMarked
package io.quorate.health.group.internal;

import com.google.errorprone.annotations.CheckReturnValue;
import org.jspecify.annotations.NullMarked;
