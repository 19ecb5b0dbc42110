// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns the builder's values into the entries of {@code mm2.properties}, in the order of the file. */
final class MirrorMakerSettings {
    private static final int ENOUGH_REPLICAS = 3;
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{([^:}]+):");

    /** MirrorMaker's default without {@code .*\.replica}, which is the name of no topic of Kafka or of MirrorMaker. */
    private static final String EXCLUDED_TOPICS = "mm2.*\\.internal|__.*";

    /** MirrorMaker's default. */
    private static final String EXCLUDED_GROUPS = "console-consumer-.*|connect-.*|__.*";

    /** The names that {@code ReplicationPolicy.isInternalTopic} keeps from being copied, whatever the filters say. */
    private static final Pattern NEVER_COPIED =
            Pattern.compile("__.*|\\.[\\w-][\\w.-]*|mm2.*\\.internal|.*\\.checkpoints\\.internal");

    private final MirrorMakerProperties.Builder builder;
    private final String flow;
    private final Map<String, String> all = new LinkedHashMap<>();

    MirrorMakerSettings(MirrorMakerProperties.Builder builder) {
        this.builder = builder;
        this.flow = builder.source + "->" + builder.target + ".";
    }

    Map<String, String> ordered() {
        put("clusters", builder.source + "," + builder.target);
        putProviders();
        putClientSettings(builder.source, builder.sourceServers, builder.sourceClient);
        put(builder.source + ".consumer.isolation.level", "read_committed");
        putClientSettings(builder.target, builder.targetServers, builder.targetClient);
        putReplicationFlow();
        putOffsetTranslation();
        putInternalTopics();
        builder.others.forEach(this::put);
        all.putIfAbsent(builder.target + ".producer.compression.type", "gzip");
        refuseUnknownProviders();
        refuseTopicsThatAreNeverCopied();
        return all;
    }

    private void putProviders() {
        Set<String> names = new TreeSet<>();
        builder.providers.keySet().forEach(key -> names.add(key.substring(0, key.indexOf('.'))));
        if (!names.isEmpty()) {
            put("config.providers", String.join(",", names));
            builder.providers.forEach((key, value) -> put("config.providers." + key, value));
        }
    }

    private void putClientSettings(String alias, String servers, Map<String, String> settings) {
        put(alias + ".bootstrap.servers", servers);
        new TreeMap<>(settings).forEach((key, value) -> put(alias + "." + key, value));
    }

    private void putReplicationFlow() {
        put(flow + "enabled", "true");
        put(builder.target + "->" + builder.source + ".enabled", "false");
        put(flow + "topics", String.join(",", builder.topics));
        putExcludes("topics", builder.topics, EXCLUDED_TOPICS);
        put(flow + "groups", String.join(",", builder.groups));
        putExcludes("groups", builder.groups, EXCLUDED_GROUPS);
        put("tasks.max", String.valueOf(builder.tasks));
        if (builder.naming == MirrorMakerProperties.Naming.SAME) {
            put("replication.policy.class", "org.apache.kafka.connect.mirror.IdentityReplicationPolicy");
        }
        if (builder.delivery == MirrorMakerProperties.Delivery.EXACTLY_ONCE) {
            put(builder.target + ".exactly.once.source.support", "enabled");
        }
        put("replication.factor", replicas(builder.targetBrokers));
        put("refresh.topics.interval.seconds", seconds(builder.refresh));
        put("refresh.groups.interval.seconds", seconds(builder.refresh));
        put("sync.topic.configs.enabled", "true");
        put("sync.topic.configs.interval.seconds", seconds(builder.refresh));
        put("sync.topic.acls.enabled", "false");
        put("emit.heartbeats.enabled", "false");
    }

    /** In MirrorMaker an exclude wins, so it must not match what the user has asked for. Excludes that the user has set stay as they are. */
    private void putExcludes(String kind, List<String> included, String excluded) {
        if (isSetByUser(kind + ".exclude") || isSetByUser(kind + ".blacklist")) {
            return;
        }
        List<String> named = included.stream()
                .map(String::strip)
                .filter(pattern -> !pattern.equals(".*"))
                .toList();
        put(
                flow + kind + ".exclude",
                named.isEmpty() ? excluded : "(?!(?:" + String.join("|", named) + ")$)(?:" + excluded + ")");
    }

    private boolean isSetByUser(String key) {
        return builder.others.containsKey(key) || builder.others.containsKey(flow + key);
    }

    private void refuseTopicsThatAreNeverCopied() {
        List<String> neverCopied = builder.topics.stream()
                .filter(pattern -> NEVER_COPIED
                        .matcher(pattern.strip().replaceAll("\\\\[QE]?", ""))
                        .matches())
                .toList();
        if (!neverCopied.isEmpty() && !isSetByUser("replication.policy.class")) {
            throw new IllegalArgumentException("Cannot mirror " + neverCopied
                    + ": MirrorMaker takes such names for internal topics, and never copies them. Take them out of"
                    + " topics(...) and copy their records yourself, or set the property " + flow
                    + "replication.policy.class to a policy of your own whose isInternalTopic lets them pass.");
        }
    }

    private void putOffsetTranslation() {
        put("emit.checkpoints.enabled", "true");
        put("emit.checkpoints.interval.seconds", seconds(builder.checkpoints));
        put("sync.group.offsets.enabled", "true");
        put("sync.group.offsets.interval.seconds", seconds(builder.checkpoints));
        put("offset.lag.max", String.valueOf(builder.offsetLagMax));
    }

    private void putInternalTopics() {
        boolean onSource = builder.offsetSyncs == MirrorMakerProperties.OffsetSyncs.ON_SOURCE;
        put("offset-syncs.topic.location", onSource ? "source" : "target");
        put(
                "offset-syncs.topic.replication.factor",
                replicas(onSource ? builder.sourceBrokers : builder.targetBrokers));
        put("checkpoints.topic.replication.factor", replicas(builder.targetBrokers));
        put("heartbeats.topic.replication.factor", replicas(builder.targetBrokers));
        for (String store : new String[] {"config", "offset", "status"}) {
            put(store + ".storage.replication.factor", replicas(builder.targetBrokers));
        }
    }

    private void put(String key, String value) {
        String before = all.putIfAbsent(key, value);
        if (before != null && !before.equals(value)) {
            throw new IllegalArgumentException("Cannot set " + key + "=" + value + ": it is already " + before
                    + ". Use the corresponding builder method.");
        }
    }

    private void refuseUnknownProviders() {
        Set<String> unknown = new TreeSet<>();
        all.values().forEach(value -> {
            Matcher reference = REFERENCE.matcher(value);
            while (reference.find()) {
                if (!builder.providers.containsKey(reference.group(1) + ".class")) {
                    unknown.add(reference.group(1));
                }
            }
        });
        if (!unknown.isEmpty()) {
            throw new IllegalArgumentException("Values refer to unknown config providers: " + unknown
                    + ". Add them with configProvider, or MirrorMaker uses the reference as a literal value.");
        }
    }

    private static String replicas(int brokers) {
        return String.valueOf(Math.min(ENOUGH_REPLICAS, brokers));
    }

    private static String seconds(java.time.Duration interval) {
        return String.valueOf(interval.toSeconds());
    }
}
