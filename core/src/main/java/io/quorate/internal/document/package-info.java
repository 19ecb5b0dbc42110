// SPDX-License-Identifier: Apache-2.0
/** JSON documents as trees: those that Quorate reads, with the path of each value, and those that {@code toJson()} methods build. */
@NullMarked
package io.quorate.internal.document;

import org.jspecify.annotations.NullMarked;
