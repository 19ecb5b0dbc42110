// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import java.util.Locale;

/** The checks that are made before an upgrade starts. To <em>override</em> a check is to accept its failure in the upgrade request. */
public enum PreflightCheck {
    /** Every expected node is present and alive, and there are no stale registrations. */
    NODES,
    /** The release of every node is known, and all run the same minor release. */
    VERSIONS,
    /** Quorate's tables of Kafka releases contain an upgrade path from the current release to the target release. */
    PATH,
    /**
     * No migration from ZooKeeper to KRaft is in progress. The check includes the controllers, because brokers in KRaft mode do not report
     * whether the migration was finalized.
     */
    MIGRATION,
    /** The target is not a release that is known to be bad. */
    KNOWN_ISSUES,
    /** No partition is offline or under min ISR, and no topic is hidden from the principal. */
    AVAILABILITY,
    /** Every partition can lose one replica: its replication factor is above {@code min.insync.replicas}, and above 1. */
    REDUNDANCY,
    /** No replica is out of sync. */
    REPLICATION,
    /** Nothing is being reassigned. The check also warns of replication throttles, which slow down a restarted broker. */
    REASSIGNMENTS,
    /** Every voter is running and caught up, and the quorum can survive the loss of a voter. */
    QUORUM,
    /**
     * If the plan enables eligible leader replicas (ELR), {@code min.insync.replicas} must already be set as a cluster-wide dynamic config.
     * Otherwise, the active controller would set that config to its own value, which may be lower than the value on the brokers.
     */
    ELR,
    /** The target release can start with the configs of the nodes. */
    CONFIGS,
    /** The hosts have a Java version that the target release supports. */
    JAVA,
    /** The log dirs have free space, and none of them is on a failed disk. */
    DISK,
    /** Consumer groups can be read, so that their offsets can be compared afterwards, and no transaction is hanging. */
    GROUPS,
    /** No client uses a protocol version that the target release has removed. */
    CLIENTS,
    /** No topic has {@code unclean.leader.election.enable=true}, which lets an out-of-sync replica become the leader. */
    UNCLEAN_ELECTION,
    /**
     * Controlled shutdown is enabled. The check also reports a high {@code replica.fetch.backoff.ms}, which can delay producers when
     * leaders move.
     */
    SHUTDOWN,
    /** The produce rate in the last 5 minutes is at most 1.5 times the rate in the preceding 55 minutes. */
    TRAFFIC,
    /** Lists the upgrade's assumptions that cannot be verified through the Kafka protocol. */
    ASSUMPTIONS,
    /**
     * The {@link io.quorate.upgrade.lifecycle.BrokerLifecycle}, which stops and starts nodes, can read the status of every node, and every
     * host has the target release.
     */
    HOSTS,
    /**
     * The restarts delete no existing records and lose no replicas, whether through requested settings, pending edits or storage that is
     * not persistent. This check is reported only if it finds a loss. An override accepts the losses that the plan shows. To
     * accept a loss that no plan can show, such as one in a rollback or at the start of a broker that is down, continue the run with a plan whose override has a new reason: one that
     * the run did not begin with, and that was not given for a loss in a plan.
     */
    DATA_LOSS,
    /**
     * The new settings do not make brokers reject clients. Only plans that an earlier Quorate release saved contain this check; new plans
     * report the problem as a warning under {@link #CONFIGS}. Overriding this check is still accepted, but new plans do not need it.
     */
    CLIENT_BREAK,
    /**
     * The nodes would start with the static configuration, the release and the data that they have now. This check is reported only if
     * something differs or could not be read. It blocks the plan only if a node's next release cannot read the metadata, or cannot parse a
     * value in the node's configuration. Only the latter can be overridden. A loss of records is reported under {@link #DATA_LOSS}.
     * The override also lets a rollback undo later edits of the access settings.
     */
    NEXT_START,
    /**
     * The controllers of a migration from ZooKeeper give clients without a login no more rights than the brokers do. This check is reported
     * only if it finds a risk, and fails only before the controllers run. If clients must log in, the request must declare the
     * controllers' listener, which no override replaces. A declared one that needs no login gets a warning if every broker listener does.
     */
    ANONYMOUS_ACCESS,
    /**
     * The change of release does not alter which ACLs are enforced. Kafka 4.4 matches an ACL whose host is a CIDR range, which earlier
     * releases store and ignore. This check is reported only for an upgrade or a downgrade across 4.4, and only if there are such ACLs
     * or the ACLs could not be read. It only warns in the latter case, and in a downgrade while a node is down. It never blocks a rollback.
     */
    CIDR_ACLS;

    /** {@return the id of the check as used in overrides and reports, for example {@code unclean-election}} */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
