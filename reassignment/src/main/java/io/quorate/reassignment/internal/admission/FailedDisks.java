// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.admission;

import io.quorate.cluster.LogDir;
import io.quorate.cluster.Partition;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.internal.moves.ObservedMove;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds the replicas and copies that are lost with a log dir while their broker stays online. A failed log dir does not list its replicas:
 * they are those that the broker's other log dirs lack. {@code MoveLoop} updates it, and {@code BrokerWatch} holds it. Not thread-safe.
 */
public final class FailedDisks {
    /** A new copy is in no log dir either, until its broker has created it. */
    private static final Duration CREATION_LAG = Duration.ofSeconds(10);

    /** The log dirs of the brokers that have a failed one. */
    private final Map<Integer, List<LogDir>> damaged = new HashMap<>();

    /** Kept after their cancellation, because a broker accepts no new copy of such a partition until it restarts. */
    private final Set<Copy> lost = new HashSet<>();

    private Map<Copy, Long> missingSince = Map.of();

    private record Copy(TopicPartition partition, int broker) {}

    /** Takes log dirs that have just been read. */
    public void update(Map<Integer, List<LogDir>> logDirs, List<ObservedMove> inFlight, long nanos) {
        damaged.putAll(logDirs);
        damaged.values()
                .removeIf(dirs -> dirs.stream().allMatch(dir -> dir.problem().isEmpty()));
        lost.removeIf(copy -> !lacks(copy.broker(), copy.partition()));
        Map<Copy, Long> missing = new HashMap<>();
        for (ObservedMove move : inFlight) {
            for (int broker : move.reassignment().adding()) {
                if (logDirs.containsKey(broker) && lacks(broker, move.name())) {
                    Copy copy = new Copy(move.name(), broker);
                    long since = missingSince.getOrDefault(copy, nanos);
                    missing.put(copy, since);
                    if (nanos - since >= CREATION_LAG.toNanos()) {
                        lost.add(copy);
                    }
                }
            }
        }
        missingSince = missing;
    }

    private boolean lacks(int broker, TopicPartition name) {
        List<LogDir> dirs = damaged.get(broker);
        return dirs != null && dirs.stream().allMatch(dir -> dir.size(name).isEmpty());
    }

    /** Returns the brokers whose replica is in a failed log dir. The last replica in sync may stay in the ISR, without a leader. */
    public List<Integer> lostReplicas(TopicPartition name, Partition partition) {
        return partition.replicas().stream()
                .filter(broker -> lacks(broker, name)
                        && (partition.isOffline() || !partition.isr().contains(broker)))
                .toList();
    }

    /** Returns whether a copy to this broker was lost, and the broker has not been repaired since. */
    public boolean lostCopy(TopicPartition name, int broker) {
        return lost.contains(new Copy(name, broker));
    }

    /** Returns the receivers for which {@link #lostCopy} holds. */
    List<Integer> lostCopies(TopicPartition name, Collection<Integer> receivers) {
        return receivers.stream().filter(broker -> lostCopy(name, broker)).toList();
    }

    /** Names the failed log dirs that may hold up a move in flight: those of its target, or of its last source. */
    public Optional<String> obstacle(ObservedMove move) {
        List<Integer> brokers = lostReplicas(move.name(), move.partition()).stream()
                .filter(broker -> move.partition().isOffline()
                        || move.reassignment().target().contains(broker))
                .filter(broker -> !move.reassignment().adding().contains(broker)
                        || missingSince.containsKey(new Copy(move.name(), broker)))
                .toList();
        return brokers.isEmpty() ? Optional.empty() : Optional.of(describe(move.name(), brokers));
    }

    static String describe(TopicPartition name, List<Integer> brokers) {
        return name + " is offline on " + Text.named("broker", brokers)
                + " because of a failed log dir (repair the disk, and restart its broker)";
    }
}
