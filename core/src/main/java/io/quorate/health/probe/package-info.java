// SPDX-License-Identifier: Apache-2.0
/** An optional end-to-end probe that produces a small record through each broker and consumes it. */
@NullMarked
package io.quorate.health.probe;

import org.jspecify.annotations.NullMarked;
