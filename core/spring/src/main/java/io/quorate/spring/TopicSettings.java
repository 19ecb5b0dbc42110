// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The properties of one topic under {@code quorate.topics}, with the keys of a policy file. The values stay text, which core parses and
 * validates. It is a bean with setters, because every IDE can complete those in the values of a map.
 */
final class TopicSettings {
    /** The one key that a policy file does not have. */
    static final String KAFKA_ADMIN = "kafkaAdmin";

    /** Name of the topic, if it is not its key under quorate.topics. */
    private @Nullable String name;

    /** Regular expression instead of a name. The settings then apply to every matching topic. */
    private @Nullable String matching;

    /** Number of partitions, or a range such as '12..24' or '12..'. */
    private @Nullable String partitions;

    /** Replication factor. If unset, it is not checked, and is chosen for a new topic; 'default' uses the cluster's default. */
    private @Nullable String replicationFactor;

    /** Minimum number of in-sync replicas for writes with acks=all (min.insync.replicas). */
    private @Nullable String minInSyncReplicas;

    /** How long records are kept, such as '7d' or '7 days', or 'forever'. */
    private @Nullable String retention;

    /** Maximum size of each partition (retention.bytes). */
    private @Nullable String retentionBytes;

    /** 'delete', 'compact' or both. */
    private @Nullable String cleanupPolicy;

    /** Compression on the brokers, such as 'producer' or 'zstd'. */
    private @Nullable String compression;

    /** Whether records must stay ordered by key. If so, adding partitions needs consent. */
    private @Nullable String keyed;

    /** Whether any difference fails the check, including undeclared config overrides. */
    private @Nullable String exact;

    /** Whether declared values must be set on the topic itself, even if the brokers' defaults are the same. */
    private @Nullable String pinDefaults;

    /** Expected topic id, to detect a recreated topic. */
    private @Nullable String id;

    /** Contact for the topic. */
    private @Nullable String owner;

    /** Topics that must have the same partition count as this one. */
    private @Nullable List<String> coPartitionedWith;

    /** Name of the KafkaAdmin bean of the topic's cluster, if that is not the primary one. */
    private @Nullable String kafkaAdmin;

    /** Other topic configs, by their Kafka names. */
    private Map<String, String> configs = new LinkedHashMap<>();

    /**
     * Converts an entry without a value, such as {@code orders:}, which declares a topic by its name alone. Spring finds this method by its
     * name.
     */
    public static TopicSettings valueOf(String text) {
        if (!text.isBlank()) {
            throw new IllegalArgumentException(
                    "a topic must be a mapping of keys to values, such as partitions: 12, not '" + text + "'");
        }
        return new TopicSettings();
    }

    /** Returns the properties that are set, by their keys in a policy file, and {@link #KAFKA_ADMIN}. */
    Map<String, Object> words() {
        Map<String, Object> words = new LinkedHashMap<>();
        put(words, "name", name);
        put(words, "matching", matching);
        put(words, "partitions", partitions);
        put(words, "replicationFactor", replicationFactor);
        put(words, "minInSyncReplicas", minInSyncReplicas);
        put(words, "retention", retention);
        put(words, "retentionBytes", retentionBytes);
        put(words, "cleanupPolicy", cleanupPolicy);
        put(words, "compression", compression);
        put(words, "keyed", keyed);
        put(words, "exact", exact);
        put(words, "pinDefaults", pinDefaults);
        put(words, "id", id);
        put(words, "owner", owner);
        put(words, "coPartitionedWith", coPartitionedWith);
        put(words, KAFKA_ADMIN, kafkaAdmin);
        if (!configs.isEmpty()) {
            words.put("configs", configs);
        }
        return words;
    }

    static void put(Map<String, Object> words, String word, @Nullable Object value) {
        if (value != null) {
            words.put(word, value);
        }
    }

    public @Nullable String getName() {
        return name;
    }

    public void setName(@Nullable String name) {
        this.name = name;
    }

    public @Nullable String getMatching() {
        return matching;
    }

    public void setMatching(@Nullable String matching) {
        this.matching = matching;
    }

    public @Nullable String getPartitions() {
        return partitions;
    }

    public void setPartitions(@Nullable String partitions) {
        this.partitions = partitions;
    }

    public @Nullable String getReplicationFactor() {
        return replicationFactor;
    }

    public void setReplicationFactor(@Nullable String replicationFactor) {
        this.replicationFactor = replicationFactor;
    }

    public @Nullable String getMinInSyncReplicas() {
        return minInSyncReplicas;
    }

    public void setMinInSyncReplicas(@Nullable String minInSyncReplicas) {
        this.minInSyncReplicas = minInSyncReplicas;
    }

    public @Nullable String getRetention() {
        return retention;
    }

    public void setRetention(@Nullable String retention) {
        this.retention = retention;
    }

    public @Nullable String getRetentionBytes() {
        return retentionBytes;
    }

    public void setRetentionBytes(@Nullable String retentionBytes) {
        this.retentionBytes = retentionBytes;
    }

    public @Nullable String getCleanupPolicy() {
        return cleanupPolicy;
    }

    public void setCleanupPolicy(@Nullable String cleanupPolicy) {
        this.cleanupPolicy = cleanupPolicy;
    }

    public @Nullable String getCompression() {
        return compression;
    }

    public void setCompression(@Nullable String compression) {
        this.compression = compression;
    }

    public @Nullable String getKeyed() {
        return keyed;
    }

    public void setKeyed(@Nullable String keyed) {
        this.keyed = keyed;
    }

    public @Nullable String getExact() {
        return exact;
    }

    public void setExact(@Nullable String exact) {
        this.exact = exact;
    }

    public @Nullable String getPinDefaults() {
        return pinDefaults;
    }

    public void setPinDefaults(@Nullable String pinDefaults) {
        this.pinDefaults = pinDefaults;
    }

    public @Nullable String getId() {
        return id;
    }

    public void setId(@Nullable String id) {
        this.id = id;
    }

    public @Nullable String getOwner() {
        return owner;
    }

    public void setOwner(@Nullable String owner) {
        this.owner = owner;
    }

    public @Nullable List<String> getCoPartitionedWith() {
        return coPartitionedWith;
    }

    public void setCoPartitionedWith(@Nullable List<String> coPartitionedWith) {
        this.coPartitionedWith = coPartitionedWith;
    }

    public @Nullable String getKafkaAdmin() {
        return kafkaAdmin;
    }

    public void setKafkaAdmin(@Nullable String kafkaAdmin) {
        this.kafkaAdmin = kafkaAdmin;
    }

    public Map<String, String> getConfigs() {
        return configs;
    }

    public void setConfigs(Map<String, String> configs) {
        this.configs = configs;
    }
}
