// SPDX-License-Identifier: Apache-2.0
/**
 * Broker and topic settings: which keys exist, which value applies, what a topic's configs mean, and which values are secret. Also what the
 * settings reveal: a broker's release, the use of tiered storage, a node's listeners and voters, controller listeners without a login,
 * and whether a write may turn on unclean elections.
 */
@NullMarked
package io.quorate.internal.config;

import org.jspecify.annotations.NullMarked;
