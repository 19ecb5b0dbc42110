// SPDX-License-Identifier: Apache-2.0
/** Passes the settings of a {@code Quorate} to the features of this module. Internal. */
@NullMarked
package io.quorate.reassignment.internal.context;

import org.jspecify.annotations.NullMarked;
