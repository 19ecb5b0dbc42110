// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.position;

import static java.util.Objects.requireNonNull;

import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.GroupCalls;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.OffsetQuery;
import io.quorate.internal.admin.Reply;
import io.quorate.internal.poll.Poller;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Gives stopped groups the log start of partitions in which they have no valid commit, for the calls that have just created those partitions
 * or moved their start. A commit is valid from the log start to the log end, and is then never changed. Kafka itself rejects the commit for a
 * group that has members.
 */
public final class LogStartCommits {
    private static final Duration PAUSE = Duration.ofMillis(100);
    /** How long a leader or a coordinator may take to learn of a new partition. A deleted partition costs this wait. */
    private static final Duration METADATA_DELAY = Duration.ofSeconds(10);

    private final AdminCalls calls;
    private final Time time;

    public LogStartCommits(AdminCalls calls, Time time) {
        this.calls = calls;
        this.time = time;
    }

    /** Returns a result for each given group, in the order of their ids. Sends no request if no group has a partition. */
    public List<LogStartCommit> commit(Map<String, ? extends Collection<TopicPartition>> partitionsByGroup) {
        return commit(partitionsByGroup, calls.leaders(List.of()));
    }

    /** Like the method above, for a caller that has just used {@code leaders} for these partitions. Only the first attempt relies on them. */
    public List<LogStartCommit> commit(
            Map<String, ? extends Collection<TopicPartition>> partitionsByGroup, LeaderCalls leaders) {
        Iterator<LeaderCalls> leadersOfAttempts =
                Stream.iterate(leaders, _ -> calls.leaders(List.of())).iterator();
        List<Progress> groups = new TreeMap<>(partitionsByGroup)
                .entrySet().stream()
                        .map(group -> new Progress(group.getKey(), group.getValue()))
                        .toList();
        var _ = Poller.every(PAUSE, time)
                .timeout(Collections.min(List.of(METADATA_DELAY, calls.callTimeout(), calls.timeLeft())))
                .until(
                        "committing log start offsets",
                        () -> attempt(groups, leadersOfAttempts.next()),
                        Boolean::booleanValue);
        return groups.stream().map(Progress::toCommit).toList();
    }

    /** Returns whether nothing is left to try. Each attempt reads the commits again, which also settles a write that got no response. */
    private boolean attempt(List<Progress> all, LeaderCalls leaders) {
        Map<String, Progress> groups = all.stream()
                .filter(Progress::isWorthAnAttempt)
                .collect(Collectors.toMap(group -> group.id, Function.identity()));
        if (groups.isEmpty()) {
            return true;
        }
        // The commits are read before the logs, or a busy group could seem to be beyond the log end.
        Map<String, Map<TopicPartition, OffsetAndMetadata>> commits = new HashMap<>();
        calls.groups()
                .batchedIfSupported(Collections.nCopies(groups.size(), GroupType.UNKNOWN))
                .fetchOffsets(groups.keySet())
                .forEach((id, reply) -> reply.error()
                        .ifPresentOrElse(
                                requireNonNull(groups.get(id))::failToRead, () -> commits.put(id, reply.get())));
        Set<TopicPartition> open = new HashSet<>();
        commits.keySet().forEach(id -> open.addAll(requireNonNull(groups.get(id)).open));
        leaders.describeWithNextTopics(Set.of(GroupCalls.OFFSETS_TOPIC));
        Map<TopicPartition, Reply<Long>> starts = new HashMap<>();
        leaders.listOffsets(OffsetQuery.START, open).forEach(starts::put);
        // The end matters only for a commit that is not already known to be before the start.
        Set<TopicPartition> needingEnd = new HashSet<>();
        commits.forEach((id, ofGroup) -> requireNonNull(groups.get(id)).open.forEach(partition -> {
            OffsetAndMetadata commit = ofGroup.get(partition);
            Reply<Long> start = requireNonNull(starts.get(partition));
            if (commit != null && start.error().isEmpty() && commit.offset() >= start.get()) {
                needingEnd.add(partition);
            }
        }));
        Map<TopicPartition, Reply<Long>> ends = new HashMap<>();
        leaders.listOffsets(OffsetQuery.END, needingEnd).forEach(ends::put);

        Map<String, Map<TopicPartition, OffsetAndMetadata>> writes = new HashMap<>();
        commits.forEach(
                (id, ofGroup) -> writes.put(id, requireNonNull(groups.get(id)).chooseWrites(ofGroup, starts, ends)));
        writes.values().removeIf(Map::isEmpty);
        Map<String, KafkaException> failures = calls.groups().commit(writes, leaders);
        writes.forEach((id, offsets) -> requireNonNull(groups.get(id)).recordWrite(offsets, failures.get(id)));
        return all.stream().noneMatch(Progress::isWorthAnAttempt);
    }

    /** What is known of one group so far. */
    private static final class Progress {
        private final String id;
        private final Set<TopicPartition> open;
        private final Map<TopicPartition, Long> sent = new HashMap<>();
        private final Map<TopicPartition, Long> committed = new HashMap<>();
        private final Map<TopicPartition, Long> kept = new HashMap<>();
        private Optional<Reason> problem = Optional.empty();
        private boolean hasFailedForGood;

        Progress(String id, Collection<TopicPartition> partitions) {
            this.id = id;
            this.open = new HashSet<>(partitions);
        }

        boolean isWorthAnAttempt() {
            return !open.isEmpty() && !hasFailedForGood;
        }

        Map<TopicPartition, OffsetAndMetadata> chooseWrites(
                Map<TopicPartition, OffsetAndMetadata> commits,
                Map<TopicPartition, Reply<Long>> starts,
                Map<TopicPartition, Reply<Long>> ends) {
            Map<TopicPartition, OffsetAndMetadata> writes = new HashMap<>();
            for (TopicPartition partition : List.copyOf(open)) {
                try {
                    long start = requireNonNull(starts.get(partition)).get();
                    OffsetAndMetadata commit = commits.get(partition);
                    if (commit == null
                            || commit.offset() < start
                            || commit.offset()
                                    > requireNonNull(ends.get(partition)).get()) {
                        writes.put(partition, new OffsetAndMetadata(start));
                    } else {
                        // A request that failed as a whole may have written some of its partitions.
                        (sent.getOrDefault(partition, -1L) == commit.offset() ? committed : kept)
                                .put(partition, commit.offset());
                        open.remove(partition);
                    }
                } catch (KafkaException e) {
                    failToRead(e);
                }
            }
            return writes;
        }

        void recordWrite(Map<TopicPartition, OffsetAndMetadata> offsets, @Nullable KafkaException error) {
            offsets.forEach((partition, offset) -> (error == null ? committed : sent).put(partition, offset.offset()));
            if (error == null) {
                open.removeAll(offsets.keySet());
            } else {
                fail(error, AdminErrors.commitProblem(new Subject.Group(id), error));
            }
        }

        /** A failed read must not hide that an earlier write may have been applied. */
        void failToRead(KafkaException error) {
            fail(
                    error,
                    problem.filter(earlier -> earlier.kind() == Problem.Kind.OUTCOME_UNKNOWN)
                            .orElseGet(() -> AdminErrors.problem(new Subject.Group(id), error)));
        }

        private void fail(KafkaException error, Reason reason) {
            problem = Optional.of(reason);
            hasFailedForGood |=
                    !AdminErrors.isTransient(error) && AdminErrors.classify(error) != AdminErrors.Kind.NOT_FOUND;
        }

        LogStartCommit toCommit() {
            return new LogStartCommit(id, committed, kept, problem.filter(_ -> !open.isEmpty()));
        }
    }
}
