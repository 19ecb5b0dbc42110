// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.ending;

import io.quorate.cluster.ClusterState;
import io.quorate.observe.Section;
import io.quorate.reassignment.internal.disk.DiskSpace;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.internal.moves.Route;
import io.quorate.reassignment.internal.run.RunContext;
import io.quorate.reassignment.internal.run.RunControl;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Waits until disks show the space that a {@code RelieveDisks} run has freed. Kafka deletes a moved replica late, and until then it cannot
 * be told from other files: the goal check would fail, and the next plan would move as much again. {@code PlacementCheck} calls it.
 */
record ReplicaDeletion(RunContext context, double maxUsage) {
    private static final String ACTIVITY = "waiting for Kafka to delete moved replicas";
    private static final String DELAY = "log.segment.delete.delay.ms";
    private static final long DEFAULT_DELAY_MS = 60_000;

    /** Deleting takes time, and a broker deletes nothing in its first 30 s. */
    private static final long MARGIN_MS = 30_000;

    void await(MoveTable table) {
        List<Integer> sources = IntStream.range(0, table.size())
                .mapToObj(table::route)
                .flatMap(route -> Route.without(route.from(), route.to()).stream())
                .distinct()
                .toList();
        if (sources.isEmpty() || areRelieved(sources)) {
            return;
        }
        RunControl control = context.control();
        long began = context.nanos();
        long delay =
                control.retryUntilAnswered(ACTIVITY, () -> delayMillis(sources)).orIfStopped(0L);
        context.reporter().reportHolding(List.of(ACTIVITY + " (" + DELAY + "=" + delay + ")"));
        control.retry(
                Integer.MAX_VALUE,
                () -> areRelieved(sources),
                relieved -> relieved
                        || control.requested() != null
                        || Duration.ofNanos(context.nanos() - began).toMillis() - MARGIN_MS > delay);
        context.reporter().reportHolding(List.of());
    }

    private boolean areRelieved(List<Integer> sources) {
        return context.control()
                .retryUntilAnswered(
                        ACTIVITY, () -> observe(Section.LOG_DIRS).logDirs().orElse(Map.of()))
                .map(dirs -> dirs.keySet().containsAll(sources)
                        && sources.stream()
                                .flatMap(broker -> dirs.getOrDefault(broker, List.of()).stream())
                                .allMatch(dir -> DiskSpace.of(dir).roomUpTo(maxUsage) >= 0))
                .orIfStopped(false);
    }

    /** Assumes Kafka's default if the configs may not be read. */
    private long delayMillis(List<Integer> sources) {
        return observe(Section.BROKER_CONFIGS).brokerConfigs().orElse(Map.of()).entrySet().stream()
                .filter(broker -> sources.contains(broker.getKey()))
                .mapToLong(broker -> broker.getValue()
                        .value(DELAY)
                        .map(text -> Long.parseLong(text.strip()))
                        .orElse(DEFAULT_DELAY_MS))
                .max()
                .orElse(DEFAULT_DELAY_MS);
    }

    private ClusterState observe(Section section) {
        return context.gateway().observe(Set.of(section), name -> false);
    }
}
