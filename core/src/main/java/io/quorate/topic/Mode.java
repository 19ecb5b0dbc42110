// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import java.util.Locale;

/**
 * The changes that Quorate may make to bring a cluster to its declared state. Each mode includes the previous ones. No mode deletes a
 * topic.
 */
public enum Mode {
    /** Reports differences, and changes nothing. */
    VALIDATE,
    /** Creates declared topics that do not exist. */
    CREATE_MISSING,
    /** Also sets configs if the change is {@link Risk#SAFE}, which means that it is unlikely to break clients or lose records. */
    RECONCILE_SAFE,
    /** Also makes risky changes, if you have accepted the risk for that topic with a {@link TopicConsent}. */
    RECONCILE,
    /**
     * Also changes replication factors by reassignment. Removing replicas requires consent to {@link Risk#DURABILITY}. This mode also
     * requires the {@code io.quorate:quorate-reassignment} module.
     */
    REASSIGN;

    /** {@return the name used on command lines and in properties, such as {@code create-missing}} */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
