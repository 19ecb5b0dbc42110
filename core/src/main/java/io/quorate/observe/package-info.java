// SPDX-License-Identifier: Apache-2.0
/**
 * Reads clusters without changing them. {@link io.quorate.observe.ClusterObserver} reads a cluster once, and
 * {@link io.quorate.observe.ClusterWatch} polls it until a condition is met.
 */
@CheckReturnValue
@NullMarked
package io.quorate.observe;

import com.google.errorprone.annotations.CheckReturnValue;
import org.jspecify.annotations.NullMarked;
