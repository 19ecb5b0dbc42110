// SPDX-License-Identifier: Apache-2.0
/**
 * Plans a migration from ZooKeeper to KRaft: the forward and rollback steps, the settings of each node, and the preflight checks. Has no
 * side effects.
 */
@NullMarked
package io.quorate.upgrade.migration.plan;

import org.jspecify.annotations.NullMarked;
