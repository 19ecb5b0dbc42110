// SPDX-License-Identifier: Apache-2.0
/** Rehearses upgrades on a test cluster. Needs the optional dependency {@code quorate-testkit}. */
@NullMarked
package io.quorate.upgrade.testcluster;

import org.jspecify.annotations.NullMarked;
