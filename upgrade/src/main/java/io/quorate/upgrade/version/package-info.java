// SPDX-License-Identifier: Apache-2.0
/** Kafka releases and the upgrade paths between them. */
@NullMarked
package io.quorate.upgrade.version;

import org.jspecify.annotations.NullMarked;
