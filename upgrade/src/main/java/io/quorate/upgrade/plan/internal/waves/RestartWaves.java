// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.waves;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.plan.Parallelism;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.RoundCount;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Groups brokers into waves that can restart together, to shorten a rolling restart.
 *
 * <p>A wave is safe if every partition keeps the in-sync replicas that the {@link RestartPolicy} requires. Finding the fewest waves is a
 * hard hypergraph coloring problem, so this class runs two greedy passes and uses the better result. The first pass takes the brokers in
 * rack order. The second pass starts with the most constrained brokers. Racks are only a hint: every wave is checked against the actual
 * replica assignment.
 *
 * @param waves the waves; each wave is a list of broker ids in ascending order
 * @param count the number of waves and its lower bound
 */
public record RestartWaves(List<List<Integer>> waves, RoundCount count) {
    /** Copies the waves. */
    public RestartWaves {
        waves = waves.stream().map(List::copyOf).toList();
    }

    /**
     * Finds the waves, assuming that every replica is in sync.
     *
     * @param state the cluster state, which must include brokers, topics and topic configs
     * @param brokers the brokers to restart
     * @param policy the safety policy for stopping nodes
     * @param parallelism how many brokers may be down at the same time
     * @return the waves; each broker is in exactly one wave
     */
    public static RestartWaves of(
            ClusterState state, Set<Integer> brokers, RestartPolicy policy, Parallelism parallelism) {
        int[] ids = new TreeSet<>(brokers).stream().mapToInt(Integer::intValue).toArray();
        Map<Integer, String> racks = racks(state);
        if (parallelism.maxNodes() == 1 || ids.length < 2) {
            List<List<Integer>> single =
                    new TreeSet<>(brokers).stream().map(List::of).toList();
            return new RestartWaves(single, new RoundCount(single.size(), single.size(), "one node at a time"));
        }
        WaveConstraints constraints = WaveConstraints.of(state, ids, policy);
        Function<Integer, Optional<String>> rackAt = position -> Optional.ofNullable(racks.get(ids[position]));
        List<Integer> byRack = sortedPositions(
                ids, Comparator.comparing(position -> rackAt.apply(position).orElse("")));
        List<Integer> byDegree = sortedPositions(
                ids, Comparator.comparingInt((Integer position) -> -constraints.conflictCount(position)));
        // Fill the waves greedily in two orders, by rack and with the most conflicts first, and keep the order that
        // needs fewer waves. A position is an index into ids.
        List<List<Integer>> best = fillWavesGreedily(constraints, byRack, parallelism, rackAt);
        List<List<Integer>> other = fillWavesGreedily(constraints, byDegree, parallelism, rackAt);
        List<List<Integer>> waves = (other.size() < best.size() ? other : best)
                .stream()
                        .map(wave -> wave.stream()
                                .map(position -> ids[position])
                                .sorted()
                                .toList())
                        .toList();
        return new RestartWaves(waves, countWithLowerBound(waves.size(), constraints, ids, racks, parallelism));
    }

    private static List<Integer> sortedPositions(int[] ids, Comparator<Integer> order) {
        List<Integer> positions = new ArrayList<>();
        for (int i = 0; i < ids.length; i++) {
            positions.add(i);
        }
        positions.sort(order);
        return positions;
    }

    private static List<List<Integer>> fillWavesGreedily(
            WaveConstraints constraints,
            List<Integer> order,
            Parallelism parallelism,
            Function<Integer, Optional<String>> rackAt) {
        List<List<Integer>> waves = new ArrayList<>();
        List<Integer> left = order;
        WaveConstraints.WaveCandidate together = constraints.newWaveCandidate();
        while (!left.isEmpty()) {
            together.clear();
            List<Integer> wave = new ArrayList<>();
            List<Integer> later = new ArrayList<>();
            for (int position : left) {
                if (wave.size() < parallelism.maxNodes()
                        && (wave.isEmpty() || mayShare(rackAt, wave.getFirst(), position, parallelism))
                        && together.tryAdd(position)) {
                    wave.add(position);
                } else {
                    later.add(position);
                }
            }
            waves.add(wave);
            left = later;
        }
        return waves;
    }

    private static boolean mayShare(
            Function<Integer, Optional<String>> rackAt, int first, int second, Parallelism parallelism) {
        return parallelism.spread() == Parallelism.Spread.ACROSS_RACKS
                || (rackAt.apply(first).isPresent() && rackAt.apply(first).equals(rackAt.apply(second)));
    }

    private static RoundCount countWithLowerBound(
            int found, WaveConstraints constraints, int[] ids, Map<Integer, String> racks, Parallelism parallelism) {
        int max = parallelism.maxNodes();
        int byCap = (ids.length + max - 1) / max;
        String cap = ids.length + " brokers, at most " + max + " at a time";
        if (parallelism.spread() == Parallelism.Spread.WITHIN_ONE_RACK) {
            Map<String, Integer> sizes = new TreeMap<>();
            for (int id : ids) {
                String rack = racks.get(id);
                // A broker without a rack shares its wave with nobody.
                sizes.merge(rack == null ? "\u0000" + id : rack, 1, Integer::sum);
            }
            byCap = sizes.values().stream()
                    .mapToInt(size -> (size + max - 1) / max)
                    .sum();
            cap += ", " + Text.count(sizes.size(), "rack") + " in sequence";
        }
        return byCap > constraints.minWaves()
                ? new RoundCount(found, byCap, cap)
                : new RoundCount(found, constraints.minWaves(), constraints.minWavesReason());
    }

    private static Map<Integer, String> racks(ClusterState state) {
        return state.brokers().orElse(List.of()).stream()
                .filter(broker -> broker.rack() != null)
                .collect(Collectors.toMap(
                        Broker::nodeId, broker -> java.util.Objects.requireNonNull(broker.rack()), (a, b) -> a));
    }
}
