// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.problem.Subject;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a cluster: brokers, topics, configs, log dirs and the metadata quorum. Each of these is called a section. A section is an
 * {@link Observed}, which says whether it was read completely, partly or not at all, so an empty list is never ambiguous. A {@link Gap}
 * describes each part that could not be read.
 *
 * <pre>{@code
 * ClusterState now = quorate.observe();
 * System.out.println(now.onlineBrokers());
 * System.out.println(now.topic("orders").orElseThrow().partitionCount());
 * }</pre>
 *
 * <p>Immutable and thread-safe. Tests can build one: {@code ClusterState.builder("id", now).brokers(...).topics(...).build()}.
 */
public final class ClusterState {
    private final String clusterId;
    private final Instant observedAt;
    private final Observed<List<Broker>> brokers;
    private final Observed<MetadataQuorum> quorum;
    private final Observed<ClusterFeatures> features;
    private final Observed<Map<String, Topic>> topics;
    private final Observed<Map<String, ConfigSet>> topicConfigs;
    private final Observed<Map<Integer, ConfigSet>> brokerConfigs;
    private final Map<Integer, ConfigSet> staticLogDefaults;
    private final Map<Integer, List<String>> ignoredBrokerConfigs;
    private final Map<Integer, ConfigSet> describedTopicDefaults;
    private final Map<String, Set<TopicPartition>> partitionsAtRiskByKey;
    private final Observed<ConfigSet> clusterDefaults;
    private final Observed<List<OngoingReassignment>> reassignments;
    private final Observed<Map<Integer, List<LogDir>>> logDirs;
    private final TopicVisibility topicVisibility;
    private final @Nullable Observed<List<Claim>> claims;
    private final PartitionSizes sizes;
    private final MinIsr minIsr;

    private ClusterState(Builder builder) {
        this.clusterId = builder.clusterId;
        this.observedAt = builder.observedAt;
        this.brokers = builder.brokers;
        this.quorum = builder.quorum;
        this.features = builder.features;
        this.topics = ReassignmentTargets.overlay(builder.topics, builder.reassignments.orElse(List.of()));
        this.topicConfigs = builder.topicConfigs;
        this.brokerConfigs = builder.brokerConfigs;
        this.staticLogDefaults = builder.staticLogDefaults;
        this.ignoredBrokerConfigs = builder.ignoredBrokerConfigs;
        this.describedTopicDefaults = builder.describedTopicDefaults;
        this.partitionsAtRiskByKey = builder.partitionsAtRiskByKey;
        this.clusterDefaults = builder.clusterDefaults;
        this.reassignments = builder.reassignments;
        this.logDirs = builder.logDirs;
        this.topicVisibility = builder.topicVisibility;
        this.claims = builder.claims;
        this.sizes = new PartitionSizes(logDirs.orElse(Map.of()));
        this.minIsr = new MinIsr(topicConfigs.orElse(Map.of()), brokerConfigs.orElse(Map.of()), features);
    }

    /**
     * Returns a builder in which all sections are unavailable.
     *
     * @param clusterId the cluster's id
     * @param observedAt when it was read
     * @return the builder
     */
    public static Builder builder(String clusterId, Instant observedAt) {
        return new Builder(clusterId, observedAt);
    }

    /** {@return the id of the cluster} */
    public String clusterId() {
        return clusterId;
    }

    /** {@return the time at which the observation started} */
    public Instant observedAt() {
        return observedAt;
    }

    /**
     * {@return the registered brokers, including fenced ones, sorted by node id} The section is partial if the cluster cannot list fenced
     * brokers, which is the case before Kafka 4.0.
     */
    public Observed<List<Broker>> brokers() {
        return brokers;
    }

    /** {@return the controller quorum, with the replication progress of each member} */
    public Observed<MetadataQuorum> quorum() {
        return quorum;
    }

    /** {@return the finalized features} */
    public Observed<ClusterFeatures> features() {
        return features;
    }

    /**
     * {@return all topics, including internal ones, sorted by name} The target replicas of a partition that is being reassigned are taken
     * from {@link #reassignments()}.
     */
    public Observed<Map<String, Topic>> topics() {
        return topics;
    }

    /**
     * {@return whether the principal can see every topic} If ACLs hide a topic from the principal, {@link #topics()} omits the topic
     * without reporting a {@link Gap}.
     */
    public TopicVisibility topicVisibility() {
        return topicVisibility;
    }

    /** {@return the first {@link Topic#replicaGap()} of any topic, or empty} Azure Event Hubs, for example, reports no replicas. */
    public Optional<Gap> replicaGap() {
        return topics.orElse(Map.of()).values().stream()
                .flatMap(topic -> topic.replicaGap().stream())
                .findFirst();
    }

    /** {@return the effective topic configs that are relevant to safety, by topic name} */
    public Observed<Map<String, ConfigSet>> topicConfigs() {
        return topicConfigs;
    }

    /** {@return the effective values of the safety-related configs of each online broker, by node id} */
    public Observed<Map<Integer, ConfigSet>> brokerConfigs() {
        return brokerConfigs;
    }

    /**
     * {@return the topic defaults that are set in the brokers' properties files, by node id} A default is included even if a dynamic config
     * overrides it. These defaults are not part of {@link #toJson()}. If a broker is missing, the gaps of {@link #brokerConfigs()} give the
     * reason.
     */
    public Map<Integer, ConfigSet> staticLogDefaults() {
        return staticLogDefaults;
    }

    /**
     * {@return the keys of the dynamic configs that are set on a broker but that it does not use, by node id} Only brokers that ignore any are
     * listed, and only those in {@link #brokerConfigs()} are judged. These keys are not part of {@link #toJson()}.
     */
    public Map<Integer, List<String>> ignoredBrokerConfigs() {
        return ignoredBrokerConfigs;
    }

    /**
     * {@return the values that topics inherit, as each broker has described them, by node id} The keys are those of topic configs. Only a
     * plan that could delete records reads them, from the brokers whose {@link #brokerConfigs()} it lacks. A broker that was asked in vain
     * has no values. These defaults are not part of {@link #toJson()}.
     */
    public Map<Integer, ConfigSet> describedTopicDefaults() {
        return describedTopicDefaults;
    }

    /**
     * {@return the partitions whose logs may hold records that the planned value of a topic config would delete, by that config's key} Only
     * a plan that could not read the defaults of a partition's leader looks for such records. They are not part of {@link #toJson()}.
     */
    public Map<String, Set<TopicPartition>> partitionsAtRiskByKey() {
        return partitionsAtRiskByKey;
    }

    /** {@return the dynamic cluster-wide broker defaults} */
    public Observed<ConfigSet> clusterDefaults() {
        return clusterDefaults;
    }

    /** {@return the reassignments in progress} */
    public Observed<List<OngoingReassignment>> reassignments() {
        return reassignments;
    }

    /** {@return the log dirs of online brokers, by node id} */
    public Observed<Map<Integer, List<LogDir>>> logDirs() {
        return logDirs;
    }

    /**
     * Returns the {@linkplain Claim claims} that tools currently hold. A tool uses a claim to announce that it is working on the cluster.
     * There are no claims unless the topic {@link Claim#TOPIC} exists. To keep a claim that you hold out of the list, read the state
     * through {@code Quorate.under(claim)}. The list then also omits that claim's {@linkplain io.quorate.claim.Claims#under parent claims}.
     *
     * @return the claims. They are unavailable if that topic exists but the cluster was observed with only an {@code Admin}, which cannot
     *     read records. They are also unavailable if the topics could not be read, because it is then unknown whether that topic exists
     */
    public Observed<List<Claim>> claims() {
        if (claims != null) {
            return claims;
        }
        if (topicVisibility.hiddenTopics().contains(Claim.TOPIC)) {
            return Observed.unavailable(new Gap("claims", Gap.Category.DENIED, "needs READ on topic " + Claim.TOPIC));
        }
        return usesClaims()
                ? Observed.unavailable(new Gap(
                        "claims",
                        Gap.Category.UNSUPPORTED,
                        "the cluster uses claims, which an Admin cannot read; use Quorate.connect"))
                : gapIfClaimUseUnknown()
                        .<Observed<List<Claim>>>map(Observed::unavailable)
                        .orElse(Observed.present(List.of()));
    }

    private Optional<Gap> gapIfClaimUseUnknown() {
        return topics.gaps().stream()
                .filter(gap -> topics.value().isEmpty())
                .findFirst()
                .map(gap -> new Gap(
                        gap.category(),
                        gap.withMessage("it is not known whether the cluster uses them: " + gap.describe())
                                .about(new Subject.Other("claims"))));
    }

    /** {@return whether the topic {@link Claim#TOPIC} is known to exist, even if that topic is hidden from the principal} */
    public boolean usesClaims() {
        return topic(Claim.TOPIC).isPresent()
                || topicVisibility.hiddenTopics().contains(Claim.TOPIC)
                || topics.gaps().stream().anyMatch(gap -> gap.subject().equals(Gap.topicSubject(Claim.TOPIC)));
    }

    /**
     * Finds a topic.
     *
     * @param name its name
     * @return the topic, or empty if it was not observed
     */
    public Optional<Topic> topic(String name) {
        return topics.value().map(all -> all.get(name));
    }

    /**
     * Finds a broker.
     *
     * @param nodeId its node id
     * @return the broker, fenced or not, or empty if none with that id was observed
     */
    public Optional<Broker> broker(int nodeId) {
        return brokers.orElse(List.of()).stream()
                .filter(broker -> broker.nodeId() == nodeId)
                .findFirst();
    }

    /** {@return the ids of the brokers that the controller considers alive, in ascending order} */
    public Set<Integer> onlineBrokers() {
        return brokers.orElse(List.of()).stream()
                .filter(Broker::isOnline)
                .map(Broker::nodeId)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Returns the effective {@code min.insync.replicas} of a topic. If it differs between brokers, this is the highest value.
     *
     * @param topicName the topic
     * @return the effective value, or empty if it was not read
     */
    public OptionalInt minInSyncReplicas(String topicName) {
        return minIsr.highest(topicName);
    }

    /** {@return the effective {@code min.insync.replicas} for each topic and broker, based on the configs that were read} */
    public MinIsr minIsr() {
        return minIsr;
    }

    /**
     * Returns the size of a partition.
     *
     * @param partition the partition
     * @return the bytes of its largest replica, or empty if none was read
     */
    public OptionalLong sizeOf(TopicPartition partition) {
        return sizes.of(partition);
    }

    /** {@return a builder initialized with this state} */
    public Builder toBuilder() {
        Builder builder = new Builder(clusterId, observedAt);
        builder.brokers = brokers;
        builder.quorum = quorum;
        builder.features = features;
        builder.topics = topics;
        builder.topicConfigs = topicConfigs;
        builder.brokerConfigs = brokerConfigs;
        builder.staticLogDefaults = staticLogDefaults;
        builder.ignoredBrokerConfigs = ignoredBrokerConfigs;
        builder.describedTopicDefaults = describedTopicDefaults;
        builder.partitionsAtRiskByKey = partitionsAtRiskByKey;
        builder.clusterDefaults = clusterDefaults;
        builder.reassignments = reassignments;
        builder.logDirs = logDirs;
        builder.topicVisibility = topicVisibility;
        builder.claims = claims;
        return builder;
    }

    /** {@return human-readable text that has a line for each section and lists the parts that could not be read} */
    public String describe() {
        return ClusterText.of(this);
    }

    /** {@return the state as JSON, in which each section says what could not be read; {@code docs/json.md} lists the keys} */
    public String toJson() {
        return ClusterJson.of(this);
    }

    @Override
    public String toString() {
        return "ClusterState " + clusterId + " at " + observedAt;
    }

    /** Builds a {@link ClusterState}. Not thread-safe. */
    @CanIgnoreReturnValue
    public static final class Builder {
        private final String clusterId;
        private final Instant observedAt;
        private Observed<List<Broker>> brokers = notAsked("brokers");
        private Observed<MetadataQuorum> quorum = notAsked("quorum");
        private Observed<ClusterFeatures> features = notAsked("features");
        private Observed<Map<String, Topic>> topics = notAsked("topics");
        private Observed<Map<String, ConfigSet>> topicConfigs = notAsked("topic configs");
        private Observed<Map<Integer, ConfigSet>> brokerConfigs = notAsked("broker configs");
        private Map<Integer, ConfigSet> staticLogDefaults = Map.of();
        private Map<Integer, List<String>> ignoredBrokerConfigs = Map.of();
        private Map<Integer, ConfigSet> describedTopicDefaults = Map.of();
        private Map<String, Set<TopicPartition>> partitionsAtRiskByKey = Map.of();
        private Observed<ConfigSet> clusterDefaults = notAsked("cluster-wide defaults");
        private Observed<List<OngoingReassignment>> reassignments = notAsked("reassignments");
        private Observed<Map<Integer, List<LogDir>>> logDirs = notAsked("log dirs");
        private TopicVisibility topicVisibility = TopicVisibility.complete();
        private @Nullable Observed<List<Claim>> claims;

        private Builder(String clusterId, Instant observedAt) {
            this.clusterId = Objects.requireNonNull(clusterId, "clusterId");
            this.observedAt = Objects.requireNonNull(observedAt, "observedAt");
        }

        private static <T> Observed<T> notAsked(String section) {
            return Observed.unavailable(new Gap(section, Gap.Category.NOT_ASKED, "it was not requested"));
        }

        /**
         * Sets the brokers. If not set, the section is unavailable.
         *
         * @param section the brokers; the builder sorts them by node id
         * @return this builder
         */
        public Builder brokers(Observed<List<Broker>> section) {
            this.brokers = section.map(all ->
                    all.stream().sorted(Comparator.comparingInt(Broker::nodeId)).toList());
            return this;
        }

        /**
         * Sets the quorum. If not set, the section is unavailable.
         *
         * @param section the quorum
         * @return this builder
         */
        public Builder quorum(Observed<MetadataQuorum> section) {
            this.quorum = section;
            return this;
        }

        /**
         * Sets the features. If not set, the section is unavailable.
         *
         * @param section the features
         * @return this builder
         */
        public Builder features(Observed<ClusterFeatures> section) {
            this.features = section;
            return this;
        }

        /**
         * Sets the topics. If not set, the section is unavailable.
         *
         * @param section the topics by name; the builder sorts them
         * @return this builder
         */
        public Builder topics(Observed<Map<String, Topic>> section) {
            this.topics = section.map(Sorted::copyOf);
            return this;
        }

        /**
         * Sets the configs of topics. If not set, the section is unavailable.
         *
         * @param section the configs by topic name; the builder sorts them
         * @return this builder
         */
        public Builder topicConfigs(Observed<Map<String, ConfigSet>> section) {
            this.topicConfigs = section.map(Sorted::copyOf);
            return this;
        }

        /**
         * Sets the configs of brokers. If not set, the section is unavailable.
         *
         * @param section the configs by node id; the builder sorts them
         * @return this builder
         */
        public Builder brokerConfigs(Observed<Map<Integer, ConfigSet>> section) {
            this.brokerConfigs = section.map(Sorted::copyOf);
            return this;
        }

        /**
         * Sets the topic defaults that are set in the brokers' properties files. If not set, none are known.
         *
         * @param configs the configs by node id; the builder sorts them
         * @return this builder
         */
        public Builder staticLogDefaults(Map<Integer, ConfigSet> configs) {
            this.staticLogDefaults = Sorted.copyOf(configs);
            return this;
        }

        /**
         * Sets the dynamic configs of single brokers that these do not use. If not set, there are none.
         *
         * @param keys the keys by node id; the builder sorts the brokers
         * @return this builder
         */
        public Builder ignoredBrokerConfigs(Map<Integer, List<String>> keys) {
            this.ignoredBrokerConfigs = Sorted.copyOf(keys, List::copyOf);
            return this;
        }

        /**
         * Sets the values that topics inherit, as each broker has described them. If not set, no broker was asked.
         *
         * @param configs the topic configs by node id; the builder sorts them
         * @return this builder
         */
        public Builder describedTopicDefaults(Map<Integer, ConfigSet> configs) {
            this.describedTopicDefaults = Sorted.copyOf(configs);
            return this;
        }

        /**
         * Sets the partitions whose logs may hold records that a planned value would delete. If not set, none was found.
         *
         * @param partitions the partitions by the key of the topic config
         * @return this builder
         */
        public Builder partitionsAtRiskByKey(Map<String, Set<TopicPartition>> partitions) {
            this.partitionsAtRiskByKey = partitions.entrySet().stream()
                    .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, entry -> Set.copyOf(entry.getValue())));
            return this;
        }

        /**
         * Sets the dynamic cluster-wide broker defaults. If not set, the section is unavailable.
         *
         * @param section the configs
         * @return this builder
         */
        public Builder clusterDefaults(Observed<ConfigSet> section) {
            this.clusterDefaults = section;
            return this;
        }

        /**
         * Sets the ongoing reassignments. If not set, the section is unavailable.
         *
         * @param section the reassignments
         * @return this builder
         */
        public Builder reassignments(Observed<List<OngoingReassignment>> section) {
            this.reassignments = section.map(List::copyOf);
            return this;
        }

        /**
         * Sets the log dirs. If not set, the section is unavailable.
         *
         * @param section the log dirs by node id; the builder sorts them
         * @return this builder
         */
        public Builder logDirs(Observed<Map<Integer, List<LogDir>>> section) {
            this.logDirs = section.map(dirs -> Sorted.copyOf(dirs, List::copyOf));
            return this;
        }

        /**
         * Sets whether the principal sees every topic. If not set, every topic is assumed to be visible.
         *
         * @param visibility the visibility
         * @return this builder
         */
        public Builder topicVisibility(TopicVisibility visibility) {
            this.topicVisibility = Objects.requireNonNull(visibility, "visibility");
            return this;
        }

        /**
         * Sets the claims. If not set, the default depends on the topics: an empty list if the topics were read and {@link Claim#TOPIC} is
         * not known to exist; otherwise unavailable.
         *
         * @param section the claims
         * @return this builder
         */
        public Builder claims(Observed<List<Claim>> section) {
            this.claims = section.map(List::copyOf);
            return this;
        }

        /** {@return the state} */
        public ClusterState build() {
            return new ClusterState(this);
        }
    }
}
