// SPDX-License-Identifier: Apache-2.0
/** What {@link io.quorate.Quorate} passes on to each of its features. */
@NullMarked
package io.quorate.internal.context;

import org.jspecify.annotations.NullMarked;
