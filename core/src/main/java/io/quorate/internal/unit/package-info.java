// SPDX-License-Identifier: Apache-2.0
/** Sizes and durations in settings: their units and their valid ranges. */
@NullMarked
package io.quorate.internal.unit;

import org.jspecify.annotations.NullMarked;
