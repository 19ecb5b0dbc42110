// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.position;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.text.Text;
import io.quorate.internal.topic.GroupStanding;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.time.Time;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What was done for the groups that read a topic after it got partitions, for the topic reconciler and the Spring starter.
 *
 * @param moved the groups that were given the start of new partitions
 * @param running a problem for each group that could not be moved, as was known beforehand
 * @param failed a problem for each group that seemed to be stopped, but was not moved
 * @param unread why further groups may read the topic
 */
public record GrowthMoves(List<String> moved, List<Problem> running, List<Problem> failed, List<Problem> unread) {
    private static final Logger LOG = LoggerFactory.getLogger(GrowthMoves.class);

    public GrowthMoves {
        moved = List.copyOf(moved);
        running = List.copyOf(running);
        failed = List.copyOf(failed);
        unread = List.copyOf(unread);
    }

    /** Moves the stopped groups, and logs the others. A group never fails a start, because the running one is usually the application itself. */
    @CanIgnoreReturnValue
    public static Map<AddedPartitions, GrowthMoves> makeAtStartUp(
            AdminCalls calls, Time time, Collection<AddedPartitions> growths) {
        // A third of the time is kept for the commits.
        AdminCalls reads = calls.within(calls.timeLeft().dividedBy(3).multipliedBy(2));
        Map<AddedPartitions, GrowthMoves> moves = make(
                calls,
                time,
                growths,
                GroupStandings.read(
                        reads, growths.stream().map(AddedPartitions::topic).toList()));
        moves.values()
                .forEach(ofTopic -> ofTopic.allProblems()
                        .forEach(problem -> LOG.warn("After adding partitions: {}", problem.message())));
        return moves;
    }

    /** Gives each group that can be moved the start of the added partitions, with one commit for all its topics. */
    public static Map<AddedPartitions, GrowthMoves> make(
            AdminCalls calls,
            Time time,
            Collection<AddedPartitions> growths,
            Observed<Map<String, SortedMap<String, GroupStanding>>> standings) {
        Map<String, Set<TopicPartition>> partitionsByGroup = new HashMap<>();
        for (AddedPartitions growth : growths) {
            readersOf(growth, standings).forEach((group, standing) -> {
                if (standing.canBeMoved()) {
                    partitionsByGroup
                            .computeIfAbsent(group, _ -> new HashSet<>())
                            .addAll(growth.partitions());
                }
            });
        }
        List<LogStartCommit> commits = new LogStartCommits(calls, time).commit(partitionsByGroup);
        Map<AddedPartitions, GrowthMoves> moves = new LinkedHashMap<>();
        growths.forEach(growth -> moves.put(growth, summarize(growth, standings, commits)));
        return moves;
    }

    private static Map<String, GroupStanding> readersOf(
            AddedPartitions growth, Observed<Map<String, SortedMap<String, GroupStanding>>> standings) {
        return standings.orElse(Map.of()).getOrDefault(growth.topic(), Collections.emptySortedMap());
    }

    private static GrowthMoves summarize(
            AddedPartitions growth,
            Observed<Map<String, SortedMap<String, GroupStanding>>> standings,
            List<LogStartCommit> commits) {
        Map<String, GroupStanding> readers = readersOf(growth, standings);
        List<Problem> running = new ArrayList<>();
        readers.forEach((group, standing) -> standing.obstacle(group, growth.topic())
                .ifPresent(obstacle -> running.add(notMoved(group, growth, obstacle))));
        List<TopicPartition> partitions = growth.partitions();
        List<String> moved = new ArrayList<>();
        List<Problem> failed = new ArrayList<>();
        for (LogStartCommit commit : commits) {
            GroupStanding standing = readers.get(commit.groupId());
            if (standing == null || !standing.canBeMoved()) {
                continue;
            }
            if (partitions.stream().anyMatch(commit.committed()::containsKey)) {
                moved.add(commit.groupId());
            }
            // The problem may concern only another topic of the group.
            if (!partitions.stream()
                    .allMatch(partition -> commit.committed().containsKey(partition)
                            || commit.kept().containsKey(partition))) {
                commit.problem().ifPresent(problem -> failed.add(notMoved(commit.groupId(), growth, problem)));
            }
        }
        List<Problem> unread = standings.gaps().stream()
                .<Problem>map(gap -> gap.withMessage("a group that could not be read may skip records of topic "
                        + growth.topic() + " (" + gap.describe() + "); if there is one, then " + growth.remedy()))
                .toList();
        return new GrowthMoves(moved, running, failed, unread);
    }

    private static Reason notMoved(String group, AddedPartitions growth, Reason cause) {
        return cause.withMessage("group " + Text.printable(group)
                + " was given no offset in the new partitions, and may skip their first records (" + cause.message()
                + "); to read them, " + growth.remedy());
    }

    /** Returns a problem for everything that may make a group skip records. */
    public List<Problem> allProblems() {
        return Stream.of(failed, running, unread).flatMap(List::stream).toList();
    }
}
