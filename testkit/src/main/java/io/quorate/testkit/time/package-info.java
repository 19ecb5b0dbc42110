// SPDX-License-Identifier: Apache-2.0
/** The testkit's clock. All time reads and sleeps go through it, so that the code that uses it can be tested without real time. */
@NullMarked
package io.quorate.testkit.time;

import org.jspecify.annotations.NullMarked;
