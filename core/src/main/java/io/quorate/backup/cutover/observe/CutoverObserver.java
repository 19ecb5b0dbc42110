// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover.observe;

import io.quorate.backup.cutover.CutoverCheck;
import io.quorate.backup.cutover.SeenCluster;
import io.quorate.backup.cutover.internal.ClusterEvidence;
import io.quorate.backup.cutover.internal.RecordPosition;
import io.quorate.backup.cutover.internal.SeenLog;
import io.quorate.backup.cutover.internal.SeenLogs;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.error.OperationInterruptedException;
import io.quorate.group.ConsumerGroup;
import io.quorate.group.ConsumerGroups;
import io.quorate.group.GroupDescription;
import io.quorate.group.ListedGroup;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.poll.Poller;
import io.quorate.internal.text.Text;
import io.quorate.internal.unit.Durations;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.Section;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.InvalidGroupIdException;
import org.jspecify.annotations.Nullable;

/**
 * Reads one cluster for a {@link CutoverCheck}, which decides whether clients can switch from a source cluster to its mirror. The observer
 * reads topics and configs, two samples of all log end offsets, groups (including their committed offsets and members), ACLs, quotas, and
 * samples of the records. It changes nothing in the cluster, and refuses {@linkplain Builder#consumer a consumer} that could commit offsets.
 *
 * <p>Reading records requires a consumer; {@link Builder#sampleSize} sets how many it fetches. Only the timestamp and a
 * checksum of each record are kept, not its contents. Reading quotas needs Kafka 2.6 or later.
 *
 * <p>This class is not thread-safe, because the consumer is not. The caller owns the {@code Admin} and the consumer and closes them.
 */
public final class CutoverObserver {
    /** The protocols of classic consumer groups. The protocol is empty for a group that only commits offsets and has no members. */
    private static final Set<String> CONSUMER_PROTOCOLS = Set.of("consumer", "");

    private final AdminCalls calls;
    private final @Nullable Consumer<byte[], byte[]> consumer;
    private final Predicate<String> topics;
    private final Predicate<String> groups;
    private final Duration settle;
    private final Duration callTimeout;
    private final int sampleSize;
    private final Time time;
    private final boolean assumeVisible;
    private final boolean consumerDoesNotCommit;

    private CutoverObserver(Builder builder) {
        this.calls = new AdminCalls(builder.admin, builder.callTimeout);
        this.consumer = builder.consumer;
        this.topics = builder.topics;
        this.groups = builder.groups;
        this.settle = builder.settle;
        this.callTimeout = builder.callTimeout;
        this.sampleSize = builder.sampleSize;
        this.time = builder.time;
        this.assumeVisible = builder.assumeVisible;
        this.consumerDoesNotCommit = builder.consumerDoesNotCommit;
    }

    /**
     * {@return a builder}
     *
     * @param admin a client of the cluster; the caller closes it
     */
    public static Builder builder(Admin admin) {
        return new Builder(admin);
    }

    /**
     * Reads the cluster once. Blocks for at least the interval between the two end offset samples.
     *
     * <p>There is no limit on the total time, because the {@linkplain Builder#callTimeout call timeout} applies to each call and to each
     * read of records. Up to 100 partitions share a read. A partition takes part in up to eight reads, and in up to two more for each
     * distinct offset that groups have committed in it. Many partitions or groups can therefore take many timeouts if brokers are slow.
     *
     * @return the snapshot
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     * @throws IllegalArgumentException if {@linkplain Builder#consumer the consumer} could commit offsets; nothing has then been read
     * @throws OperationInterruptedException if the thread is interrupted
     */
    public SeenCluster observe() {
        if (consumer != null && !consumerDoesNotCommit) {
            refuseIfInGroup(consumer);
        }
        ClusterObserver.Builder observer = ClusterObserver.builder(calls.admin())
                .callTimeout(callTimeout)
                .time(time)
                .sections(Set.of(Section.TOPICS, Section.TOPIC_CONFIGS))
                .topicConfigKeys(CutoverCheck.COMPARED_CONFIGS);
        ClusterState state = (assumeVisible ? observer.assumeAllTopicsVisible() : observer)
                .build()
                .observe();
        Set<TopicPartition> partitions = partitions(state);
        LogReader logs = new LogReader(calls, partitions);
        Observed<Map<TopicPartition, Long>> before = logs.ends();
        long firstSampleNanos = time.nanos();

        var acls = calls.access()
                .describeAcls(AclBindingFilter.ANY)
                .map(Set::copyOf)
                .observedLater("ACLs");
        var quotas = calls.access().describeQuotas().map(Map::copyOf).observedLater("quotas");
        ConsumerGroups consumerGroups = ConsumerGroups.builder(calls.admin())
                .callTimeout(callTimeout)
                .groups(groups)
                .build();
        pause(settle.minusNanos(time.nanos() - firstSampleNanos));
        // Commits are read after the starts and before the ends, or a busy group seems to be outside its log.
        Observed<Map<TopicPartition, Long>> starts = logs.starts();
        Observed<Map<String, ConsumerGroup>> seenGroups = consumerGroups.observe();
        ClusterEvidence.Builder seen = ClusterEvidence.builder(state)
                .groups(seenGroups)
                .members(observeMembers(consumerGroups.list()))
                .acls(acls.get())
                .quotas(quotas.get());

        Duration between = Duration.ofNanos(time.nanos() - firstSampleNanos);
        RecordReader records = new RecordReader(consumer, time, callTimeout);
        SeenLogs seenLogs = new SeenLogs(between, logs.readLogsWithSecondEnds(before, starts, records));
        List<RecordPosition> commits = commits(seenGroups);
        var read = seenLogs.partitions().orElse(Map.of());
        return new SeenCluster(seen.logs(seenLogs)
                .unconfirmedEnds(records.findUnconfirmedEnds(endsToConfirm(state, read)))
                .records(records.readNextRecords(commits, read))
                .samples(records.readSamples(commits, read, sampleSize))
                .build());
    }

    /** A consumer does not reveal whether it commits automatically, but one without a group cannot commit at all. */
    private static void refuseIfInGroup(Consumer<byte[], byte[]> consumer) {
        String seen;
        try {
            seen = "has group.id=" + Text.printable(consumer.groupMetadata().groupId());
        } catch (InvalidGroupIdException _) {
            return;
        } catch (UnsupportedOperationException _) {
            seen = "does not tell whether it has a group.id";
        }
        throw new IllegalArgumentException("The cutover observer read nothing, because its consumer " + seen
                + ". Auto-commit would store the observer's positions, so that the group skips or repeats records."
                + " Create the consumer without group.id and enable.auto.commit. If it has enable.auto.commit=false,"
                + " you can call assumeConsumerDoesNotCommit() on the observer's builder instead.");
    }

    /**
     * Returns the end offsets above which records may wait unnoticed. An end that has moved fails the check anyway, and the high watermark
     * of a single replica waits for no follower.
     */
    private static Map<TopicPartition, Long> endsToConfirm(ClusterState state, Map<TopicPartition, SeenLog> logs) {
        Map<TopicPartition, Long> ends = new HashMap<>();
        logs.forEach((partition, log) -> {
            boolean hasFollowers = state.topic(partition.topic())
                    .filter(topic -> topic.replicationFactor(partition.partition()) > 1)
                    .isPresent();
            if (log.firstEnd() == log.end() && hasFollowers) {
                ends.put(partition, log.end());
            }
        });
        return ends;
    }

    /**
     * Reads the members of the selected groups. Leaves out groups of Connect workers, including MirrorMaker's own: they consume nothing, so
     * they need not stop.
     */
    private Observed<Map<String, Observed<GroupDescription>>> observeMembers(
            Observed<Map<String, ListedGroup>> listed) {
        Set<String> workers = new HashSet<>();
        listed.orElse(Map.of()).forEach((id, group) -> {
            if (group.type() == GroupType.CLASSIC && !CONSUMER_PROTOCOLS.contains(group.protocol())) {
                workers.add(id);
            }
        });
        return ConsumerGroups.builder(calls.admin())
                .callTimeout(callTimeout)
                .groups(groups.and(id -> !workers.contains(id)))
                .build()
                .observeMembers();
    }

    private Set<TopicPartition> partitions(ClusterState state) {
        Set<TopicPartition> all = new HashSet<>();
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            if (!topic.isInternal() && topics.test(topic.name())) {
                IntStream.range(0, topic.partitionCount())
                        .forEach(index -> all.add(new TopicPartition(topic.name(), index)));
            }
        }
        return all;
    }

    private static List<RecordPosition> commits(Observed<Map<String, ConsumerGroup>> seenGroups) {
        Set<RecordPosition> commits = new HashSet<>();
        seenGroups
                .orElse(Map.of())
                .values()
                .forEach(group -> group.partitions()
                        .orElse(Map.of())
                        .forEach((partition, one) -> one.commit()
                                .ifPresent(commit -> commits.add(new RecordPosition(partition, commit.offset())))));
        return List.copyOf(commits);
    }

    private void pause(Duration left) {
        Poller.pause(time, left, "the second sample of the end offsets");
    }

    /** Builds a {@link CutoverObserver}. Not thread-safe. */
    public static final class Builder {
        private final Admin admin;
        private @Nullable Consumer<byte[], byte[]> consumer;
        private Predicate<String> topics = name -> true;
        private Predicate<String> groups = groupId -> true;
        private Duration settle = Duration.ofSeconds(5);
        private Duration callTimeout = Duration.ofSeconds(10);
        private int sampleSize = 200_000;
        private Time time = Time.system();
        private boolean assumeVisible;
        private boolean consumerDoesNotCommit;

        private Builder(Admin admin) {
            this.admin = Objects.requireNonNull(admin, "admin");
        }

        /**
         * Sets the consumer used to fetch individual records. Partitions are assigned during the observation and unassigned afterwards.
         * Use the same {@code isolation.level} as MirrorMaker, and a low {@code max.partition.fetch.bytes}.
         * Without a consumer, no timestamps are read, and the {@link CutoverCheck} rules that need them are reported as unknown.
         *
         * <p>The consumer needs no {@code group.id}. With one, auto-commit can store the observer's positions, so
         * {@link CutoverObserver#observe} refuses the consumer, even if nobody uses that group yet. See {@link #assumeConsumerDoesNotCommit}.
         *
         * @param records a consumer for the cluster. It must not be used concurrently, and the caller closes it
         * @return this builder
         */
        public Builder consumer(Consumer<byte[], byte[]> records) {
            this.consumer = Objects.requireNonNull(records, "records");
            return this;
        }

        /**
         * Accepts a consumer with a {@code group.id}, because it has {@code enable.auto.commit=false}. A consumer does not reveal that
         * setting, and the observer itself never commits.
         *
         * @return this builder
         */
        public Builder assumeConsumerDoesNotCommit() {
            this.consumerDoesNotCommit = true;
            return this;
        }

        /**
         * Selects the topics whose logs are read. Default: all except internal topics.
         *
         * @param which selects topics by name
         * @return this builder
         */
        public Builder topics(Predicate<String> which) {
            this.topics = Objects.requireNonNull(which, "which");
            return this;
        }

        /**
         * Selects the groups to read. Default: all.
         *
         * @param which selects groups by id
         * @return this builder
         */
        public Builder groups(Predicate<String> which) {
            this.groups = Objects.requireNonNull(which, "which");
            return this;
        }

        /**
         * Sets the interval between the two samples of the log end offsets. Default: 5 s, as for
         * {@link io.quorate.backup.cutover.CutoverCheck.Builder#stableFor}.
         *
         * @param least the minimum duration; must be positive
         * @return this builder
         * @throws IllegalArgumentException if it is not positive
         */
        public Builder settle(Duration least) {
            this.settle = Durations.requirePositive("settle", least);
            return this;
        }

        /**
         * Sets the timeout of each call, and of each read from up to 100 partitions. Default: 10 s.
         *
         * @param timeout the timeout; must be positive
         * @return this builder
         * @throws IllegalArgumentException if it is not positive
         */
        public Builder callTimeout(Duration timeout) {
            this.callTimeout = Durations.requirePositive("callTimeout", timeout);
            return this;
        }

        /**
         * Sets how many records are read for comparison. They are divided equally among the start, middle and end of each log and each
         * committed offset, with at least 16 for each. A larger sample leaves fewer rules unknown, but takes more time and heap. Default:
         * 200,000.
         *
         * @param records the number of records for the whole cluster; must be positive
         * @return this builder
         * @throws IllegalArgumentException if it is not positive
         */
        public Builder sampleSize(int records) {
            if (records < 1) {
                throw new IllegalArgumentException("sampleSize must be at least 1, not " + records);
            }
            this.sampleSize = records;
            return this;
        }

        /**
         * Sets the clock. Default: {@link Time#system()}.
         *
         * @param clock the clock
         * @return this builder
         */
        public Builder time(Time clock) {
            this.time = Objects.requireNonNull(clock, "clock");
            return this;
        }

        /**
         * Tells Quorate to assume that the principal may describe every topic. On some clusters, Quorate cannot verify this permission, and
         * by default the {@link CutoverCheck} rules about topics are then reported as unverified. If Quorate detects that ACLs hide topics,
         * this setting has no effect.
         *
         * @return this builder
         */
        public Builder assumeAllTopicsVisible() {
            this.assumeVisible = true;
            return this;
        }

        /** {@return the observer} */
        public CutoverObserver build() {
            return new CutoverObserver(this);
        }
    }
}
