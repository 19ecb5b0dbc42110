// SPDX-License-Identifier: Apache-2.0
/** Finds, reports and aborts transactions that stay open and block {@code read_committed} consumers. */
@CheckReturnValue
@NullMarked
package io.quorate.group.transaction;

import com.google.errorprone.annotations.CheckReturnValue;
import org.jspecify.annotations.NullMarked;
