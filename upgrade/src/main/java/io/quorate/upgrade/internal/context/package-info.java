// SPDX-License-Identifier: Apache-2.0
/** What the features of this module take beside the context of their {@code Quorate}. */
@NullMarked
package io.quorate.upgrade.internal.context;

import org.jspecify.annotations.NullMarked;
