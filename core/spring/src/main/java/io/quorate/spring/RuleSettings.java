// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The properties under {@code quorate.rules}: either the name of a set of rules, or single rules with the keys of a policy file. */
final class RuleSettings {
    /** Minimum replication factor. */
    private @Nullable String minReplicationFactor;

    /** Minimum 'min.insync.replicas'. It must also be below the replication factor. */
    private @Nullable String minInSyncReplicas;

    /** Whether a replica that is not in sync may become the leader. */
    private @Nullable String uncleanLeaderElection;

    /** Whether the replicas of a partition must span as many racks as possible. */
    private @Nullable String racksSpanned;

    /** Regular expression that every topic name must match in full. */
    private @Nullable String namePattern;

    /** Allowed partition count, such as '1..100'. */
    private @Nullable String partitions;

    private @Nullable String all;

    /** Converts the name of a set of rules, such as {@code highly-available}. Spring finds this method by its name. */
    public static RuleSettings valueOf(String name) {
        RuleSettings rules = new RuleSettings();
        rules.all = name;
        return rules;
    }

    /** Returns the value of {@code rules} as a policy file would have it: a name, or a map of the rules that are set. */
    Object words() {
        String name = all;
        if (name != null) {
            return name;
        }
        Map<String, Object> words = new LinkedHashMap<>();
        TopicSettings.put(words, "minReplicationFactor", minReplicationFactor);
        TopicSettings.put(words, "minInSyncReplicas", minInSyncReplicas);
        TopicSettings.put(words, "uncleanLeaderElection", uncleanLeaderElection);
        TopicSettings.put(words, "racksSpanned", racksSpanned);
        TopicSettings.put(words, "namePattern", namePattern);
        TopicSettings.put(words, "partitions", partitions);
        return words;
    }

    public @Nullable String getMinReplicationFactor() {
        return minReplicationFactor;
    }

    public void setMinReplicationFactor(@Nullable String minReplicationFactor) {
        this.minReplicationFactor = minReplicationFactor;
    }

    public @Nullable String getMinInSyncReplicas() {
        return minInSyncReplicas;
    }

    public void setMinInSyncReplicas(@Nullable String minInSyncReplicas) {
        this.minInSyncReplicas = minInSyncReplicas;
    }

    public @Nullable String getUncleanLeaderElection() {
        return uncleanLeaderElection;
    }

    public void setUncleanLeaderElection(@Nullable String uncleanLeaderElection) {
        this.uncleanLeaderElection = uncleanLeaderElection;
    }

    public @Nullable String getRacksSpanned() {
        return racksSpanned;
    }

    public void setRacksSpanned(@Nullable String racksSpanned) {
        this.racksSpanned = racksSpanned;
    }

    public @Nullable String getNamePattern() {
        return namePattern;
    }

    public void setNamePattern(@Nullable String namePattern) {
        this.namePattern = namePattern;
    }

    public @Nullable String getPartitions() {
        return partitions;
    }

    public void setPartitions(@Nullable String partitions) {
        this.partitions = partitions;
    }
}
