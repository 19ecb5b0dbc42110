// SPDX-License-Identifier: Apache-2.0
/** Executes upgrade plans node by node. This package modifies clusters. */
@CheckReturnValue
@NullMarked
package io.quorate.upgrade.execute;

import com.google.errorprone.annotations.CheckReturnValue;
import org.jspecify.annotations.NullMarked;
