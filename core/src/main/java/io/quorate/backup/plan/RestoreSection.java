// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

/**
 * The stages of restoring a metadata backup to a cluster, in execution order. Each stage handles one kind of metadata.
 */
public enum RestoreSection {
    /** The cluster id and the finalized features are compared with the backup; nothing is written. */
    CLUSTER,
    /** Topics are created. */
    TOPICS,
    /** Dynamic configs are set. */
    CONFIGS,
    /** Quotas are set. */
    QUOTAS,
    /** ACLs are created. */
    ACLS,
    /** SCRAM users are only compared, because a backup contains no passwords. */
    SCRAM_USERS,
    /** Committed offsets are restored. */
    OFFSETS;

    boolean isAclsOrQuotas() {
        return this == ACLS || this == QUOTAS;
    }
}
