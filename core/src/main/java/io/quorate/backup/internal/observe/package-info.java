// SPDX-License-Identifier: Apache-2.0
/** Reads a cluster for a backup or a restore. */
@CheckReturnValue
@NullMarked
package io.quorate.backup.internal.observe;

import com.google.errorprone.annotations.CheckReturnValue;
import org.jspecify.annotations.NullMarked;
