// SPDX-License-Identifier: Apache-2.0
/** Restarts nodes one wave at a time. Start reading at {@code NodeRoller}. */
@NullMarked
package io.quorate.upgrade.internal.roll;

import org.jspecify.annotations.NullMarked;
