// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What {@code quorate.topics} says about one topic: the words of a policy file. All are text, which core reads and judges. A bean with
 * setters, because that is what every IDE completes in the values of a map.
 */
final class TopicSettings {
    /** The one key that a policy file does not have. */
    static final String KAFKA_ADMIN = "kafkaAdmin";

    /** Name of the topic, if it is not its key below quorate.topics. */
    private @Nullable String name;

    /** Regular expression in place of a name: the settings then hold for every topic that it matches. */
    private @Nullable String matching;

    /** Number of partitions, or a range such as '12..24' or '12..'. */
    private @Nullable String partitions;

    /** Number of replicas of each partition. Without it any will do, and one is chosen for a new topic; 'default' leaves it to the cluster. */
    private @Nullable String replicationFactor;

    /** Number of replicas that must have a record before it is acknowledged. */
    private @Nullable String minInSyncReplicas;

    /** How long records are kept, such as '7d', or 'forever'. */
    private @Nullable String retention;

    /** How many bytes of each partition are kept. */
    private @Nullable String retentionBytes;

    /** 'delete', 'compact' or both. */
    private @Nullable String cleanupPolicy;

    /** Compression on the brokers, such as 'producer' or 'zstd'. */
    private @Nullable String compression;

    /** Whether the order of the records of a key matters: partitions are then not added without consent. */
    private @Nullable String keyed;

    /** Whether a config that is set on the topic and not declared here is a drift. */
    private @Nullable String exact;

    /** Whether declared values must be set on the topic itself, also where the brokers' defaults are the same. */
    private @Nullable String pinDefaults;

    /** Id that the topic must have: notices one that was deleted and created again. */
    private @Nullable String id;

    /** Who is to be asked about the topic. */
    private @Nullable String owner;

    /** Topics that must have as many partitions as this one. */
    private @Nullable List<String> coPartitionedWith;

    /** Name of the KafkaAdmin bean of the topic's cluster, if that is not the primary one. */
    private @Nullable String kafkaAdmin;

    /** Other configs of the topic, by Kafka's names. */
    private Map<String, String> configs = new LinkedHashMap<>();

    /** {@code orders:} with nothing behind it declares a topic by its name alone; Spring calls this by its name. */
    public static TopicSettings valueOf(String text) {
        if (!text.isBlank()) {
            throw new IllegalArgumentException(
                    "a topic must be a mapping of keys to values, such as partitions: 12, not '" + text + "'");
        }
        return new TopicSettings();
    }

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
