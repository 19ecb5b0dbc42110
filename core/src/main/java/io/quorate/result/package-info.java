// SPDX-License-Identifier: Apache-2.0
/** What the results of all operations have in common. */
@NullMarked
package io.quorate.result;

import org.jspecify.annotations.NullMarked;
