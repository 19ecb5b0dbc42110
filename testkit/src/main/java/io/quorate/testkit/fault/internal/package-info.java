// SPDX-License-Identifier: Apache-2.0
/** What the faults share with the delivery check. It is not API. */
@NullMarked
package io.quorate.testkit.fault.internal;

import org.jspecify.annotations.NullMarked;
