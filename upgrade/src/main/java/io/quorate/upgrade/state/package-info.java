// SPDX-License-Identifier: Apache-2.0
/** The states of a node and of a run during an upgrade, and their valid transitions. */
@CheckReturnValue
@NullMarked
package io.quorate.upgrade.state;

import com.google.errorprone.annotations.CheckReturnValue;
import org.jspecify.annotations.NullMarked;
