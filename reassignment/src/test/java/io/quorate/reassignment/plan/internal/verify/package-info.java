// SPDX-License-Identifier: Apache-2.0
/**
 * Checks a finished plan without the planner's code. The planner's tests call {@link PlanVerifier} as their oracle.
 *
 * <p><b>Every placement rule has a second, independent implementation here.</b> The duplication is deliberate: a mistake in the planner
 * must not be able to hide in shared code. So a new or changed rule needs a change here too, written from the request and without a call
 * into the planner's packages.
 *
 * <ul>
 *   <li>{@link VerifierBrokers}: which brokers may receive replicas, which must give them up, their free space, and what an even spread
 *       over racks is. It is the counterpart of the planner's {@code BrokerRoles} and of its rack logic.
 *   <li>{@link VerifierRules}: the rules for each partition (scope, pins, distinct brokers, receivers, replication factor, racks, movement
 *       policy), and the limits for each broker (replicas, replicas of one topic, bytes).
 *   <li>{@link VerifierLogDirs}: the rules and the figures of {@code EvenLogDirs} and {@code EmptyLogDir}, which it checks instead of
 *       {@code VerifierRules} and {@code VerifierFigures}.
 *   <li>{@link VerifierTarget}: that the replicas and log dirs are those of an explicit target.
 *   <li>{@link VerifierFigures}: the totals and the lower bounds. It must know every rule that forces a replica to move.
 * </ul>
 *
 * <p>Some checks are weaker than the planner's rules. A broker's disks count together, and without reserves.
 * The spread over racks is required only with {@code RackRule.STRICT}, and a partition that had two replicas in one rack may keep them
 * if there are too few racks, or if the goal repairs no racks. The quality of the balance is not checked.
 *
 * <p>{@link VerifierDrift} compares the current cluster with the one that the plan was made from. {@link VerifierNotes} collects the
 * messages.
 */
@NullMarked
package io.quorate.reassignment.plan.internal.verify;

import org.jspecify.annotations.NullMarked;
