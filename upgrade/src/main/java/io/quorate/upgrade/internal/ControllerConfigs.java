// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal;

import java.util.List;

/**
 * Lists the broker settings that KRaft controllers read from their own files. In ZooKeeper mode the controller is a broker and has these
 * values, so a migration that did not carry them over would silently change what the cluster does. The planner of a migration uses the
 * lists to copy settings or to demand them. The planner of a restart uses them to recognize a setting that brokers ignore.
 *
 * <p>The lists follow what {@code ControllerServer}, {@code ControllerApis}, {@code ControllerConfigurationValidator} and
 * {@code ConfigurationControlManager} of Kafka 3.9.2 read.
 */
public final class ControllerConfigs {
    /** These change what the cluster does, so the brokers must agree on them unless the request gives the controllers a value. */
    public static final List<String> CLUSTER_BEHAVIOR_KEYS = List.of(
            "auto.leader.rebalance.enable",
            "controller.quota.window.num",
            "controller.quota.window.size.seconds",
            "default.replication.factor",
            "delegation.token.expiry.check.interval.ms",
            "delegation.token.expiry.time.ms",
            "delegation.token.max.lifetime.ms",
            "delete.topic.enable",
            "leader.imbalance.check.interval.seconds",
            "min.insync.replicas",
            "num.partitions",
            "password.encoder.cipher.algorithm",
            "password.encoder.iterations",
            "password.encoder.key.length",
            "password.encoder.keyfactory.algorithm",
            "remote.log.storage.system.enable",
            "unclean.leader.election.enable");

    /** Each broker still applies its own value. Controllers validate topic configs against these, and report them for a new topic. */
    public static final List<String> TOPIC_DEFAULT_KEYS = List.of(
            "compression.gzip.level",
            "compression.lz4.level",
            "compression.type",
            "compression.zstd.level",
            "log.cleaner.delete.retention.ms",
            "log.cleaner.max.compaction.lag.ms",
            "log.cleaner.min.cleanable.ratio",
            "log.cleaner.min.compaction.lag.ms",
            "log.cleanup.policy",
            "log.flush.interval.messages",
            "log.flush.interval.ms",
            "log.index.interval.bytes",
            "log.index.size.max.bytes",
            "log.local.retention.bytes",
            "log.local.retention.ms",
            "log.message.timestamp.after.max.ms",
            "log.message.timestamp.before.max.ms",
            "log.message.timestamp.type",
            "log.preallocate",
            "log.retention.bytes",
            "log.retention.hours",
            "log.retention.minutes",
            "log.retention.ms",
            "log.roll.hours",
            "log.roll.jitter.hours",
            "log.roll.jitter.ms",
            "log.roll.ms",
            "log.segment.bytes",
            "log.segment.delete.delay.ms",
            "message.max.bytes");

    /** Never copied: the class must be installed on the controllers, and usually has settings of its own. */
    public static final List<String> PLUGIN_KEYS = List.of(
            "alter.config.policy.class.name",
            "client.quota.callback.class",
            "create.topic.policy.class.name",
            "principal.builder.class");

    /** Brokers report that these are set, but not their values, so the request must supply them for the controllers. */
    public static final List<String> UNDISCLOSED_KEYS = List.of(
            "allow.everyone.if.no.acl.found",
            "delegation.token.master.key",
            "delegation.token.secret.key",
            "super.users");

    /** Further keys that only controllers apply. They are not copied. */
    private static final List<String> OTHER_CONTROLLER_KEYS = List.of(
            "alter.config.policy.class.name",
            "broker.session.timeout.ms",
            "create.topic.policy.class.name",
            "unclean.leader.election.interval.ms");

    private ControllerConfigs() {}

    /** Whether the brokers' value is copied to the controllers. None of these is a secret. */
    public static boolean isCopiedToControllers(String key) {
        return CLUSTER_BEHAVIOR_KEYS.contains(key) || TOPIC_DEFAULT_KEYS.contains(key);
    }

    /**
     * Whether the controllers' value is the one that counts in KRaft mode. A broker's value then has no effect, or only on the topics that
     * it creates automatically.
     */
    public static boolean isAppliedByControllers(String key) {
        return OTHER_CONTROLLER_KEYS.contains(key)
                || (CLUSTER_BEHAVIOR_KEYS.contains(key) && !key.matches("min\\.insync\\..*|password\\..*|remote\\..*"));
    }
}
