// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.version;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * The table of known Kafka releases: metadata versions, feature levels, protocol versions and known issues. The built-in data was extracted
 * from Kafka's release jars and checked against real brokers. Add later releases with {@link #toBuilder()}. Immutable.
 */
public final class ReleaseTable {
    /** The name of the metadata version feature. Every node must support the level that the cluster has finalized. */
    public static final String METADATA_VERSION = "metadata.version";

    /** The feature that makes the quorum dynamic. */
    public static final String KRAFT_VERSION = "kraft.version";

    /** The feature that enables eligible leader replicas. */
    public static final String ELR_VERSION = "eligible.leader.replicas.version";

    private final NavigableMap<ReleaseLine, ReleaseFacts> releases;
    private final NavigableMap<Integer, MetadataVersion> metadataVersions;
    private final List<FeatureLevel> features;
    private final List<KnownIssue> issues;

    private ReleaseTable(Builder builder) {
        this.releases = new TreeMap<>(builder.releases);
        this.metadataVersions = new TreeMap<>(builder.metadataVersions);
        this.features = builder.features.values().stream()
                .sorted(Comparator.comparingInt(FeatureLevel::defaultFrom).thenComparingInt(FeatureLevel::level))
                .toList();
        this.issues = List.copyOf(builder.issues);
    }

    /** {@return the built-in table, with releases 2.1 to 4.4} */
    public static ReleaseTable builtIn() {
        return BuiltIn.TABLE;
    }

    /** Read once, when somebody asks first. */
    private static final class BuiltIn {
        private static final ReleaseTable TABLE = ReleaseData.read();
    }

    /** {@return a builder of a table with nothing in it} */
    static Builder builder() {
        return new Builder();
    }

    /** {@return a builder that is initialized with the entries of this table} */
    public Builder toBuilder() {
        Builder builder = new Builder();
        releases.values().forEach(builder::release);
        metadataVersions.values().forEach(builder::metadataVersion);
        features.forEach(builder::feature);
        issues.forEach(builder::issue);
        return builder;
    }

    /**
     * Returns the protocol, feature and Java versions that a minor release supports.
     *
     * @param line the minor release
     * @return the supported versions, or empty if the release is not in the table
     */
    public Optional<ReleaseFacts> release(ReleaseLine line) {
        return Optional.ofNullable(releases.get(line));
    }

    /** {@return all minor releases, oldest first} */
    public Collection<ReleaseFacts> releases() {
        return List.copyOf(releases.values());
    }

    /**
     * Returns a metadata version.
     *
     * @param level its level
     * @return the metadata version, or empty if it is not in the table
     */
    public Optional<MetadataVersion> metadataVersion(int level) {
        return Optional.ofNullable(metadataVersions.get(level));
    }

    /**
     * Returns the level of a metadata version.
     *
     * @param name the name of the metadata version, for example {@code 3.9-IV0}
     * @return the level, or empty if it is not in the table
     */
    public OptionalInt levelOf(String name) {
        return metadataVersions.values().stream()
                .filter(version -> version.name().equals(name))
                .mapToInt(MetadataVersion::level)
                .findFirst();
    }

    /**
     * Identifies a node's release by the highest metadata version that it supports.
     *
     * @param maxLevel the highest level that the node supports
     * @return the minor release, or empty if none matches
     */
    public Optional<ReleaseLine> lineOfMaxMetadataVersion(int maxLevel) {
        return releases.values().stream()
                .filter(facts -> facts.maxMetadataVersion().orElse(-1) == maxLevel)
                .map(ReleaseFacts::line)
                .findFirst();
    }

    /**
     * Identifies a node's release by the newest inter-broker protocol version that it supports.
     *
     * @param protocol the protocol version, for example {@code 3.5-IV2}
     * @return the minor release, or empty if none matches
     */
    public Optional<ReleaseLine> lineOfNewestProtocol(String protocol) {
        return releases.values().stream()
                .filter(facts -> facts.newestProtocol().orElse("").equals(protocol))
                .map(ReleaseFacts::line)
                .findFirst();
    }

    /**
     * Returns whether {@code metadata.version} can be lowered from one level to another. The downgrade is impossible if any level above
     * {@code to}, up to and including {@code from}, introduced metadata records that older releases cannot read.
     *
     * @param from the finalized level
     * @param to the lower level
     * @return whether the downgrade is possible; {@code false} if any level in that range is not in the table
     */
    public boolean canLowerMetadataVersion(int from, int to) {
        for (int level = from; level > to; level--) {
            MetadataVersion crossed = metadataVersions.get(level);
            if (crossed == null || crossed.changesMetadata()) {
                return false;
            }
        }
        return true;
    }

    /** {@return the levels of features other than {@code metadata.version}, ordered by {@link FeatureLevel#defaultFrom()}} */
    public List<FeatureLevel> features() {
        return features;
    }

    /**
     * Returns the known issues of a release that apply regardless of which release the cluster is upgraded from.
     *
     * @param version the release
     * @param era whether the cluster uses ZooKeeper or KRaft
     * @return the issues
     */
    public List<KnownIssue> issues(KafkaVersion version, Era era) {
        return issues.stream()
                .filter(issue -> issue.upgradeFromBefore().isEmpty() && issue.concerns(Optional.empty(), version, era))
                .toList();
    }

    /**
     * Returns the known issues that affect an upgrade to a release.
     *
     * @param oldest the oldest release that any node runs, if known
     * @param target the release
     * @param era whether the cluster uses ZooKeeper or KRaft
     * @return the issues
     */
    public List<KnownIssue> issues(Optional<ReleaseLine> oldest, KafkaVersion target, Era era) {
        return issues.stream()
                .filter(issue -> issue.concerns(oldest, target, era))
                .toList();
    }

    /** Builds a {@link ReleaseTable}. Not thread-safe. */
    public static final class Builder {
        private final Map<ReleaseLine, ReleaseFacts> releases = new HashMap<>();
        private final Map<Integer, MetadataVersion> metadataVersions = new HashMap<>();
        private final Map<String, FeatureLevel> features = new HashMap<>();
        private final List<KnownIssue> issues = new ArrayList<>();

        private Builder() {}

        /**
         * Adds or replaces a minor release. A release that is not in the table cannot be an upgrade target. There is one exception: a later
         * minor release of the table's newest major version is allowed. The planner assumes that such a release has the same requirements
         * as the newest release in the table.
         *
         * @param facts the release and the versions that it supports
         * @return this builder
         */
        public Builder release(ReleaseFacts facts) {
            releases.put(facts.line(), facts);
            return this;
        }

        /**
         * Adds or replaces a metadata version. A downgrade cannot cross a version that is not in the table.
         *
         * @param version the metadata version
         * @return this builder
         */
        public Builder metadataVersion(MetadataVersion version) {
            metadataVersions.put(version.level(), version);
            return this;
        }

        /**
         * Adds or replaces a feature level. An upgrade finalizes only the feature levels that are in the table.
         *
         * @param level the feature level
         * @return this builder
         */
        public Builder feature(FeatureLevel level) {
            features.put(level.feature() + "=" + level.level(), level);
            return this;
        }

        /**
         * Adds a known issue. Plans warn only of issues that are in the table.
         *
         * @param issue the issue
         * @return this builder
         */
        public Builder issue(KnownIssue issue) {
            issues.add(issue);
            return this;
        }

        /** {@return the table} */
        public ReleaseTable build() {
            return new ReleaseTable(this);
        }
    }
}
