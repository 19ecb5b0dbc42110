// SPDX-License-Identifier: Apache-2.0
/** What a workload or a delivery check records: outcomes, reads, gaps and activity. Internal. */
@NullMarked
package io.quorate.testkit.load.internal.history;

import org.jspecify.annotations.NullMarked;
