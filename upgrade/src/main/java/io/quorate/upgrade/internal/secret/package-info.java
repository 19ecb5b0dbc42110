// SPDX-License-Identifier: Apache-2.0
/** Keeps the secrets of a config change out of messages, saved plans and journals. */
@NullMarked
package io.quorate.upgrade.internal.secret;

import org.jspecify.annotations.NullMarked;
