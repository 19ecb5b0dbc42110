// SPDX-License-Identifier: Apache-2.0
/**
 * Checks whether brokers keep the records that they receive. The check does not steer the planner's placement: it judges the finished moves
 * and elections of any goal, and a run repeats it before it hands over a partition.
 *
 * <p>{@link Handover} lists which broker gets which partition. {@link ReceiverRetention} compares each receiver's settings with the
 * leader's, and can refuse the plan. {@link ReceiverTiering} warns of receivers without tiered storage.
 */
@NullMarked
package io.quorate.reassignment.plan.internal.retention;

import org.jspecify.annotations.NullMarked;
