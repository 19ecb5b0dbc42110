// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.metrics;

import io.quorate.health.group.GroupHealth;
import io.quorate.health.group.GroupStatus;
import io.quorate.health.group.LagTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/** Adds the series of consumer groups for {@link SnapshotSamples}: counts by status, and details of those that matter most. Thread-safe. */
final class GroupSamples {
    private static final double MILLIS = 1000.0;
    private static final Duration RECENT = Duration.ofDays(1);

    private final Map<String, Instant> lastInUse = new HashMap<>();

    synchronized void put(Map<String, GroupHealth> byId, Instant now, int maxGroups, Samples samples) {
        Collection<GroupHealth> groups = byId.values();
        lastInUse.keySet().retainAll(byId.keySet());
        groups.stream().filter(GroupSamples::isInUse).forEach(group -> lastInUse.put(group.groupId(), now));
        Map<GroupStatus, Integer> byStatus = new EnumMap<>(GroupStatus.class);
        groups.forEach(group -> byStatus.merge(group.status(), 1, Integer::sum));
        for (GroupStatus status : GroupStatus.values()) {
            samples.put(Family.GROUPS, byStatus.getOrDefault(status, 0), name(status));
        }
        List<GroupHealth> shown = groups.size() <= maxGroups
                ? List.copyOf(groups)
                : groups.stream().sorted(priority(now)).limit(maxGroups).toList();
        shown.forEach(group -> putGroup(group, samples));
        samples.putLeftOut(Family.GROUP_LAG, groups.size() - shown.size());
    }

    /** A group without members that has lag and is not stopped still commits, as stream processors do. */
    private static boolean isInUse(GroupHealth group) {
        boolean reads = group.status() == GroupStatus.OK || group.status() == GroupStatus.LAGGING;
        return group.members().orElse(0) > 0 || (reads && group.maxLag().orElse(0) > 0);
    }

    /** Abandoned groups are stopped and have the most lag, so status and lag alone would give them every series. */
    private Comparator<GroupHealth> priority(Instant now) {
        // An alarming group whose members could not be read may have some.
        Function<GroupHealth, Instant> used =
                group -> group.members().isEmpty() && group.status().isAlarming()
                        ? now
                        : lastInUse.getOrDefault(group.groupId(), Instant.MIN);
        // First come the groups that were in use recently, then those with a problem, then the last used, then those
        // with the most lag.
        return Comparator.comparing(used.andThen(now.minus(RECENT)::isBefore))
                .thenComparing(group -> group.status().isAlarming() || group.isLosingRecords())
                .thenComparing(used)
                .thenComparingLong(group -> group.maxLag().orElse(0))
                .reversed()
                .thenComparing(GroupHealth::groupId);
    }

    /** Adds the series of one group. An unknown value gets no series, because 0 would claim that the group has no lag. */
    private static void putGroup(GroupHealth group, Samples samples) {
        String id = group.groupId();
        // A lag of 0 can be trusted only if every log end was read, no commit is beyond its log end, and every
        // partition without a commit is empty. If one is not, a group without a known lag has no maxLag.
        boolean zeroIsKnown = group.lag()
                .filter(sum -> sum.unknown() == 0 && sum.beyondEnd() == 0)
                .filter(sum -> sum.withoutCommit() == 0 || group.maxLag().isPresent())
                .isPresent();
        group.lag()
                .filter(sum -> sum.offsets() > 0 || zeroIsKnown)
                .ifPresent(sum -> samples.put(Family.GROUP_LAG, (double) sum.offsets(), id));
        group.maxLag().ifPresent(offsets -> samples.put(Family.GROUP_LAG_MAX, (double) offsets, id));
        group.behind()
                .map(LagTime::atLeast)
                .ifPresent(time -> samples.put(Family.GROUP_LAG_SECONDS, time.toMillis() / MILLIS, id));
        group.members().ifPresent(members -> samples.put(Family.GROUP_MEMBERS, members, id));
        if (zeroIsKnown || group.isLosingRecords()) {
            samples.put(Family.GROUP_LOSING, group.isLosingRecords() ? 1 : 0, id);
        }
        samples.put(Family.GROUP_STATUS, 1, id, name(group.status()));
    }

    private static String name(GroupStatus status) {
        return status.name().toLowerCase(Locale.ROOT);
    }
}
