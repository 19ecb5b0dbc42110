// SPDX-License-Identifier: Apache-2.0
/** Observes the brokers, the controllers and ZooKeeper during a migration from ZooKeeper to KRaft. Not API. */
@NullMarked
package io.quorate.upgrade.internal.migration.observe;

import org.jspecify.annotations.NullMarked;
