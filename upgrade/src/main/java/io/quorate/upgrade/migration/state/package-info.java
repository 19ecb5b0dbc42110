// SPDX-License-Identifier: Apache-2.0
/** The phases of a migration from ZooKeeper to KRaft, and the node state they are derived from. Has no side effects. */
@NullMarked
package io.quorate.upgrade.migration.state;

import org.jspecify.annotations.NullMarked;
