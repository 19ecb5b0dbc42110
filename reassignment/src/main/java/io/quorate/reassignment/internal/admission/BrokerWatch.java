// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.admission;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cluster.Partition;
import io.quorate.internal.topic.Partitions;
import io.quorate.reassignment.internal.moves.Route;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;

/**
 * Tracks since when each broker has been online or offline, so that a run can distinguish a broker that restarts from one that is lost.
 * {@code MoveLoop} updates it at each poll. Not thread-safe.
 */
public final class BrokerWatch {
    /** A broker that is listed for this long is certainly back, because brokers learn of each other within moments. */
    private static final Duration BACK_ONLINE_AFTER = Duration.ofSeconds(5);

    /** An absent receiver is waited for as long as its copies would take again at this rate, the lowest default throttle. */
    private static final long BYTES_PER_SECOND = 1_000_000;

    /** Enough for log recovery after a crash; meanwhile the copies hold the slots of their leaders. */
    private static final Duration MAX_EXTRA_GRACE = Duration.ofMinutes(30);

    /** A longer time between two polls counts as this much, because a broker may have been back meanwhile. */
    private static final Duration MAX_GAP = Duration.ofMinutes(2);

    private final Map<Integer, Long> changedAt = new HashMap<>();
    private final Set<Integer> goneBefore;
    private final Duration grace;
    private final FailedDisks failedDisks = new FailedDisks();
    private Set<Integer> online = Set.of();
    private Set<Integer> usable = Set.of();
    private Set<Integer> awaitingUncordon = Set.of();
    private Map<Integer, Long> received = Map.of();
    private boolean hasPolled;
    private long now;

    /**
     * Begins to watch.
     *
     * @param goneBefore the brokers that were already offline when the plan was made; they count as lost without a grace period
     * @param grace how long a broker may be away, as in a restart, until it is lost
     */
    public BrokerWatch(Collection<Integer> goneBefore, Duration grace) {
        this.goneBefore = new HashSet<>(goneBefore);
        this.grace = grace;
    }

    /**
     * Records the online brokers of a poll. Returns the nanoseconds by which the time since the previous poll exceeds {@link #MAX_GAP};
     * they do not count. The brokers of the first poll count as steady, unless they were offline when the plan was made.
     */
    @CanIgnoreReturnValue
    public long recordPoll(Set<Integer> brokers, long nanos) {
        long gap = hasPolled ? Math.max(0, nanos - now - MAX_GAP.toNanos()) : 0;
        // Shifts the recorded times, so that the excess does not count as time online or offline.
        changedAt.replaceAll((node, time) -> time + gap);
        now = nanos;
        Set<Integer> changed = new HashSet<>(brokers);
        changed.removeAll(online);
        online.stream().filter(node -> !brokers.contains(node)).forEach(changed::add);
        if (!hasPolled) {
            changed.retainAll(goneBefore);
        }
        changed.forEach(node -> changedAt.put(node, nanos));
        hasPolled = true;
        online = Set.copyOf(brokers);
        // One poll is not enough: it may come from a broker whose metadata still lists an offline one.
        goneBefore.removeIf(node -> isSteady(node, BACK_ONLINE_AFTER));
        return gap;
    }

    /** Takes the bytes that each broker would lose if its copies were cancelled. */
    public void setReceivedBytes(Map<Integer, Long> bytes) {
        received = Map.copyOf(bytes);
    }

    /** Takes the brokers that are cordoned, and those of them whose cordon the run still has to lift. */
    public void setCordons(Set<Integer> all, Set<Integer> toLift) {
        usable = Set.copyOf(Route.without(online, all));
        awaitingUncordon = toLift;
    }

    /** Returns the brokers that are online and not cordoned. */
    Set<Integer> usable() {
        return usable;
    }

    boolean awaitsUncordon(int node) {
        return awaitingUncordon.contains(node);
    }

    /** Returns how long a broker may be away until it is lost. */
    public Duration grace(int node) {
        return grace.plusSeconds(
                Math.min(received.getOrDefault(node, 0L) / BYTES_PER_SECOND, MAX_EXTRA_GRACE.toSeconds()));
    }

    /** Returns the brokers that were online at the last poll. */
    public Set<Integer> online() {
        return online;
    }

    /**
     * Returns those of the brokers that have been offline for their grace period, or since before the plan. For a broker that no poll has
     * listed, the first call starts the grace period.
     */
    public Set<Integer> lost(Collection<Integer> brokers) {
        return awayFor(Duration.ZERO, brokers);
    }

    /** Returns the lost brokers that have been away for this long, or since before the plan. */
    Set<Integer> awayFor(Duration time, Collection<Integer> brokers) {
        Set<Integer> lost = new TreeSet<>();
        for (int node : brokers) {
            if (!online.contains(node)
                    && (goneBefore.contains(node)
                            || now - changedAt.computeIfAbsent(node, id -> now)
                                    >= Math.max(time.toNanos(), grace(node).toNanos()))) {
                lost.add(node);
            }
        }
        return lost;
    }

    public FailedDisks failedDisks() {
        return failedDisks;
    }

    /**
     * Whether waiting cannot heal a partition: all its out-of-sync replicas (all replicas, if the ISR is full) are on lost brokers or
     * failed disks, or it is offline and all replicas that could lead it are.
     */
    public boolean dependsOnLostReplicas(TopicPartition name, Partition partition) {
        Set<Integer> gone = lost(partition.replicas());
        gone.addAll(failedDisks.lostReplicas(name, partition));
        List<Integer> missing = Route.without(partition.replicas(), partition.isr());
        List<Integer> eligible = Partitions.electableReplicas(partition);
        return gone.containsAll(missing.isEmpty() ? partition.replicas() : missing)
                || (partition.isOffline() && !eligible.isEmpty() && gone.containsAll(eligible));
    }

    /** Whether all of them were away when the plan was made, and have not been seen since. */
    boolean wereGoneBefore(Collection<Integer> brokers) {
        return goneBefore.containsAll(brokers) && brokers.stream().noneMatch(online::contains);
    }

    boolean isSteady(int node, Duration time) {
        return online.contains(node) && (!changedAt.containsKey(node) || now - changedAt.get(node) >= time.toNanos());
    }
}
