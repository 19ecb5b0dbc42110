// SPDX-License-Identifier: Apache-2.0
/**
 * Determines whether a cluster is healthy: {@link io.quorate.health.HealthCheck} turns a {@link io.quorate.cluster.ClusterState} into a
 * {@link io.quorate.health.ClusterHealth}, which holds the overall status and all findings. State that could not be read never counts as
 * healthy.
 */
@CheckReturnValue
@NullMarked
package io.quorate.health;

import com.google.errorprone.annotations.CheckReturnValue;
import org.jspecify.annotations.NullMarked;
