// SPDX-License-Identifier: Apache-2.0
/** What the plans of all features share: their facts, their stored form, the tickets that approve them, and the wording of refusals. */
@NullMarked
package io.quorate.internal.planning;

import org.jspecify.annotations.NullMarked;
