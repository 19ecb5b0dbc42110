// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.TieredPartition;
import io.quorate.group.transaction.OpenTransaction;
import io.quorate.health.ClusterHealth;
import io.quorate.health.HealthSection;
import io.quorate.health.group.GroupHealth;
import io.quorate.health.probe.ProbeReport;
import io.quorate.observe.Section;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The result of one poll by a {@link HealthMonitor}. A section is one part of the polled data, such as the topics or the log dirs.
 *
 * <p>Immutable.
 */
public final class HealthSnapshot {
    private final long number;
    private final Instant takenAt;
    private final Duration collectedIn;
    private final ClusterHealth health;
    private final Optional<ClusterState> state;
    private final Map<Section, Instant> readAt;
    private final Observed<Map<String, GroupHealth>> groups;
    private final Instant groupsAt;
    private final Observed<List<OpenTransaction>> transactions;
    private final Instant transactionsAt;
    private final Observed<List<TieredPartition>> tiered;
    private final Instant tieredAt;
    private final Optional<ProbeReport> probe;

    private HealthSnapshot(Builder builder) {
        this.number = builder.number;
        this.takenAt = builder.takenAt;
        this.collectedIn = builder.collectedIn;
        this.health = builder.health;
        this.state = Optional.ofNullable(builder.state);
        this.readAt = builder.readAt;
        this.groups = builder.groups.map(byId -> Collections.unmodifiableMap(new LinkedHashMap<>(byId)));
        this.groupsAt = builder.groupsAt;
        this.transactions = builder.transactions.map(List::copyOf);
        this.transactionsAt = builder.transactionsAt;
        this.tiered = builder.tiered.map(List::copyOf);
        this.tieredAt = builder.tieredAt;
        this.probe = Optional.ofNullable(builder.probe);
    }

    /**
     * Returns a builder, which is also useful for testing listeners.
     *
     * @param health the cluster health
     * @param takenAt the start time of the poll
     * @return the builder
     */
    public static Builder builder(ClusterHealth health, Instant takenAt) {
        return new Builder(health, takenAt);
    }

    /** {@return the sequence number of the poll, starting at 1} */
    public long number() {
        return number;
    }

    /** {@return the start time of the poll} Some sections may come from an earlier poll; {@link #age} tells how old they are. */
    public Instant takenAt() {
        return takenAt;
    }

    /** {@return the duration of the poll; zero if the cluster was not queried} */
    public Duration collectedIn() {
        return collectedIn;
    }

    /** {@return the cluster health, which is available even if no broker responded} */
    public ClusterHealth health() {
        return health;
    }

    /** {@return the observed cluster state; empty if no broker responded} */
    public Optional<ClusterState> state() {
        return state;
    }

    /**
     * Returns when configs, features and log dirs were last read. These sections are not refreshed on every poll.
     *
     * @return the times by section. A section that is not in the map either was read in this poll or could not be read
     */
    public Map<Section, Instant> readAt() {
        return readAt;
    }

    /**
     * {@return the health of each consumer group, sorted by group id} It is unavailable if groups are not monitored, no broker responded,
     * or a slow read has no recent predecessor.
     */
    public Observed<Map<String, GroupHealth>> groups() {
        return groups;
    }

    /**
     * {@return when the read of {@link #groups()} started; empty if they are unavailable} A poll waits for groups for up to half of the
     * poll interval, and a slower read continues in the background. Snapshots then have the previous result, until that read has run for
     * three poll intervals plus twelve call timeouts. The first poll waits that long, or one call timeout if the monitor has
     * {@linkplain HealthMonitorBuilder#topics topics}.
     */
    public Optional<Instant> groupsReadAt() {
        return groups.value().map(_ -> groupsAt);
    }

    /**
     * Returns the transactions that have been open for too long, according to the defaults of
     * {@link io.quorate.group.transaction.OpenTransactions}. They are refreshed at the same interval as configs.
     *
     * @return the transactions; unavailable if they were not requested, or the principal may not read them
     */
    public Observed<List<OpenTransaction>> transactions() {
        return transactions;
    }

    /** {@return the upload progress of tiered partitions, refreshed at the same interval as configs} */
    public Observed<List<TieredPartition>> tieredStorage() {
        return tiered;
    }

    /**
     * Returns the age of a section when this snapshot was taken. For groups, see {@link #groupsReadAt()}.
     *
     * @param section the section
     * @return the age, which is zero if the section was read for this snapshot; empty if the snapshot does not contain the section
     */
    public Optional<Duration> age(HealthSection section) {
        Optional<?> value = state.flatMap(section::in).flatMap(Observed::value);
        Optional<Instant> read = switch (section) {
            case BROKERS, QUORUM, TOPICS, REASSIGNMENTS -> value.map(_ -> takenAt);
            case FEATURES -> value.map(_ -> readAt.getOrDefault(Section.FEATURES, takenAt));
            case TOPIC_CONFIGS -> value.map(_ -> readAt.getOrDefault(Section.TOPIC_CONFIGS, takenAt));
            case BROKER_CONFIGS, CLUSTER_DEFAULTS ->
                value.map(_ -> readAt.getOrDefault(Section.BROKER_CONFIGS, takenAt));
            case LOG_DIRS -> value.map(_ -> readAt.getOrDefault(Section.LOG_DIRS, takenAt));
            case TRANSACTIONS -> transactions.value().map(_ -> transactionsAt);
            case TIERED_STORAGE -> tiered.value().map(_ -> tieredAt);
        };
        return read.map(at -> at.isAfter(takenAt) ? Duration.ZERO : Duration.between(at, takenAt));
    }

    /**
     * {@return the latest broker probe report, which may be several polls old; empty if the probe has not run} The probe writes a record to
     * each broker and reads the record back.
     */
    public Optional<ProbeReport> probe() {
        return probe;
    }

    @Override
    public String toString() {
        return "HealthSnapshot " + number + " at " + takenAt + ": " + health;
    }

    /** Builds a {@link HealthSnapshot}. Not thread-safe. */
    public static final class Builder {
        private final ClusterHealth health;
        private final Instant takenAt;
        private long number = 1;
        private Duration collectedIn = Duration.ZERO;
        private @Nullable ClusterState state;
        private Map<Section, Instant> readAt = Map.of();
        private Observed<Map<String, GroupHealth>> groups =
                Observed.unavailable(new Gap("groups", Gap.Category.NOT_ASKED, "they were not requested"));
        private Observed<List<OpenTransaction>> transactions =
                Observed.unavailable(new Gap("transactions", Gap.Category.NOT_ASKED, "they were not requested"));
        private Observed<List<TieredPartition>> tiered =
                Observed.unavailable(new Gap("uploads", Gap.Category.NOT_ASKED, "they were not requested"));
        private Instant groupsAt;
        private Instant transactionsAt;
        private Instant tieredAt;
        private @Nullable ProbeReport probe;

        private Builder(ClusterHealth health, Instant takenAt) {
            this.health = Objects.requireNonNull(health, "health");
            this.takenAt = Objects.requireNonNull(takenAt, "takenAt");
            this.groupsAt = takenAt;
            this.transactionsAt = takenAt;
            this.tieredAt = takenAt;
        }

        /**
         * Sets the sequence number of the poll. The default is 1.
         *
         * @param look the sequence number, starting at 1
         * @return this builder
         */
        public Builder number(long look) {
            this.number = look;
            return this;
        }

        /**
         * Sets the duration of the poll. The default is zero.
         *
         * @param duration the duration; must not be negative
         * @return this builder
         */
        public Builder collectedIn(Duration duration) {
            this.collectedIn = Objects.requireNonNull(duration, "duration");
            return this;
        }

        /**
         * Sets the observed cluster state. If not set, the snapshot represents a poll to which no broker responded.
         *
         * @param seen the state
         * @return this builder
         */
        public Builder state(ClusterState seen) {
            this.state = Objects.requireNonNull(seen, "seen");
            return this;
        }

        /**
         * For sections that are reused from an earlier poll, sets the times at which they were read. By default, no section is reused.
         *
         * @param times the read times by section
         * @return this builder
         */
        public Builder readAt(Map<Section, Instant> times) {
            this.readAt = Map.copyOf(times);
            return this;
        }

        /**
         * Sets the health of the consumer groups. If not set, it is unavailable.
         *
         * @param byId the health by group id
         * @return this builder
         */
        public Builder groups(Observed<Map<String, GroupHealth>> byId) {
            this.groups = Objects.requireNonNull(byId, "byId");
            return this;
        }

        Builder groups(Observed<Map<String, GroupHealth>> byId, Instant at) {
            this.groupsAt = at;
            return groups(byId);
        }

        /**
         * Sets the long-running transactions. If not set, they are unavailable.
         *
         * @param open the transactions
         * @return this builder
         */
        public Builder transactions(Observed<List<OpenTransaction>> open) {
            this.transactions = Objects.requireNonNull(open, "open");
            return this;
        }

        Builder transactions(Observed<List<OpenTransaction>> open, Instant at) {
            this.transactionsAt = at;
            return transactions(open);
        }

        /**
         * Sets the upload progress of tiered partitions. If not set, it is unavailable.
         *
         * @param partitions the partitions
         * @param at when they were read
         * @return this builder
         */
        public Builder tieredStorage(Observed<List<TieredPartition>> partitions, Instant at) {
            this.tiered = Objects.requireNonNull(partitions, "partitions");
            this.tieredAt = Objects.requireNonNull(at, "at");
            return this;
        }

        /**
         * Sets the result of the latest broker probe. By default, the snapshot has no probe report.
         *
         * @param report the probe's report
         * @return this builder
         */
        public Builder probe(ProbeReport report) {
            this.probe = Objects.requireNonNull(report, "report");
            return this;
        }

        /** {@return the snapshot} */
        public HealthSnapshot build() {
            return new HealthSnapshot(this);
        }
    }
}
