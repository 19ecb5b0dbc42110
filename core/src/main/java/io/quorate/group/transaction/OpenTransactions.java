// SPDX-License-Identifier: Apache-2.0
package io.quorate.group.transaction;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.group.ConsumerGroup;
import io.quorate.group.ConsumerGroups;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.TransactionCalls;
import io.quorate.internal.context.FeatureContext;
import io.quorate.internal.gap.Observations;
import io.quorate.internal.topic.RecordTime;
import io.quorate.internal.unit.Durations;
import io.quorate.observe.ClusterObservationException;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.Section;
import io.quorate.problem.Subject;
import io.quorate.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds long-running and hanging transactions. A hanging transaction is open in a partition but not on its coordinator. This class changes
 * nothing in the cluster; use {@link TransactionChanges} to abort transactions. The search has three steps:
 *
 * <ol>
 *   <li>An open transaction keeps the last stable offset below the high watermark. Both offsets are fetched for all partitions, at most
 *       1000 partitions per request. Only partitions whose two offsets differ are examined further.
 *   <li>The leaders of those partitions report the producers that have open transactions. Each transaction is then looked up on the
 *       transaction coordinators.
 *   <li>If a long-running or hanging transaction is found, the search also reads the consumer groups to identify those that may be blocked.
 * </ol>
 *
 * <p>Requires Kafka 3.0 or later. The principal needs {@code READ} on the topics, and {@code DESCRIBE} on all transactional ids. Without
 * that {@code DESCRIBE} permission, the coordinators may hide a transaction. A transaction that is open in a partition but that no
 * coordinator lists is then reported as {@code UNKNOWN}, not as hanging.
 *
 * <p>Only transactions older than a threshold are reported. Without {@code READ} on a topic, the search cannot list a partition's open
 * transactions, which normally causes a {@link Gap}, like any denied read. The search can still check their age with an offset lookup by
 * timestamp, which needs only {@code DESCRIBE}. It reports no gap for that partition if all of the following hold:
 *
 * <ul>
 *   <li>The lookup shows that the affected transactions are younger than {@link #LONGER_THAN_ALLOWED}.
 *   <li>The search has found no other transaction to report.
 *   <li>{@link Builder#openFor} is not set.
 * </ul>
 *
 * <p>Thread-safe. The caller owns {@code Admin} and closes it.
 */
public final class OpenTransactions {
    /**
     * The default age threshold, 16 min. It exceeds the default {@code transaction.max.timeout.ms} (15 min) plus the 10 s between the
     * coordinator's checks for expired transactions.
     */
    public static final Duration LONGER_THAN_ALLOWED = Duration.ofMinutes(16);

    private final AdminCalls calls;
    private final FeatureContext context;
    private final Duration openFor;
    private final boolean onlyOverdue;
    private final Predicate<String> topics;
    private final Time time;

    private OpenTransactions(Builder builder) {
        this.context = new FeatureContext(builder.admin, builder.callTimeout, builder.time, builder.assumeVisible);
        this.calls = context.calls();
        this.openFor = builder.openFor;
        this.onlyOverdue = builder.onlyOverdue;
        this.topics = builder.topics;
        this.time = builder.time;
    }

    /**
     * Returns a builder.
     *
     * @param admin a client of the cluster; the caller closes it
     * @return the builder
     */
    public static Builder builder(Admin admin) {
        return new Builder(FeatureContext.withDefaults(admin));
    }

    /**
     * {@return the open transactions, sorted by topic, partition and first offset} The result is partial if some partitions could not be
     * read. This method reads the cluster once, and blocks for a few call timeouts at most.
     *
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public Observed<List<OpenTransaction>> observe() {
        try {
            ClusterState state = new ClusterObserver.Builder(context)
                    .sections(Set.of(Section.TOPICS))
                    .topics(this.topics)
                    .build()
                    .observe();
            return Observations.withGap(observe(state), state.topicVisibility().gap(this.topics));
        } catch (ClusterObservationException e) {
            return Observed.unavailable(e.gap());
        }
    }

    /**
     * Like {@link #observe()}, for a cluster whose topics you have just read.
     *
     * @param cluster the cluster, with its topics
     * @return the transactions, sorted by topic, partition and first offset; partial if some partitions could not be read
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public Observed<List<OpenTransaction>> observe(ClusterState cluster) {
        List<Gap> gaps = new ArrayList<>(cluster.topics().gaps());
        if (cluster.topics().value().isEmpty()) {
            return Observed.unavailable(gaps.getFirst());
        }
        List<Topic> topics = cluster.topics().orElse(Map.of()).values().stream()
                .filter(topic -> this.topics.test(topic.name()))
                .toList();
        Map<TopicPartition, Long> held = LastStableOffsets.heldBack(calls, topics, gaps);
        List<Gap> unread = new ArrayList<>();
        List<OpenTransaction> found = new ArrayList<>(new ProducerStates(calls)
                .findOpenTransactions(
                        held.keySet(),
                        unread,
                        ongoing -> onlyOverdue && TransactionCalls.isWithinTimeout(ongoing, time.now())));
        Instant now = time.now();
        found.removeIf(open -> isYoung(open, now));
        // Without READ, a partition's producers cannot be listed. Drop that gap if a lookup by timestamp shows that its
        // open transactions are too young to be reported.
        if (onlyOverdue && found.isEmpty() && unread.stream().anyMatch(gap -> gap.category() == Gap.Category.DENIED)) {
            Set<TopicPartition> young = LastStableOffsets.heldOnlySince(
                    calls.leaders(topics), held, RecordTime.clampedMinus(now, openFor), now);
            Set<Subject> subjects = young.stream().map(ProducerStates::subject).collect(Collectors.toSet());
            unread.removeIf(gap -> gap.category() == Gap.Category.DENIED
                    && (young.size() == held.size() || subjects.contains(gap.subject())));
        }
        gaps.addAll(unread);
        gaps.removeIf(gap -> gap.category() == Gap.Category.VANISHED); // a deleted topic has no open transactions
        if (!found.isEmpty()) {
            found = withWaitingGroups(found, gaps);
        }
        found.sort(
                Comparator.comparing((OpenTransaction open) -> open.partition().topic())
                        .thenComparingInt(open -> open.partition().partition())
                        .thenComparingLong(OpenTransaction::firstOffset));
        return Observed.of(List.copyOf(found), gaps);
    }

    /** The time of a hanging transaction is that of its last record, which its producer may have set in the future. */
    private boolean isYoung(OpenTransaction open, Instant now) {
        return open.since().isAfter(RecordTime.clampedMinus(now, openFor))
                && !(open.standing() == OpenTransaction.Standing.HANGING
                        && open.since().isAfter(now));
    }

    private List<OpenTransaction> withWaitingGroups(List<OpenTransaction> found, List<Gap> gaps) {
        Observed<Map<String, ConsumerGroup>> groups = ConsumerGroups.builder(calls.admin())
                .callTimeout(context.callTimeout())
                .everyType()
                .build()
                .observe();
        groups.gaps().stream().filter(gap -> !gap.needsNewerClient()).forEach(gaps::add);
        List<OpenTransaction> withGroups = new ArrayList<>();
        for (OpenTransaction open : found) {
            Set<String> waiting = new HashSet<>();
            groups.orElse(Map.of()).forEach((id, group) -> {
                var partition = group.partitions().orElse(Map.of()).get(open.partition());
                if (partition != null
                        && partition
                                .commit()
                                .filter(commit -> commit.offset() <= open.firstOffset())
                                .isPresent()) {
                    waiting.add(id);
                }
            });
            withGroups.add(new OpenTransaction(
                    open.partition(), open.writer(), open.standing(), open.firstOffset(), open.since(), waiting));
        }
        return withGroups;
    }

    /** Builds {@link OpenTransactions}. Not thread-safe. */
    @CanIgnoreReturnValue
    public static final class Builder {
        private final Admin admin;
        private Duration callTimeout;
        private Duration openFor = LONGER_THAN_ALLOWED;
        private boolean onlyOverdue = true;
        private Predicate<String> topics = topic -> true;
        private Time time;
        private final boolean assumeVisible;

        /**
         * For Quorate's own use. Call {@code OpenTransactions.builder(admin)} instead.
         *
         * @param context the settings of the {@code Quorate}
         */
        public Builder(FeatureContext context) {
            this.admin = context.admin();
            this.callTimeout = context.callTimeout();
            this.time = context.time();
            this.assumeVisible = context.assumesAllTopicsVisible();
        }

        /**
         * Sets the timeout of each call. The default is 10 s.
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
         * Reports every transaction that has been open for this long, including healthy ones. By default, the minimum age is
         * {@link #LONGER_THAN_ALLOWED}, and an {@code ONGOING} transaction of that age is reported only if it has also exceeded its own
         * {@code transaction.timeout.ms} by a minute.
         *
         * <p>The age of a hanging transaction is measured from the timestamp of its last record.
         *
         * @param least the minimum age of a reported transaction; must be positive
         * @return this builder
         * @throws IllegalArgumentException if it is not positive
         */
        public Builder openFor(Duration least) {
            this.openFor = Durations.requirePositive("openFor", least);
            this.onlyOverdue = false;
            return this;
        }

        /**
         * Sets the topics to check. The default is all topics. That includes {@code __consumer_offsets}, where an open transaction can
         * block groups that commit their offsets in transactions.
         *
         * @param wanted tests a topic name
         * @return this builder
         */
        public Builder topics(Predicate<String> wanted) {
            this.topics = Objects.requireNonNull(wanted, "wanted");
            return this;
        }

        /**
         * Sets the clock. The default is the system clock.
         *
         * @param clock the clock
         * @return this builder
         */
        public Builder time(Time clock) {
            this.time = Objects.requireNonNull(clock, "clock");
            return this;
        }

        /** {@return the reader} */
        public OpenTransactions build() {
            return new OpenTransactions(this);
        }
    }
}
