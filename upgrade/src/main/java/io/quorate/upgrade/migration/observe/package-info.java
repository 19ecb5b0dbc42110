// SPDX-License-Identifier: Apache-2.0
/** Observes the brokers, the controllers and ZooKeeper during a migration from ZooKeeper to KRaft. */
@NullMarked
package io.quorate.upgrade.migration.observe;

import org.jspecify.annotations.NullMarked;
