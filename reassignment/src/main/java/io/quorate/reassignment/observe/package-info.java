// SPDX-License-Identifier: Apache-2.0
/** Measures the traffic of partitions through {@code Admin}. Start at {@link io.quorate.reassignment.observe.TrafficSampler}. */
@NullMarked
package io.quorate.reassignment.observe;

import org.jspecify.annotations.NullMarked;
