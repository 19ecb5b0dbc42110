// SPDX-License-Identifier: Apache-2.0
/** Suggests a throttle for the copies of a finished plan, and estimates how long they take. It has no influence on placement. Not API. */
@NullMarked
package io.quorate.reassignment.plan.internal.copy;

import org.jspecify.annotations.NullMarked;
