// SPDX-License-Identifier: Apache-2.0
/** Creates, recognizes, adds and removes gaps, which are the parts of a cluster's state that could not be read. */
@NullMarked
package io.quorate.internal.gap;

import org.jspecify.annotations.NullMarked;
