// SPDX-License-Identifier: Apache-2.0
/**
 * Plans the goals that name what has to move, and move nothing else. {@code ReassignmentPlanner} hands them to this package whatever the
 * placement strategy is.
 *
 * <ul>
 *   <li>{@code ExplicitTarget}: {@code TargetPlacement} checks the caller's placement, and searches for nothing.
 *       {@code TargetLogDirs} checks the log dirs that it names, and {@code TargetSpread} its racks and the limit per topic and broker.
 *       {@code TargetReplicas.Origin} marks a target that may have been read from the wrong part of a file.
 *   <li>{@code RelieveBrokers} and {@code RelieveDisks}: {@code Relief} moves the bytes above a limit to other brokers. Unless the strategy
 *       is {@code TOTALS_ONLY}, {@code SpreadPlacement} then improves the receivers and leaders of the moved replicas.
 *   <li>{@code EvenLogDirs}: {@code LogDirBalance} moves replicas between the log dirs of a broker, with one {@code LogDirShares} for each
 *       broker.
 *   <li>{@code EmptyLogDir}: {@code LogDirBalance} alone moves the replicas out of one log dir, the largest first.
 *       {@code MetadataLogWarning} says whether the metadata log stays there.
 * </ul>
 *
 * <p>{@code Relief} and {@code LogDirShares} choose the replicas that leave in the same way. They call {@code Shedding}, which asks
 * {@code Cover} for a set of replicas that is just large enough, offers each of them back to its caller to be placed, and asks again if
 * some found no place.
 *
 * <p>Only {@code Relief} uses {@code PlacementTask} and {@code ReplicaSlots}, and with them the placement rules that the other algorithms
 * share. {@code TargetPlacement} and {@code LogDirBalance} read the request themselves, and have their own checks.
 */
@NullMarked
package io.quorate.reassignment.plan.internal.targeted;

import org.jspecify.annotations.NullMarked;
