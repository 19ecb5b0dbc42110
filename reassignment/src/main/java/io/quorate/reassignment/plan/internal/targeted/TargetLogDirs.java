// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.targeted;

import io.quorate.internal.text.Text;
import io.quorate.reassignment.internal.disk.DiskSpace;
import io.quorate.reassignment.plan.LogDirRoom;
import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.PlanProblem;
import io.quorate.reassignment.plan.PlanWarning;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.TargetReplicas;
import io.quorate.reassignment.plan.internal.placement.IncomingBytes;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks the log dirs that an explicit target names, for {@link TargetPlacement}.
 *
 * <p>It refuses only what cannot succeed: a copy into a cordoned log dir, and more data than a log dir can hold after the target's other
 * moves have freed space in it. A log dir that only gets nearly full causes a warning, because a run starts each copy when it fits.
 */
final class TargetLogDirs {
    /** What the target moves into and out of one log dir. */
    private static final class Change {
        final List<String> arrivingPartitions = new ArrayList<>();
        long arrivingBytes;
        long leavingBytes;
    }

    private final ReplicaMap cluster;
    /** By broker index, then by log dir index. */
    private final List<List<Change>> changes;
    /** By broker index: the bytes of the new replicas whose log dir the broker chooses. */
    private final long[] undirectedBytes;

    private boolean areAllInPlace = true;

    TargetLogDirs(ReplicaMap cluster) {
        this.cluster = cluster;
        this.changes = cluster.brokers().stream()
                .map(broker ->
                        broker.logDirs().stream().map(dir -> new Change()).toList())
                .toList();
        this.undirectedBytes = new long[changes.size()];
    }

    /** Records the target of the partition with this cluster-wide index. Unknown brokers and log dirs are left to the caller to report. */
    void add(int partition, TargetReplicas target) {
        List<Integer> current = cluster.replicas(partition);
        long size = Math.max(0, cluster.size(partition));
        for (int position = 0; position < current.size(); position++) {
            if (!target.replicas().contains(current.get(position))) {
                addLeaving(cluster.firstSlot(partition) + position, size);
            }
        }
        for (int position = 0; position < target.replicas().size(); position++) {
            int nodeId = target.replicas().get(position);
            int broker = cluster.brokerIndex(nodeId);
            if (broker < 0) {
                continue;
            }
            int slot = current.contains(nodeId) ? cluster.firstSlot(partition) + current.indexOf(nodeId) : -1;
            String path = target.logDirs().isEmpty()
                    ? TargetReplicas.ANY_LOG_DIR
                    : target.logDirs().get(position);
            if (!path.equals(TargetReplicas.ANY_LOG_DIR)) {
                addNamedLogDir(partition, broker, slot, path);
            } else if (slot < 0) {
                undirectedBytes[broker] += size;
            }
        }
    }

    /** Records one replica whose log dir the target names. Its {@code slot} is -1 if it is new. */
    private void addNamedLogDir(int partition, int broker, int slot, String path) {
        int dir = cluster.brokers().get(broker).logDirs().stream()
                .map(LogDirRoom::path)
                .toList()
                .indexOf(path);
        if (dir >= 0 && slot >= 0 && currentLogDir(slot) == dir) {
            return;
        }
        areAllInPlace = false;
        boolean mayBeThereAlready = slot >= 0 && currentLogDir(slot) < 0 && !cluster.isInFailedLogDir(slot);
        if (dir < 0 || mayBeThereAlready) {
            return;
        }
        long size = Math.max(0, cluster.size(partition));
        Change change = changes.get(broker).get(dir);
        change.arrivingPartitions.add(cluster.name(partition).toString());
        change.arrivingBytes += size;
        if (slot >= 0) {
            addLeaving(slot, size);
        }
    }

    private void addLeaving(int slot, long size) {
        if (currentLogDir(slot) >= 0) {
            changes.get(cluster.brokerAt(slot)).get(currentLogDir(slot)).leavingBytes += size;
        }
    }

    /** The index of a replica's log dir, or -1. The map need not record it for a broker that has only one working log dir. */
    private int currentLogDir(int slot) {
        boolean isInOnlyLogDir = changes.get(cluster.brokerAt(slot)).size() == 1 && !cluster.isInFailedLogDir(slot);
        return isInOnlyLogDir ? 0 : cluster.logDirAt(slot);
    }

    /** Whether every replica whose log dir the target names is known to be in that log dir. */
    boolean areAllInPlace() {
        return areAllInPlace;
    }

    void check(List<PlanProblem> problems, List<PlanWarning> warnings) {
        List<String> nearlyFull = new ArrayList<>();
        for (int index = 0; index < changes.size(); index++) {
            PlacementBroker broker = cluster.brokers().get(index);
            for (int dir = 0; dir < broker.logDirs().size(); dir++) {
                Change change = changes.get(index).get(dir);
                if (change.arrivingPartitions.isEmpty()) {
                    continue;
                }
                LogDirRoom room = broker.logDirs().get(dir);
                DiskSpace disk = IncomingBytes.diskSpaceOf(room);
                if (room.cordoned()) {
                    problems.add(new PlanProblem.UnusableBroker(
                            broker.id(),
                            "cannot receive " + Text.list(change.arrivingPartitions) + " in log dir " + room.path()
                                    + ", because it is cordoned. Uncordon it, or choose another log dir."));
                } else if (change.arrivingBytes - change.leavingBytes > disk.free()) {
                    problems.add(new PlanProblem.NoRoom(
                            broker.id(),
                            "its log dir " + room.path() + " would receive " + Text.bytes(change.arrivingBytes)
                                    + ", but has " + Text.bytes(disk.free())
                                    + " free. Choose another log dir, or free disk space. If these copies are already"
                                    + " under way, plan again when they have ended."));
                } else if (change.arrivingBytes + undirectedBytes[index] > Math.min(disk.spare(), disk.free())) {
                    nearlyFull.add(room.path() + " of broker " + broker.id());
                }
            }
        }
        if (!nearlyFull.isEmpty()) {
            warnings.add(
                    new PlanWarning(
                            PlanWarning.Kind.SIZES,
                            "The target may fill log dirs beyond " + Math.round(100 * DiskSpace.HIGH_USAGE) + " %: "
                                    + Text.list(nearlyFull)
                                    + ". A run waits with a copy that does not fit. Choose other log dirs, or free disk space."));
        }
    }
}
