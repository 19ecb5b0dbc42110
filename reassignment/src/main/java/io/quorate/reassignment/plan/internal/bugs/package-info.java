// SPDX-License-Identifier: Apache-2.0
/** The bugs of older brokers that moves can trigger. */
@NullMarked
package io.quorate.reassignment.plan.internal.bugs;

import org.jspecify.annotations.NullMarked;
