// SPDX-License-Identifier: Apache-2.0
/**
 * Balances each broker's total replica count or total bytes, without regard to topics, and computes a lower bound on what any plan with the
 * same balance must copy. The package {@code placement} explains the data model.
 *
 * <p>{@code ReassignmentPlanner} uses this package for {@code PlacementStrategy.TOTALS_ONLY}, and as a fallback if the package
 * {@code spread} finds no room within the request's limits. It is not used for goals that only change leaders, name an explicit target,
 * relieve brokers or disks, or concern log dirs. The package {@code leaders} orders the replicas afterwards.
 *
 * <p>The goal decides which brokers keep and receive replicas. The request's {@code BalanceWeight} selects the entry point:
 * {@link BytePlacement} for {@code BYTES}, otherwise {@link CountPlacement}. Both first drop the replicas that cannot stay and fill the
 * holes, with classes of {@code placement}. The {@code MovementPolicy} selects the steps that follow:
 *
 * <pre>{@code
 *                    CountPlacement                      BytePlacement
 * FORCED_ONLY        (evens out the filled holes only)   (no further moves)
 * NEW_BROKERS_ONLY   NewBrokerBands, SurplusShedding     ByteShift
 * FULL_BALANCE       SurplusShedding                     ByteShift
 * then, always       ClosedFormBound                     EvenBytesBound
 *                    FlowRepair, if it is needed
 *                    CountPlanByteBound
 * }</pre>
 *
 * <p>{@link FlowRepair} is the exact search, a minimum-cost flow. It finds paths in a {@link ResidualGraph}, which uses {@link NodeQueue}
 * and {@code BrokerSlotLists}, and applies them as lists of {@link ReplicaArc}. {@code CountPlacement} may also call it between the two
 * phases of {@code SurplusShedding}, for paths that add no move. {@link ByteBands} holds the bands of {@code BytePlacement}.
 */
@NullMarked
package io.quorate.reassignment.plan.internal.totals;

import org.jspecify.annotations.NullMarked;
