// SPDX-License-Identifier: Apache-2.0
/**
 * Warns of bugs of older brokers that moves can trigger. The warnings never change or block a plan. {@code ClusterReading} adds them after
 * placement, for every goal: first those of {@link KafkaBugWarnings}, then that of {@link StrayReplicas}.
 */
@NullMarked
package io.quorate.reassignment.plan.internal.bugs;

import org.jspecify.annotations.NullMarked;
