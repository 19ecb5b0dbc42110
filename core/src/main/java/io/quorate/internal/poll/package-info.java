// SPDX-License-Identifier: Apache-2.0
/** The only package that waits for a condition. */
@NullMarked
package io.quorate.internal.poll;

import org.jspecify.annotations.NullMarked;
