// SPDX-License-Identifier: Apache-2.0
/**
 * The entry point: {@link io.quorate.Quorate} gives access to a cluster's topics, groups, health, backups and topology. Its features share
 * three kinds of value.
 *
 * <ul>
 *   <li>A {@linkplain io.quorate.result.Plan plan} says what a change would do, or why it is refused. Making one changes nothing. Read its
 *       {@code describe()}, then pass it to {@code apply} or {@code start}. A risky step also needs your consent.
 *   <li>A {@linkplain io.quorate.result.OperationResult result} says what was done. It also reports refusals and failures, so end with
 *       {@code requireSuccess()}, which throws for them, or branch on {@code isSuccess()}.
 *   <li>A {@linkplain io.quorate.cluster.Gap gap} is something that could not be read, with its cause, such as a missing ACL. An
 *       {@link io.quorate.cluster.Observed} value carries its gaps, so that you can tell "unknown" from "none".
 * </ul>
 */
@NullMarked
package io.quorate;

import org.jspecify.annotations.NullMarked;
