// SPDX-License-Identifier: Apache-2.0
/** Preferred leader elections, and planned unclean leader elections. Start at {@link io.quorate.election.Elections}. */
@CheckReturnValue
@NullMarked
package io.quorate.election;

import com.google.errorprone.annotations.CheckReturnValue;
import org.jspecify.annotations.NullMarked;
