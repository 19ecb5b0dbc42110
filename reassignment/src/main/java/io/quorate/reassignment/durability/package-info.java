// SPDX-License-Identifier: Apache-2.0
/** Plans the steps from one broker to a highly available cluster. Nothing here changes a cluster. */
@NullMarked
package io.quorate.reassignment.durability;

import org.jspecify.annotations.NullMarked;
