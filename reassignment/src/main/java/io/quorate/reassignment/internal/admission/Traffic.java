// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.admission;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * What is being copied into and out of each broker, and whether there is room for more. {@code StartDecision} fills one from the
 * reassignments in flight, for {@code Admission}; {@code LargeCopies} keeps its own. Not thread-safe.
 */
final class Traffic {
    private final Slots slots;
    private final Map<Integer, Double> in = new HashMap<>();
    private final Map<Integer, Double> out = new HashMap<>();
    private final Map<Integer, Long> bytesIn = new HashMap<>();
    private int partitions;
    private int withSmall;

    Traffic(Slots slots) {
        this.slots = slots;
    }

    /** Counts a partition: each new replica is a slot of its broker, and one of the leader that it is copied from. */
    void add(int leader, Collection<Integer> adding, long bytes) {
        withSmall++;
        partitions += Slots.weight(bytes) > 0 ? 1 : 0;
        for (int node : adding) {
            bytesIn.merge(node, Math.max(0, bytes), Long::sum);
            in.merge(node, slots.intoBroker().share(bytes), Double::sum);
            out.merge(leader, slots.outOfBroker().share(bytes), Double::sum);
        }
    }

    boolean hasRoom(int leader, Collection<Integer> adding, long bytes) {
        boolean isLarge = Slots.weight(bytes) > 0 && !adding.isEmpty();
        if (withSmall >= slots.withSmall() || (isLarge && partitions >= slots.partitions())) {
            return false;
        }
        double arriving = slots.intoBroker().share(bytes);
        for (int node : adding) {
            // A limit on bytes or on a leader's slots does not apply to an idle broker, because one replica or one
            // partition alone may exceed it.
            if ((arriving > 0
                            && in.getOrDefault(node, 0.0) + arriving
                                    > slots.intoBroker().replicas())
                    || (bytesIn(node) > 0 && bytesIn(node) > slots.bytesIntoBroker() - Math.max(0, bytes))) {
                return false;
            }
        }
        double needed = slots.outOfBroker().share(bytes) * adding.size();
        double leaving = out.getOrDefault(leader, 0.0);
        return needed == 0
                || leaving == 0
                || leaving + needed <= slots.outOfBroker().replicas();
    }

    /** How busy the busiest broker of a copy is, as a share of its slots. */
    double load(int leader, Collection<Integer> adding) {
        double load = adding.isEmpty()
                ? 0
                : out.getOrDefault(leader, 0.0) / slots.outOfBroker().replicas();
        for (int node : adding) {
            load = Math.max(
                    load, in.getOrDefault(node, 0.0) / slots.intoBroker().replicas());
        }
        return load;
    }

    /** How many slots of a leader are taken. */
    double sending(int leader) {
        return out.getOrDefault(leader, 0.0);
    }

    private long bytesIn(int node) {
        return bytesIn.getOrDefault(node, 0L);
    }
}
