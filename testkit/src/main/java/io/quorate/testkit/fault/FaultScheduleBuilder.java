// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.fault;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestNode;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Builds a {@link FaultSchedule}, a reproducible sequence of random faults for a test cluster. */
public final class FaultScheduleBuilder {
    private final long seed;
    private Set<FaultKind> kinds = EnumSet.of(FaultKind.KILL, FaultKind.STOP, FaultKind.PAUSE);
    private int disturbedAtMost = 1;
    private Duration length = Duration.ofMinutes(1);
    private Duration shortest = Duration.ofSeconds(1);
    private Duration longest = Duration.ofSeconds(5);
    private Duration pause = Duration.ofSeconds(2);

    FaultScheduleBuilder(long seed) {
        this.seed = seed;
    }

    /**
     * Sets the kinds of fault to choose from. The defaults are {@code KILL}, {@code STOP} and {@code PAUSE}, which do not need a cluster
     * built with {@code links()}.
     *
     * @param first one kind
     * @param more other kinds
     * @return this builder
     */
    public FaultScheduleBuilder kinds(FaultKind first, FaultKind... more) {
        kinds = EnumSet.of(first, more);
        return this;
    }

    /**
     * Sets how many nodes may be affected at once. A node counts as affected until the cluster has recovered from the fault on that node.
     * The default is 1. A three-node cluster survives one affected node without losing acknowledged records.
     *
     * @param nodes the maximum number of affected nodes; must be at least 1
     * @return this builder
     */
    public FaultScheduleBuilder disturbedAtMost(int nodes) {
        if (nodes < 1) {
            throw new IllegalArgumentException("A schedule must disturb at least 1 node, found " + nodes);
        }
        disturbedAtMost = nodes;
        return this;
    }

    /**
     * Sets the total duration of the schedule. The default is one minute.
     *
     * @param newLength the time by which the last fault is scheduled to be undone
     * @return this builder
     */
    public FaultScheduleBuilder over(Duration newLength) {
        length = positive("The length of a schedule", newLength);
        return this;
    }

    /**
     * Sets how long a fault lasts. By default, a fault lasts from 1 to 5 seconds.
     *
     * @param newShortest the minimum duration
     * @param newLongest the maximum duration
     * @return this builder
     */
    public FaultScheduleBuilder lasting(Duration newShortest, Duration newLongest) {
        if (newLongest.compareTo(newShortest) < 0) {
            throw new IllegalArgumentException(
                    "The longest duration of a fault, " + newLongest + ", is less than the shortest, " + newShortest);
        }
        shortest = positive("The duration of a fault", newShortest);
        longest = newLongest;
        return this;
    }

    /**
     * Sets the pause between two faults on a node. The default is 2 seconds.
     *
     * @param newPause the minimum pause
     * @return this builder
     */
    public FaultScheduleBuilder pause(Duration newPause) {
        pause = positive("The pause between faults", newPause);
        return this;
    }

    private static Duration positive(String what, Duration duration) {
        if (duration.toMillis() < 1) {
            throw new IllegalArgumentException(what + " must be at least 1 ms, found " + duration);
        }
        return duration;
    }

    /**
     * Generates the schedule for the nodes of a cluster.
     *
     * @param cluster the cluster whose nodes may be targeted
     * @return the schedule
     */
    public FaultSchedule steps(TestCluster cluster) {
        return steps(cluster.nodes().stream().map(TestNode::nodeId).collect(Collectors.toSet()));
    }

    /**
     * Generates the schedule for the given nodes.
     *
     * @param nodeIds the nodes that may be targeted; at least one
     * @return the schedule
     */
    public FaultSchedule steps(Set<Integer> nodeIds) {
        if (nodeIds.isEmpty()) {
            throw new IllegalArgumentException("A schedule needs at least one node that it can disturb");
        }
        return new FaultSchedule(this, new TreeSet<>(nodeIds));
    }

    long seed() {
        return seed;
    }

    Set<FaultKind> kinds() {
        return kinds;
    }

    int disturbedAtMost() {
        return disturbedAtMost;
    }

    Duration length() {
        return length;
    }

    Duration shortest() {
        return shortest;
    }

    Duration longest() {
        return longest;
    }

    Duration pause() {
        return pause;
    }
}
