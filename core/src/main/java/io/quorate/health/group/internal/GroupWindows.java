// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.group.internal;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.group.ConsumerGroup;
import io.quorate.health.group.GroupHealth;
import io.quorate.health.group.GroupStatus;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/**
 * Keeps a sliding window of recent polls for each consumer group. A poll is one reading of the groups by the health monitor. A window
 * holds ten polls, from which the group's status is derived. The status can stay {@link GroupStatus#UNKNOWN} until the window is full. A
 * group without lag gets its status sooner.
 *
 * <p>Deleted groups are evicted. A window takes at most about 500 bytes for each group and partition.
 *
 * <p>Not thread-safe: add polls from a single thread.
 */
public final class GroupWindows {
    private final Map<String, GroupWindow> windows = new HashMap<>();
    private final Map<String, Uuid> topicIds = new HashMap<>();

    /** Creates an instance with no polls. */
    public GroupWindows() {}

    /**
     * Adds the result of a poll.
     *
     * @param seen the groups; if the result is partial, missing groups are not yet treated as deleted
     * @param at the time of the poll; must be later than the time of the previous poll
     * @return the health of each group, by id in alphabetical order; unavailable if no group could be read
     */
    public Observed<Map<String, GroupHealth>> add(Observed<Map<String, ConsumerGroup>> seen, Instant at) {
        return add(seen, new LogEvidence() {}, at);
    }

    /**
     * Adds the result of a poll, together with what the poll knows about the logs.
     *
     * @param seen the groups; if the result is partial, missing groups are not yet treated as deleted
     * @param evidence what the poll knows about the logs
     * @param at the time of the poll; must be later than the time of the previous poll
     * @return the health of each group, by id in alphabetical order; unavailable if no group could be read
     */
    public Observed<Map<String, GroupHealth>> add(
            Observed<Map<String, ConsumerGroup>> seen, LogEvidence evidence, Instant at) {
        forgetRecreatedTopics(evidence.topicIds());
        Map<String, ConsumerGroup> groups = seen.orElse(Map.of());
        Map<String, GroupHealth> health = new TreeMap<>();
        groups.forEach((id, group) -> health.put(
                id, windows.computeIfAbsent(id, _ -> new GroupWindow()).add(group, evidence, at.toEpochMilli())));
        // A gap in a returned group's partitions does not explain why another group is missing.
        Set<Gap> listingGaps = new LinkedHashSet<>(seen.gaps());
        groups.values().forEach(group -> group.partitions().gaps().forEach(listingGaps::remove));
        if (listingGaps.isEmpty()) {
            windows.keySet().retainAll(groups.keySet());
        } else {
            evictOrReportMissingGroups(groups, listingGaps.iterator().next().describe(), health);
        }
        return seen.value().isPresent()
                ? Observed.of(Collections.unmodifiableMap(health), seen.gaps())
                : Observed.unavailable(seen.gaps().getFirst());
    }

    private void forgetRecreatedTopics(Map<String, Uuid> currentIds) {
        currentIds.forEach((topic, id) -> {
            Uuid previous = topicIds.put(topic, id);
            if (previous != null && !previous.equals(id)) {
                windows.values().forEach(window -> window.forgetTopic(topic));
            }
        });
        if (topicIds.size() > currentIds.size()) {
            Set<String> needed = new HashSet<>(currentIds.keySet());
            windows.values().forEach(window -> window.addRememberedTopics(needed));
            topicIds.keySet().retainAll(needed);
        }
    }

    private void evictOrReportMissingGroups(
            Map<String, ConsumerGroup> groups, String why, Map<String, GroupHealth> health) {
        windows.entrySet()
                .removeIf(one -> !groups.containsKey(one.getKey())
                        && one.getValue().recordMissedPoll() > PartitionWindow.WINDOW_POLLS);
        windows.keySet().forEach(id -> health.computeIfAbsent(id, _ -> GroupWindow.unknownHealth(id, why)));
    }

    /** {@return the number of tracked groups} */
    public int size() {
        return windows.size();
    }
}
