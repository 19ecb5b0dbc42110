/**
 * Describes a cluster: {@link io.quorate.topology.ClusterTopology} declares the nodes, roles, racks, listeners, quorum and durability
 * settings. A topology can report its failure tolerance and risks, and can be compared with a running cluster.
 */
@CheckReturnValue
@NullMarked
package io.quorate.topology;

import com.google.errorprone.annotations.CheckReturnValue;
import org.jspecify.annotations.NullMarked;
