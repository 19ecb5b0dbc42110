// SPDX-License-Identifier: Apache-2.0
/** The phases of an upgrade: roll, finalization and rollback. */
@NullMarked
package io.quorate.upgrade.internal.phase;

import org.jspecify.annotations.NullMarked;
