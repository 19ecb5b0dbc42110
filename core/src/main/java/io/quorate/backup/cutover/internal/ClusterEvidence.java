// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover.internal;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.group.ConsumerGroup;
import io.quorate.group.GroupDescription;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/**
 * What was read from the source or target cluster of a cutover. A {@code SeenCluster} carries it to the check. If data was not read, a
 * {@link Gap} records the reason. Such data is never treated as matching the other cluster.
 *
 * <p>Immutable. Created by {@code CutoverObserver}, or with the builder in tests.
 */
public final class ClusterEvidence {
    private final ClusterState state;
    private final SeenLogs logs;
    private final Map<TopicPartition, Gap> unconfirmedEnds;
    private final Observed<Map<String, ConsumerGroup>> groups;
    private final Observed<Map<String, Observed<GroupDescription>>> members;
    private final Observed<Map<RecordPosition, Optional<RecordStamp>>> records;
    private final Observed<Map<RecordPosition, List<RecordStamp>>> samples;
    private final Observed<Set<AclBinding>> acls;
    private final Observed<Map<ClientQuotaEntity, Map<String, Double>>> quotas;

    private ClusterEvidence(Builder builder) {
        this.state = builder.state;
        this.logs = builder.logs;
        this.unconfirmedEnds = Map.copyOf(builder.unconfirmedEnds);
        this.groups = builder.groups.map(Map::copyOf);
        this.members = builder.members.map(Map::copyOf);
        this.records = builder.records.map(Map::copyOf);
        this.samples = builder.samples.map(all -> all.entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, run -> List.copyOf(run.getValue()))));
        this.acls = builder.acls.map(Set::copyOf);
        this.quotas = builder.quotas.map(all -> all.entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, quota -> Map.copyOf(quota.getValue()))));
    }

    /**
     * {@return a builder with the given cluster state} The builder initially marks all other data as unavailable.
     *
     * @param state the brokers, topics and topic configs
     */
    public static Builder builder(ClusterState state) {
        return new Builder(state);
    }

    /** {@return brokers, topics and their configs} */
    public ClusterState state() {
        return state;
    }

    /** {@return the partition logs, whose end offsets were sampled twice to detect whether the logs are still growing} */
    public SeenLogs logs() {
        return logs;
    }

    /**
     * {@return the partitions whose leaders may hold records beyond the sampled end offsets, each with the reason} Records that were written
     * with {@code acks=1} or {@code acks=0} wait above the high watermark until the followers have them.
     */
    public Map<TopicPartition, Gap> unconfirmedEnds() {
        return unconfirmedEnds;
    }

    /** {@return the consumer groups with their committed offsets, by group id} */
    public Observed<Map<String, ConsumerGroup>> groups() {
        return groups;
    }

    /** {@return the groups of every type with their members, by group id} */
    public Observed<Map<String, Observed<GroupDescription>>> members() {
        return members;
    }

    /**
     * {@return a map from each committed position to the record that a group reads next} This is the first record at or after the position.
     * The value for a position is empty if there is no such record.
     */
    public Observed<Map<RecordPosition, Optional<RecordStamp>>> records() {
        return records;
    }

    /** {@return runs of consecutive records, by the position from which each was read} */
    public Observed<Map<RecordPosition, List<RecordStamp>>> samples() {
        return samples;
    }

    /** {@return the ACLs} */
    public Observed<Set<AclBinding>> acls() {
        return acls;
    }

    /** {@return the client quotas} */
    public Observed<Map<ClientQuotaEntity, Map<String, Double>>> quotas() {
        return quotas;
    }

    /** {@return a builder initialized from this snapshot} */
    public Builder toBuilder() {
        return new Builder(state)
                .logs(logs)
                .unconfirmedEnds(unconfirmedEnds)
                .groups(groups)
                .members(members)
                .records(records)
                .samples(samples)
                .acls(acls)
                .quotas(quotas);
    }

    /** Builds a {@link ClusterEvidence}. Not thread-safe. */
    public static final class Builder {
        private final ClusterState state;
        private SeenLogs logs = new SeenLogs(Duration.ZERO, notAsked("logs"));
        private Map<TopicPartition, Gap> unconfirmedEnds = Map.of();
        private Observed<Map<String, ConsumerGroup>> groups = notAsked("consumer groups");
        private Observed<Map<String, Observed<GroupDescription>>> members = notAsked("members of groups");
        private Observed<Map<RecordPosition, Optional<RecordStamp>>> records = notAsked("records at commits");
        private Observed<Map<RecordPosition, List<RecordStamp>>> samples = notAsked("samples of records");
        private Observed<Set<AclBinding>> acls = notAsked("ACLs");
        private Observed<Map<ClientQuotaEntity, Map<String, Double>>> quotas = notAsked("quotas");

        private Builder(ClusterState state) {
            this.state = Objects.requireNonNull(state, "state");
        }

        private static <T> Observed<T> notAsked(String section) {
            return Observed.unavailable(new Gap(section, Gap.Category.NOT_ASKED, "it was not requested"));
        }

        /**
         * Sets the logs. If not set, they are marked as unavailable.
         *
         * @param seen the logs
         * @return this builder
         */
        public Builder logs(SeenLogs seen) {
            this.logs = seen;
            return this;
        }

        /**
         * Sets the partitions whose leaders may hold records beyond the end offsets of the {@linkplain #logs logs}. Default: none.
         *
         * @param reasons the reason by partition
         * @return this builder
         */
        public Builder unconfirmedEnds(Map<TopicPartition, Gap> reasons) {
            this.unconfirmedEnds = Map.copyOf(reasons);
            return this;
        }

        /**
         * Sets the consumer groups. If not set, they are marked as unavailable.
         *
         * @param section the groups by id
         * @return this builder
         */
        public Builder groups(Observed<Map<String, ConsumerGroup>> section) {
            this.groups = section;
            return this;
        }

        /**
         * Sets the groups with their members. If not set, they are marked as unavailable.
         *
         * @param section the groups by id
         * @return this builder
         */
        public Builder members(Observed<Map<String, Observed<GroupDescription>>> section) {
            this.members = section;
            return this;
        }

        /**
         * Sets the records that groups read next. If not set, they are marked as unavailable.
         *
         * @param section the records by committed position
         * @return this builder
         */
        public Builder records(Observed<Map<RecordPosition, Optional<RecordStamp>>> section) {
            this.records = section;
            return this;
        }

        /**
         * Sets the sampled records. If not set, they are marked as unavailable.
         *
         * @param section runs of consecutive records, by the position from which each was read
         * @return this builder
         */
        public Builder samples(Observed<Map<RecordPosition, List<RecordStamp>>> section) {
            this.samples = section;
            return this;
        }

        /**
         * Sets the ACLs. If not set, they are marked as unavailable.
         *
         * @param section the ACLs
         * @return this builder
         */
        public Builder acls(Observed<Set<AclBinding>> section) {
            this.acls = section;
            return this;
        }

        /**
         * Sets the quotas. If not set, they are marked as unavailable.
         *
         * @param section the quotas
         * @return this builder
         */
        public Builder quotas(Observed<Map<ClientQuotaEntity, Map<String, Double>>> section) {
            this.quotas = section;
            return this;
        }

        /** {@return the snapshot} */
        public ClusterEvidence build() {
            return new ClusterEvidence(this);
        }
    }
}
