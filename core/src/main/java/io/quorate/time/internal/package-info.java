// SPDX-License-Identifier: Apache-2.0
/** The fake clock for the tests of all modules. */
@NullMarked
package io.quorate.time.internal;

import org.jspecify.annotations.NullMarked;
