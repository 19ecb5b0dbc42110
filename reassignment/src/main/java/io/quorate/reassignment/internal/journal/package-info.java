// SPDX-License-Identifier: Apache-2.0
/** How a run uses any journal: the id of its plan, the records that store the plan, and the state that it reads back. */
@NullMarked
package io.quorate.reassignment.internal.journal;

import org.jspecify.annotations.NullMarked;
