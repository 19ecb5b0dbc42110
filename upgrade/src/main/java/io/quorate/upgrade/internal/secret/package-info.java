// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps the secrets of a config change out of messages, saved plans and journals.
 *
 * <ul>
 *   <li>{@link Secrets}: finds, hides and digests secret values.
 *   <li>{@link PlanKeys}: parses and compares the text by which a journal identifies a plan without storing its secrets.
 *   <li>{@link PlanDigestCache}: caches the slow digests for each plan.
 * </ul>
 */
@NullMarked
package io.quorate.upgrade.internal.secret;

import org.jspecify.annotations.NullMarked;
