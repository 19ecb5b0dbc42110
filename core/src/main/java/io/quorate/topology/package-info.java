/**
 * Describes a cluster: {@link io.quorate.topology.ClusterTopology} has its nodes, roles, racks, listeners, quorum and durability; reports
 * its failure tolerance and risks; and compares it with a running cluster.
 */
@CheckReturnValue
@NullMarked
package io.quorate.topology;

import com.google.errorprone.annotations.CheckReturnValue;
import org.jspecify.annotations.NullMarked;
