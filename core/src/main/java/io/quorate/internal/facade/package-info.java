// SPDX-License-Identifier: Apache-2.0
/** What other modules need of {@link io.quorate.Quorate}. Unlike the other internal packages, this one stands above the features. */
@NullMarked
package io.quorate.internal.facade;

import org.jspecify.annotations.NullMarked;
