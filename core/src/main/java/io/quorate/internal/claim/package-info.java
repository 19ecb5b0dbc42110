// SPDX-License-Identifier: Apache-2.0
/**
 * Stores claims in a compacted topic. With a claim, a tool reserves nodes or a role, or shows that the owner of a journal is alive.
 * Start with {@code Lease}, which takes and renews one claim. {@code ClaimLog} reads and writes the topic, {@code ClaimRecord} is the
 * stored form, and {@code CompactedTopic} creates the topic. ADR 18 has the safety argument.
 */
@CheckReturnValue
@NullMarked
package io.quorate.internal.claim;

import com.google.errorprone.annotations.CheckReturnValue;
import org.jspecify.annotations.NullMarked;
