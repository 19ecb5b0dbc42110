// SPDX-License-Identifier: Apache-2.0
/** What the reader of groups tells the health monitor and plans beside their lag. */
@NullMarked
package io.quorate.group.internal;

import org.jspecify.annotations.NullMarked;
