// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.admission;

import io.quorate.cluster.LogDir;
import io.quorate.internal.text.Text;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Whether a broker has room for one more replica. A broker chooses the log dir by counting replicas, not bytes, so the
 * fullest one must have the room. It passes over those that are cordoned, unless all are ({@code LogManager.nextLogDirs} of
 * 4.3.1). A full log dir goes offline with everything in it.
 */
public final class DiskRoom {
    private DiskRoom() {}

    /** As below, but if the plan has {@code chosen} a log dir that accepts replicas, only that one needs the room. */
    static Optional<String> refusal(
            int node, long bytes, long onTheWay, Map<Integer, List<LogDir>> dirs, Optional<String> chosen) {
        List<LogDir> target = dirs.getOrDefault(node, List.of()).stream()
                .filter(dir ->
                        chosen.equals(Optional.of(dir.path())) && dir.problem().isEmpty() && !dir.cordoned())
                .toList();
        return refusal(node, bytes, onTheWay, target.isEmpty() ? dirs : Map.of(node, target));
    }

    /**
     * Decides.
     *
     * @param node the broker
     * @param bytes the size of the replica
     * @param onTheWay what is being copied to the broker already
     * @param dirs the log dirs of all brokers that told
     * @return why it is not to be copied there; empty if it may be, which is so, too, where brokers are too old to tell
     */
    static Optional<String> refusal(int node, long bytes, long onTheWay, Map<Integer, List<LogDir>> dirs) {
        List<LogDir> own = dirs.get(node);
        if (own == null) {
            return Optional.of("broker " + node + " has not reported the free space of its log dirs");
        }
        boolean allCordoned = own.stream().allMatch(LogDir::cordoned);
        OptionalLong usable = own.stream()
                .filter(dir -> dir.problem().isEmpty() && (allCordoned || !dir.cordoned()))
                .flatMap(dir -> dir.space().stream())
                .mapToLong(LogDir.Space::usableBytes)
                .min();
        // What others write meanwhile needs room, too: a tenth, and as much again as the replica itself.
        long needed = onTheWay + bytes;
        needed += Math.max(bytes, needed / 10);
        if (usable.isPresent() && usable.getAsLong() < needed) {
            return Optional.of("broker " + node + " has a log dir with " + Text.bytes(usable.getAsLong())
                    + " free, but needs " + Text.bytes(needed) + " for a replica of " + Text.bytes(bytes) + " and "
                    + Text.bytes(onTheWay) + " in flight");
        }
        if (!own.isEmpty() && own.stream().allMatch(dir -> dir.problem().isPresent())) {
            return Optional.of("broker " + node + " has no working log dir");
        }
        return Optional.empty();
    }
}
