// SPDX-License-Identifier: Apache-2.0
/** Not API: checks of ZooKeeper that both the observer and the run of a migration make. */
@NullMarked
package io.quorate.upgrade.internal.zookeeper;

import org.jspecify.annotations.NullMarked;
