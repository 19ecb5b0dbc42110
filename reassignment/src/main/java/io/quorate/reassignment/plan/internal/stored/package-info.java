// SPDX-License-Identifier: Apache-2.0
/** The JSON that stored reassignment plans and stored durability plans have in common. */
@NullMarked
package io.quorate.reassignment.plan.internal.stored;

import org.jspecify.annotations.NullMarked;
