// SPDX-License-Identifier: Apache-2.0
/** Estimates how long the copies of a plan take. Not API. */
@NullMarked
package io.quorate.reassignment.plan.internal.copy;

import org.jspecify.annotations.NullMarked;
