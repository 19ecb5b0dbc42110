// SPDX-License-Identifier: Apache-2.0
/** The clock that the processes of nodes load. It is not API. */
@NullMarked
package io.quorate.testkit.time.internal;

import org.jspecify.annotations.NullMarked;
