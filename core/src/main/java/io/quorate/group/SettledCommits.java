// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import static java.util.Objects.requireNonNull;

import io.quorate.cluster.Observed;
import io.quorate.group.GroupCommits.Commit;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.poll.Poller;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads the commits of groups again after they seemed to be below a log start, and briefly waits for transactional commits that are under
 * way. This keeps lag and reset plans from reporting records as lost that the group has consumed.
 *
 * <p>{@code commitTransaction} returns before the group coordinator has the transaction's marker. Kafka Streams may purge a repartition
 * topic in between, while the coordinator still returns the previous commit.
 */
final class SettledCommits {
    /** Markers take milliseconds, whereas an open transaction must not hold up every read. */
    private static final Duration MARKER_WAIT = Duration.ofSeconds(1);

    private final AdminCalls calls;
    private final Map<String, ListedGroup> groups;
    private final TopicScope scope;
    private final Map<String, Observed<Map<TopicPartition, Commit>>> commits = new HashMap<>();

    /** By group, the commits below the log start that a transaction may be replacing. */
    private final Map<String, Map<TopicPartition, Commit>> doubtful = new HashMap<>();

    private SettledCommits(AdminCalls calls, Map<String, ListedGroup> groups, TopicScope scope) {
        this.scope = scope;
        this.calls = calls;
        this.groups = groups;
    }

    /** A commit whose transaction does not end in time is marked as {@linkplain Commit#pending pending}. */
    static Map<String, Observed<Map<TopicPartition, Commit>>> read(
            AdminCalls calls,
            Map<String, ListedGroup> groups,
            Function<String, LogRanges> logs,
            LeaderCalls leaders,
            TopicScope scope) {
        SettledCommits reading = new SettledCommits(calls, groups, scope);
        new GroupCommits(calls)
                .read(groups, leaders, scope)
                .forEach((id, found) -> reading.add(id, found, logs.apply(id)));
        if (!reading.doubtful.isEmpty()) {
            reading.awaitDoubtfulCommits();
        }
        return reading.commits;
    }

    private void add(String id, Observed<Map<TopicPartition, Commit>> found, LogRanges logs) {
        commits.put(id, found.map(HashMap::new));
        if (!GroupCommits.isShare(requireNonNull(groups.get(id)))) {
            found.orElse(Map.of()).forEach((partition, one) -> {
                if (logs.startsAfter(partition, one.commit().orElseThrow().offset())) {
                    doubtful.computeIfAbsent(id, _ -> new HashMap<>()).put(partition, one);
                }
            });
        }
    }

    /**
     * Accepts the doubtful commits that are stable, polls until the others change, and marks those that do not as pending. Stable offsets
     * are requested only once, because the client logs a warning for each partition that it leaves out.
     */
    private void awaitDoubtfulCommits() {
        new GroupCommits(calls).askStable(doubtfulGroups()).forEach((id, reply) -> {
            var stable = reply.get();
            if (stable.value().isEmpty()) {
                commits.put(id, stable);
                doubtful.remove(id);
            }
            stable.orElse(Map.of()).forEach((partition, one) -> {
                if (scope.includes(partition)) {
                    accept(id, partition, one);
                }
            });
        });
        var _ = Poller.every(Duration.ofMillis(50), Time.system())
                .timeout(Collections.min(List.of(MARKER_WAIT, calls.callTimeout())))
                .until("transactional commits", () -> doubtful.isEmpty() || acceptChanges(), done -> done);
        doubtful.forEach((id, partitions) -> partitions.forEach(
                (partition, one) -> commitsOf(id).put(partition, new Commit(one.commit(), one.lag(), true))));
    }

    private boolean acceptChanges() {
        new GroupCommits(calls)
                .ask(doubtfulGroups())
                .forEach((id, reply) -> reply.get().orElse(Map.of()).forEach((partition, one) -> {
                    if (scope.includes(partition) && !one.equals(commitsOf(id).get(partition))) {
                        accept(id, partition, one);
                    }
                }));
        return doubtful.isEmpty();
    }

    private void accept(String id, TopicPartition partition, Commit commit) {
        commitsOf(id).put(partition, commit);
        doubtful.computeIfPresent(id, (_, partitions) -> {
            partitions.remove(partition);
            return partitions.isEmpty() ? null : partitions;
        });
    }

    private Map<TopicPartition, Commit> commitsOf(String id) {
        return requireNonNull(commits.get(id)).value().orElseThrow();
    }

    private Map<String, ListedGroup> doubtfulGroups() {
        Map<String, ListedGroup> left = new HashMap<>(groups);
        left.keySet().retainAll(doubtful.keySet());
        return left;
    }
}
