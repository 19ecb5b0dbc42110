// SPDX-License-Identifier: Apache-2.0
/** What the results of all features share. */
@NullMarked
package io.quorate.internal.result;

import org.jspecify.annotations.NullMarked;
