// SPDX-License-Identifier: Apache-2.0
/** What the reader of groups tells the health monitor beside their lag. */
@NullMarked
package io.quorate.group.internal;

import org.jspecify.annotations.NullMarked;
