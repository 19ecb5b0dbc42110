// SPDX-License-Identifier: Apache-2.0
/** Broker and topic settings: which keys exist, which value applies, and which values are secret. */
@NullMarked
package io.quorate.internal.config;

import org.jspecify.annotations.NullMarked;
