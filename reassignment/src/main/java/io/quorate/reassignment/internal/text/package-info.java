// SPDX-License-Identifier: Apache-2.0
/** Wording that plans, events, results and the throttle share. It imports no other package of this module. */
@NullMarked
package io.quorate.reassignment.internal.text;

import org.jspecify.annotations.NullMarked;
