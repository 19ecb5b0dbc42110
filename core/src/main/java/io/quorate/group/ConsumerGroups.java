// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.group.internal.ReaderSearch;
import io.quorate.group.internal.UncommittedLog;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.context.FeatureContext;
import io.quorate.internal.gap.Observations;
import io.quorate.internal.unit.Durations;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;

/**
 * Reads the consumer groups of a cluster, their committed offsets and their lag. It changes nothing in the cluster; use
 * {@link GroupChanges} to make changes. {@link #list} and {@link #observeMembers} cover groups of every type. {@link #observe} reads
 * offsets and lag. It includes share and Streams groups only if {@link Builder#everyType} is set, and it never includes the groups of
 * Connect workers.
 *
 * <pre>{@code
 * for (ConsumerGroup group : quorate.groups().observe().orElseThrow().values()) {
 *     System.out.println(group.describe()); // state, members, lag
 * }
 * }</pre>
 *
 * <p>Reads follow these rules:
 * <ol>
 *   <li>Committed offsets are read before log end offsets; otherwise a busy group would appear to be ahead of its log.
 *   <li>Each request covers at most 200 groups or 1000 partitions, and has its own timeout.
 *   <li>A failed request is reported as a {@link io.quorate.cluster.Gap} (a description of missing data), never as an empty group or a lag
 *       of 0. If a group reads a topic but has no committed offset for one of its partitions, the lag of that partition is
 *       {@link PartitionLag.NoCommit}, because the group's starting offset is unknown.
 *   <li>A group that is deleted during a read is left out, or reported as it was. It leaves no gap.
 *   <li>Kafka omits the groups that the principal is not authorized to describe. It also omits committed offsets in topics that the
 *       principal is not authorized to describe. If Kafka may have omitted anything, the result has a {@code DENIED} gap. There are two
 *       exceptions, if a DENY ACL overrides an ALLOW ACL on the wildcard resource ({@code *}). Committed offsets in a denied topic are
 *       omitted without a gap. A denied group is omitted without a gap if the principal lacks {@code DESCRIBE} on the cluster, with which
 *       brokers list every group.
 * </ol>
 *
 * <p>This class needs Kafka 2.4 or later. On ZooKeeper-based clusters before Kafka 3.8, and on KRaft clusters before 3.3, offsets are
 * fetched one group at a time, and each group takes two round trips.
 *
 * <p>Thread-safe. The caller owns the {@code Admin} client and closes it.
 *
 * <p>A listing that takes less than a second and coincides with a leader change of {@code __consumer_offsets} can miss groups without a
 * gap, because Kafka reports no error then. A backup therefore always lists twice.
 *
 * <p>Kafka reports no start offset of a share group while a partition has no leader or its share coordinator is unavailable. Lag and
 * backups then have a gap, and an export or a reset of that partition is refused. Detecting an offline share coordinator needs {@code
 * DESCRIBE} on {@code __share_group_state}, and can miss a broker that has only just failed.
 */
public final class ConsumerGroups {
    private final AdminCalls calls;
    private final Predicate<String> groups;
    private final Predicate<String> readCommitted;
    private final @Nullable BiConsumer<String, UncommittedLog> uncommittedLogListener;
    private final boolean everyType;
    private final UnaryOperator<GroupObservation> selection;
    private final TopicScope scope;
    private final @Nullable ReaderSearch readerSearch;
    private final @Nullable Duration observeTimeout;

    private ConsumerGroups(Builder builder) {
        this.calls = new AdminCalls(builder.admin, builder.callTimeout);
        this.groups = builder.groups;
        this.readCommitted = builder.readCommitted;
        this.uncommittedLogListener = builder.uncommittedLogListener;
        this.everyType = builder.everyType;
        this.selection = builder.selection;
        this.scope = builder.scope;
        this.readerSearch = builder.readerSearch;
        this.observeTimeout = builder.observeTimeout;
    }

    private ConsumerGroups(ConsumerGroups other) {
        this.calls = other.calls;
        this.groups = other.groups;
        this.readCommitted = other.readCommitted;
        this.uncommittedLogListener = other.uncommittedLogListener;
        this.selection = other.selection;
        this.scope = other.scope;
        this.readerSearch = other.readerSearch;
        this.observeTimeout = other.observeTimeout;
        this.everyType = true;
    }

    /**
     * {@return a builder}
     *
     * @param admin a client of the cluster; the caller closes it
     */
    public static Builder builder(Admin admin) {
        return new Builder(FeatureContext.withDefaults(admin));
    }

    /** {@return a copy of this reader} In the copy, {@link #observe} includes share and Streams groups; see {@link Builder#everyType}. */
    public ConsumerGroups everyType() {
        return new ConsumerGroups(this);
    }

    /**
     * Reads the groups once. This method blocks for at most a few times the {@linkplain Builder#callTimeout call timeout}.
     *
     * <p>This method does not distinguish a transaction marker from a record. On a quiet topic, a final marker therefore makes the lag in
     * seconds grow, and counts as lost when it expires.
     *
     * <p>If an outage hides a share group's start offset, the group has a gap, and the partition's lag is {@link
     * PartitionLag.EndUnknown}. The check can miss a broker that has only just failed, if that broker is a share coordinator or leads all
     * partitions that the group reads of a topic.
     *
     * @return the groups by id, in alphabetical order. If a coordinator did not respond, the result is partial and groups may be missing
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public Observed<Map<String, ConsumerGroup>> observe() {
        return observe(List.of());
    }

    /**
     * Like {@link #observe()}, but takes partitions and their leaders from the given cluster state. The topics in that state are not
     * described again.
     *
     * @param cluster a state that was observed just now
     * @return the groups by id
     */
    public Observed<Map<String, ConsumerGroup>> observe(ClusterState cluster) {
        return observe(cluster.topics().orElse(Map.of()).values());
    }

    /**
     * Reads one group of any type, regardless of {@link Builder#groups}. This method looks up the group by its id. It requests the list of
     * all groups only if that lookup finds nothing.
     *
     * <p>For a share group, this method describes all topics only if a broker is fenced, or a replica of the group's topics or of the
     * coordinators' topics is out of sync. Otherwise it can miss an unassigned topic in which all of the group's partitions are offline,
     * for example on a failed log dir that holds none of those replicas. {@link #observe()} searches all topics, unless the reader
     * is limited to the readers of some topics.
     *
     * @param groupId the group id
     * @return the group. If the group does not exist, the result has no value, and its gap is of kind {@code VANISHED} (not found)
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public Observed<ConsumerGroup> observe(String groupId) {
        return singleGroupReader().read(groupId);
    }

    /**
     * Reads one group of any type, and returns it as a human-readable table. The log end offset is read just after the lag, so on a busy
     * topic the log end offset can exceed the committed offset plus the lag.
     *
     * @param groupId the group id
     * @return text with the group's state, a row for each partition, and any failed reads. A row shows the committed offset, the log end
     *     offset, the lag and the assigned member. If the group does not exist, the text says so. Use {@link #describeTableOrThrow} to get
     *     an exception instead
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public String describeTable(String groupId) {
        return singleGroupReader().table(groupId);
    }

    /**
     * Like {@link #describeTable}, but throws an exception if the group does not exist or cannot be read.
     *
     * @param groupId the group id
     * @return the table, followed by a line for each failed read, such as the lookup of the log end offset of an offline partition
     * @throws io.quorate.cluster.ClusterReadException if the group does not exist, or if the group or its committed offsets could not be read
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public String describeTableOrThrow(String groupId) {
        return singleGroupReader().tableOrThrow(groupId);
    }

    private SingleGroupReader singleGroupReader() {
        return new SingleGroupReader(
                calls, ofGroup -> new GroupReader(calls, readCommitted, selection, ofGroup, uncommittedLogListener));
    }

    private Observed<Map<String, ConsumerGroup>> observe(Collection<Topic> topics) {
        AdminCalls limited = observeTimeout == null ? calls : calls.within(observeTimeout);
        LeaderCalls leaders = readerSearch == null ? limited.leaders(topics) : readerSearch.leaders();
        var descriptions =
                new DescribedGroups(limited, Map.of(), readerSearch == null ? null : readerSearch.traitsListener());
        GroupReader groupReader = new GroupReader(limited, readCommitted, selection, scope, uncommittedLogListener);
        Observed<Map<String, ListedGroup>> listed =
                GroupReader.listConsumingGroups(limited, groups, everyType, leaders);
        return Observations.flatMap(listed, found -> groupReader.read(found, listed.gaps(), descriptions, leaders));
    }

    /**
     * Lists the groups of every type: classic groups with any protocol, consumer groups, share groups and Streams groups.
     *
     * <p>Kafka reports no error for a group whose coordinator moves between the answers of two brokers. A listing that takes over a
     * second is therefore repeated. A quicker one that coincides with a leader change of {@code __consumer_offsets} can still miss
     * groups.
     *
     * @return the groups by id, in alphabetical order; partial if a coordinator did not respond
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public Observed<Map<String, ListedGroup>> list() {
        return new GroupListings(calls)
                .readAll(groups, calls.leaders(List.of()))
                .map(Collections::unmodifiableMap);
    }

    /**
     * Reads the groups of every type with their members. The members of a Connect worker group have no assigned partitions.
     *
     * @return the groups by id, in alphabetical order; a group that could not be described maps to a gap
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public Observed<Map<String, Observed<GroupDescription>>> observeMembers() {
        return Observations.map(
                list(),
                found -> Collections.unmodifiableMap(
                        new GroupListings(calls).describeExisting(found.values(), new DescribedGroups(calls))));
    }

    /** Builds a {@link ConsumerGroups}. Not thread-safe. */
    @CanIgnoreReturnValue
    public static final class Builder {
        private final Admin admin;
        private Duration callTimeout;
        private @Nullable Duration observeTimeout;
        private Predicate<String> groups = groupId -> true;
        private Predicate<String> readCommitted = groupId -> false;
        private final @Nullable BiConsumer<String, UncommittedLog> uncommittedLogListener;
        private boolean everyType;
        private UnaryOperator<GroupObservation> selection = group -> group;
        private TopicScope scope = TopicScope.CLUSTER;
        private @Nullable ReaderSearch readerSearch;

        /**
         * For Quorate's own use. Call {@code ConsumerGroups.builder(admin)} instead.
         *
         * @param context the settings of the {@code Quorate}
         */
        public Builder(FeatureContext context) {
            this(context, null);
        }

        /**
         * For Quorate's own use. Call {@code ConsumerGroups.builder(admin)} instead.
         *
         * @param search the topics whose readers a plan needs, and the reads that it shares
         * @param context the settings of the {@code Quorate}
         */
        public Builder(ReaderSearch search, FeatureContext context) {
            this(context);
            this.readerSearch = search;
            this.scope = new TopicScope(TopicScope.Extent.NAMED, search.topics());
            this.selection = group -> group.withoutLagUnlessReaderOf(search.topics());
        }

        /**
         * For Quorate's own use. Call {@code ConsumerGroups.builder(admin)} instead.
         *
         * @param context the settings of the {@code Quorate}
         * @param uncommittedLogListener gets the group id and the log of each partition in which that group has no committed offset, on the
         *     thread that reads the groups. A log that cannot be read is left out
         */
        public Builder(FeatureContext context, @Nullable BiConsumer<String, UncommittedLog> uncommittedLogListener) {
            this.uncommittedLogListener = uncommittedLogListener;
            this.admin = context.admin();
            this.callTimeout = context.callTimeout();
        }

        /**
         * Sets the timeout of each call. The default is 10 s, as for {@link io.quorate.observe.ClusterObserver.Builder#callTimeout}.
         *
         * @param timeout the timeout; must be positive
         * @return this builder
         * @throws IllegalArgumentException if the timeout is not positive
         */
        public Builder callTimeout(Duration timeout) {
            this.callTimeout = Durations.requirePositive("callTimeout", timeout);
            return this;
        }

        /**
         * Limits all calls of one {@link ConsumerGroups#observe()} together. What was not read by then is a gap. By default, only each call has a limit.
         *
         * @param timeout the limit
         * @return this builder
         */
        public Builder observeTimeout(Duration timeout) {
            this.observeTimeout = Durations.requirePositive("observeTimeout", timeout);
            return this;
        }

        /**
         * Sets which groups are read. The default is all groups.
         *
         * @param wanted tests a group id
         * @return this builder
         */
        public Builder groups(Predicate<String> wanted) {
            this.groups = Objects.requireNonNull(wanted, "wanted");
            return this;
        }

        /**
         * Specifies the groups whose consumers use {@code isolation.level=read_committed}. Brokers do not know a group's isolation level.
         * The lag of these groups is measured to the last stable offset, where the oldest open transaction begins. By default, no group is
         * assumed to use this isolation level.
         *
         * @param which tests a group id
         * @return this builder
         */
        public Builder readCommitted(Predicate<String> which) {
            this.readCommitted = Objects.requireNonNull(which, "which");
            return this;
        }

        /**
         * Makes {@link ConsumerGroups#observe} include share and Streams groups. For a share group, the committed offset is its start
         * offset, and the lag is the lag that the brokers report from that offset. Both group types need kafka-clients 4.2 or later. With
         * an older client, each such group is reported as a failed read, that is, as a {@link io.quorate.cluster.Gap}. A group of a type
         * that Quorate does not know yet is also reported as a gap. By default, only classic and consumer groups are read.
         *
         * @return this builder
         */
        public Builder everyType() {
            this.everyType = true;
            return this;
        }

        /**
         * Reads lag only for the groups that have, or may have, a committed offset or an assignment in one of these topics. For every other
         * group, {@link ConsumerGroup#partitions()} is unavailable with the reason {@link io.quorate.cluster.Gap.Category#NOT_ASKED}. Skipping
         * these groups does not make the overall result partial. By default, lag is read for all groups.
         *
         * @param topics the topic names
         * @return this builder
         */
        public Builder lagOfReaders(Set<String> topics) {
            Set<String> names = Set.copyOf(topics);
            this.selection = group -> group.withoutLagUnlessReaderOf(names);
            this.scope = new TopicScope(TopicScope.Extent.READ_BY_GROUPS, names);
            return this;
        }

        /** {@return the reader} */
        public ConsumerGroups build() {
            return new ConsumerGroups(this);
        }
    }
}
