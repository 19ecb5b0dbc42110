// SPDX-License-Identifier: Apache-2.0
/** Runs a migration from ZooKeeper to KRaft, and its rollback. */
@NullMarked
package io.quorate.upgrade.internal.migration;

import org.jspecify.annotations.NullMarked;
