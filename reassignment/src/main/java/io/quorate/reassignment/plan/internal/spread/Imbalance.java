// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import io.quorate.reassignment.plan.BalanceWeight;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** How uneven a placement is, in order of priority. It keeps the planner from changing a cluster for a gain that is too small to matter. */
final class Imbalance {
    /** A broker must get this much of its share closer to its band. */
    private static final double NOTICEABLE = 0.02;

    /** A broker that gets this much of its share of replicas was worth a plan, whatever else got a little worse. */
    private static final double FILLED = 0.25;

    /** The number of {@link ConcentratedTopics}. */
    final int concentrated;

    private final long topics;
    private final double counts;
    private final List<double[]> distances;
    /** How much of its share of replicas the emptiest broker lacks. */
    private final double lacking;
    /** How far the fullest broker is above its band, where the request balances bytes. */
    private final double overfull;

    private Imbalance(long topics, double counts, List<Load> loads, double lacking, double overfull, int concentrated) {
        this.concentrated = concentrated;
        this.overfull = overfull;
        this.lacking = lacking;
        this.topics = topics;
        this.counts = counts;
        this.distances = loads.stream().map(Load::distances).toList();
    }

    /** What only copies can improve, once the leaders are as good as they can be without. */
    static Imbalance ofReplicas(Layout layout, Objective objective) {
        List<Load> loads = new ArrayList<>(objective.traffic);
        loads.add(objective.disk);
        if (!objective.evenReplicas) {
            loads.add(objective.replicaCount);
        }
        return new Imbalance(
                objective.spreadsTopics ? layout.replicaPenalty() : 0,
                objective.evenReplicas ? objective.replicaCount.penalty() : 0,
                loads,
                objective.spreadsTopics
                        ? -Arrays.stream(objective.replicaCount.distances())
                                .min()
                                .orElse(0)
                        : 0,
                layout.task.request.weight() == BalanceWeight.BYTES
                        ? Arrays.stream(objective.disk.distances()).max().orElse(0)
                        : 0,
                ConcentratedTopics.of(layout, objective).size());
    }

    /** Sizes do not count: they are only a hint of traffic, and they change all the time. */
    static Imbalance ofLeaders(Layout layout, Objective objective) {
        return new Imbalance(
                objective.spreadsTopics ? layout.leaderPenalty() : 0,
                objective.evenLeaders ? objective.leaderCount.penalty() : 0,
                objective.traffic,
                0,
                0,
                0);
    }

    boolean isClearlyLessThan(Imbalance before, int partitions) {
        if (before.lacking - lacking > FILLED) {
            return true;
        }
        if (overfull > before.overfull + NOTICEABLE) {
            return false;
        }
        if (concentrated < before.concentrated) {
            return true;
        }
        // The search is not exact, and may find a few more in a large cluster each time that it runs.
        int noise = partitions / 500;
        if (Math.abs(topics - before.topics) > noise) {
            return topics < before.topics;
        }
        if (Math.abs(counts - before.counts) > noise) {
            return counts < before.counts;
        }
        // The first load is the one that the request is about, and its hottest broker must not get hotter.
        if (!distances.isEmpty() && peak() > before.peak() + NOTICEABLE) {
            return false;
        }
        double gain = 0;
        for (int load = 0; load < distances.size(); load++) {
            gain += norm(before.distances.get(load)) - norm(distances.get(load));
        }
        return gain > NOTICEABLE;
    }

    /** Whether evening out this load alone could justify a plan. */
    static boolean isNoticeable(Load load) {
        return norm(load.distances()) > NOTICEABLE;
    }

    private double peak() {
        return Arrays.stream(distances.get(0)).max().orElse(0);
    }

    private static double norm(double[] distances) {
        return Math.sqrt(
                Arrays.stream(distances).map(distance -> distance * distance).sum());
    }
}
