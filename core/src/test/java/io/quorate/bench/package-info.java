// SPDX-License-Identifier: Apache-2.0
/** Programs that measure, as docs/benchmarks.md describes. They are run by hand, never as tests. */
@NullMarked
package io.quorate.bench;

import org.jspecify.annotations.NullMarked;
