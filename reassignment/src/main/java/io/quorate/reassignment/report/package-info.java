// SPDX-License-Identifier: Apache-2.0
/** Reports of reassignment plans, as text and as HTML with charts. */
@NullMarked
package io.quorate.reassignment.report;

import org.jspecify.annotations.NullMarked;
