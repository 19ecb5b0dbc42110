// SPDX-License-Identifier: Apache-2.0
/**
 * Value types for a snapshot of a cluster: {@link io.quorate.cluster.ClusterState} and its parts. All can be constructed directly, so code
 * that uses them can be tested without a cluster.
 */
@CheckReturnValue
@NullMarked
package io.quorate.cluster;

import com.google.errorprone.annotations.CheckReturnValue;
import org.jspecify.annotations.NullMarked;
