// SPDX-License-Identifier: Apache-2.0
/**
 * Carries out the moves: {@code MoveLoop} polls the cluster, lets the {@code admission} package decide what may start, and sends the
 * requests.
 *
 * <p>Two questions come before each request, in a run and in its rollback. Cancellations are exempt, so that a halt can cancel its copies.
 *
 * <ol>
 *   <li><b>Would it hand the lead to a broker that deletes records?</b> {@code StepCheck} names the brokers that may lead after a step,
 *       and {@code ReceiverGuard} judges them, and the preferred leaders of each {@code LeaderElection}. {@code StartDecision} prefers a
 *       step that passes. Without one, {@code MoveLoop} halts a forward run, as it does for a new replica on such a broker. A rollback
 *       skips that move or election, names it, and finishes the rest.
 *   <li><b>Would it leave fewer replicas in sync than min ISR, and fewer than now?</b> {@code StepCheck} answers from the last poll. The
 *       step waits, up to the stall timeout. An election changes no ISR.
 * </ol>
 */
@NullMarked
package io.quorate.reassignment.internal.run;

import org.jspecify.annotations.NullMarked;
