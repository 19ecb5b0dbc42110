// SPDX-License-Identifier: Apache-2.0
/** Draws a run as text or as SVG. Internal. */
@NullMarked
package io.quorate.testkit.load.internal.timeline;

import org.jspecify.annotations.NullMarked;
