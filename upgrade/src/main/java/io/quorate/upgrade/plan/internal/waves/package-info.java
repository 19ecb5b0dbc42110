// SPDX-License-Identifier: Apache-2.0
/**
 * Which nodes stop when. Not API. {@code RollOrder} and {@code RestartWaves} forecast the waves for a plan. Before every stop, {@code
 * NextWave} chooses again, and {@code RestartGate} decides whether the stop is safe.
 */
@NullMarked
package io.quorate.upgrade.plan.internal.waves;

import org.jspecify.annotations.NullMarked;
