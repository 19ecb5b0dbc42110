// SPDX-License-Identifier: Apache-2.0
/** Writes JSON. Depends on no other package of Quorate, so that the model can use it. */
@NullMarked
package io.quorate.internal.json;

import org.jspecify.annotations.NullMarked;
