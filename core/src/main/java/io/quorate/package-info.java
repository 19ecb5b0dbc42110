// SPDX-License-Identifier: Apache-2.0
/** The entry point: {@link io.quorate.Quorate} gives access to a cluster's topics, groups, health, backups and topology. */
@NullMarked
package io.quorate;

import org.jspecify.annotations.NullMarked;
