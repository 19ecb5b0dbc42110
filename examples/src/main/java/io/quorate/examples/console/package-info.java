// SPDX-License-Identifier: Apache-2.0
/**
 * Console output that the scenarios share: progress bars, a checklist, and the outages of a workload.
 */
@NullMarked
package io.quorate.examples.console;

import org.jspecify.annotations.NullMarked;
