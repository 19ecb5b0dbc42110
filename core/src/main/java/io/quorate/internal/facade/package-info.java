// SPDX-License-Identifier: Apache-2.0
/** What other modules need of {@link io.quorate.Quorate}. It is the only internal package above all features. */
@NullMarked
package io.quorate.internal.facade;

import org.jspecify.annotations.NullMarked;
