// SPDX-License-Identifier: Apache-2.0
/** What the runs of all modules share: their thread, waiting for their end, and the guard around their listeners. */
@NullMarked
package io.quorate.internal.run;

import org.jspecify.annotations.NullMarked;
