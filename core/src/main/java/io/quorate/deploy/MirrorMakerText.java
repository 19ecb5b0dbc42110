// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import io.quorate.internal.file.PropertiesEntryFormat;
import java.util.Map;

/** Writes {@code mm2.properties} with the reason of each value that is not obvious. */
final class MirrorMakerText {
    private static final Map<String, String> WHY = Map.ofEntries(
            Map.entry(
                    "clusters",
                    "Run one process, or for several set dedicated.mode.enable.internal.rest=true and listeners."),
            Map.entry(
                    "config.providers",
                    "Secrets are read on the host where MirrorMaker runs. Files must not end with a line break."),
            Map.entry(
                    "consumer.isolation.level",
                    "Otherwise records of aborted transactions are copied, and look committed on the target."),
            Map.entry(
                    "producer.compression.type",
                    "MirrorMaker does not keep the source's compression, and a larger copy reaches retention.bytes"
                            + " sooner. Some clients need a plugin for codecs other than gzip."),
            Map.entry(
                    "topics.exclude",
                    "Only internal topics are left out. MirrorMaker's default also drops names that end in .replica."),
            Map.entry(
                    "groups.exclude",
                    "MirrorMaker's default, except for groups that are selected by a name or a pattern other than .*"),
            Map.entry(
                    "replication.policy.class",
                    "Topics keep their names. Never mirror in the opposite direction at the same time: records"
                            + " would loop."),
            Map.entry(
                    "replication.factor",
                    "For topics created on the target: 3, or its number of brokers if lower. MirrorMaker's"
                            + " default is 2."),
            Map.entry(
                    "refresh.topics.interval.seconds",
                    "How soon new topics, partitions and configs on the source are copied. The default is 600."),
            Map.entry(
                    "refresh.groups.interval.seconds",
                    "How soon new groups on the source are discovered. The default is 600."),
            Map.entry(
                    "sync.topic.configs.enabled",
                    "Copies all configs except min.insync.replicas, unclean.leader.election.enable,"
                            + " message.timestamp.type and throttles: set these yourself."),
            Map.entry(
                    "sync.topic.acls.enabled",
                    "ACL sync would downgrade ALL to READ and omit WRITE and all non-topic resources. Restore"
                            + " ACLs from a backup of the source instead."),
            Map.entry(
                    "emit.heartbeats.enabled",
                    "Disabled in both directions: heartbeats of the reverse flow would write a topic to the source."),
            Map.entry("emit.checkpoints.enabled", "Writes translated offsets to a topic on the target."),
            Map.entry(
                    "emit.checkpoints.interval.seconds", "The maximum age of a translated offset. The default is 60."),
            Map.entry(
                    "sync.group.offsets.enabled",
                    "Commits translated offsets to the groups on the target, while they have no members there."),
            Map.entry(
                    "offset-syncs.topic.location",
                    "With target, the source is only read; with source, MirrorMaker must be able to create a"
                            + " topic there."),
            Map.entry(
                    "offset-syncs.topic.replication.factor",
                    "3, or the number of brokers in the cluster that hosts it if lower; otherwise the topic"
                            + " cannot be created."),
            Map.entry(
                    "offset.lag.max",
                    "At least this many records are reprocessed if a committed offset lies between two offset"
                            + " syncs. The default is 100."),
            Map.entry(
                    "exactly.once.source.support",
                    "Records and their source offsets are written in one transaction (KIP-618)."));

    private MirrorMakerText() {}

    static String of(String flow, Map<String, String> ordered) {
        StringBuilder text = new StringBuilder("# MirrorMaker 2, " + flow
                + ": connect-mirror-maker.sh mm2.properties\n# Generated: edit the definition, not this file.\n");
        ordered.forEach((key, value) -> {
            String why = commentFor(key);
            if (!why.isEmpty()) {
                text.append("\n# ").append(why).append('\n');
            }
            text.append(PropertiesEntryFormat.entry(key, value)).append('\n');
        });
        return text.toString();
    }

    /** Returns the comment for a key, which may have a cluster's alias as its prefix, or an empty string if it has none. */
    private static String commentFor(String key) {
        return WHY.entrySet().stream()
                .filter(one -> key.equals(one.getKey())
                        || key.endsWith(">" + one.getKey())
                        || (key.contains(">") && key.endsWith("." + one.getKey()))
                        || isAliasPrefixed(key, one.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse("");
    }

    /** Whether {@code key} is {@code <alias>.<known>}. An alias has no dots, so it ends at the first one. */
    private static boolean isAliasPrefixed(String key, String known) {
        return !key.contains(">") && key.substring(key.indexOf('.') + 1).equals(known);
    }
}
