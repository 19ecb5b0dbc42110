// SPDX-License-Identifier: Apache-2.0
/**
 * What the plans of several features share: their facts, their stored form, the tickets that approve them, the search for missing
 * consents, and the wording of refusals, warnings and drifts.
 */
@NullMarked
package io.quorate.internal.planning;

import org.jspecify.annotations.NullMarked;
