// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

/** How the replicas of a restored topic are assigned to brokers. The replication factor is always that of the backup. */
public enum Placement {
    /** The cluster assigns the replicas, using its rack-aware placement. */
    BROKERS_CHOOSE,
    /** The replicas go to the same node ids as in the backup. Restoring the topic is refused if one of those brokers is not online, or is cordoned. */
    AS_IN_BACKUP
}
