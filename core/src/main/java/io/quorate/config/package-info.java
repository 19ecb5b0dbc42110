// SPDX-License-Identifier: Apache-2.0
/** Reads the configs of brokers, the cluster, topics, groups, loggers and client metrics, and changes them by a plan. */
@NullMarked
package io.quorate.config;

import org.jspecify.annotations.NullMarked;
