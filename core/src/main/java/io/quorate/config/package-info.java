// SPDX-License-Identifier: Apache-2.0
/** Reads the configs of brokers, the cluster, topics, groups, loggers and client metrics, and changes them through a reviewable plan. */
@CheckReturnValue
@NullMarked
package io.quorate.config;

import com.google.errorprone.annotations.CheckReturnValue;
import org.jspecify.annotations.NullMarked;
