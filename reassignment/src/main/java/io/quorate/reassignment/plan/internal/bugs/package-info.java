// SPDX-License-Identifier: Apache-2.0
/**
 * Warns of bugs of older brokers that moves can trigger. Only a bug that can lose records blocks a plan, until the caller consents.
 * {@code ClusterReading} adds the warnings after placement, for every goal: first those of {@link KafkaBugWarnings}, then that of
 * {@link StrayReplicas}.
 */
@NullMarked
package io.quorate.reassignment.plan.internal.bugs;

import org.jspecify.annotations.NullMarked;
