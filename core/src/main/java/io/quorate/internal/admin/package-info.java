// SPDX-License-Identifier: Apache-2.0
/** The only package that calls {@code Admin}. Start at {@code AdminCalls}. */
@NullMarked
package io.quorate.internal.admin;

import org.jspecify.annotations.NullMarked;
