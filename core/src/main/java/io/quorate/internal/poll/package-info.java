// SPDX-License-Identifier: Apache-2.0
/** The only package that waits for a condition. It also runs blocking reads in the background. */
@NullMarked
package io.quorate.internal.poll;

import org.jspecify.annotations.NullMarked;
