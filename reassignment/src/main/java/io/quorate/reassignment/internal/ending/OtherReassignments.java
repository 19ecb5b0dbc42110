// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.ending;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.internal.text.Text;
import io.quorate.observe.Section;
import io.quorate.reassignment.internal.moves.ProgressMeter;
import io.quorate.reassignment.internal.moves.Route;
import io.quorate.reassignment.internal.run.RunContext;
import io.quorate.reassignment.internal.run.RunControl;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Waits for reassignments of other clients on which the goal depends, for as long as their replicas grow. {@code BrokerDrain},
 * {@code LogDirDrain} and {@code PlacementCheck} use it. Not thread-safe.
 */
final class OtherReassignments {
    /** Sizes cost the brokers more than the list of reassignments. */
    private static final Duration SIZES_EVERY = Duration.ofSeconds(2);

    private final RunContext context;
    private final Predicate<OngoingReassignment> relevant;
    private Map<Integer, List<LogDir>> logDirs = Map.of();
    private long sizesReadAt;

    OtherReassignments(RunContext context, Predicate<OngoingReassignment> relevant) {
        this.context = context;
        this.relevant = relevant;
        this.sizesReadAt = context.nanos();
    }

    void await(String activity) {
        context.control().until(activity, context.reporter()::reportHolding, this::poll);
        context.reporter().reportHolding(List.of());
    }

    private RunControl.PollResult poll() {
        boolean withSizes = context.nanos() - sizesReadAt >= SIZES_EVERY.toNanos();
        ClusterState state = context.gateway()
                .observe(
                        withSizes ? Set.of(Section.REASSIGNMENTS, Section.LOG_DIRS) : Set.of(Section.REASSIGNMENTS),
                        name -> false);
        if (withSizes) {
            sizesReadAt = context.nanos();
            logDirs = state.logDirs().orElse(logDirs);
        }
        List<String> missing = RunControl.describeGapsOrHalt(state.reassignments());
        long bytes = 0;
        for (OngoingReassignment found : state.reassignments().orElse(List.of())) {
            if (relevant.test(found)) {
                List<Integer> offline = Route.without(found.adding(), state.onlineBrokers());
                missing.add(
                        found.partition() + " is being reassigned to " + found.target() + " by another client"
                                + (offline.isEmpty()
                                        ? ""
                                        : ", and waits for offline " + Text.named("broker", offline)
                                                + ": if that is lost, cancel the reassignment (Reassignments.cancel), and plan again"));
                bytes += found.adding().stream()
                        .mapToLong(node -> ProgressMeter.replicaSize(logDirs, node, found.partition()))
                        .sum();
            }
        }
        if (!missing.isEmpty()) {
            context.claims().hold(List.of(), state.onlineBrokers(), context);
        }
        // The bytes are part of the progress mark, so that growing replicas keep the stall timeout from running out.
        return new RunControl.PollResult(missing, List.of(missing, bytes), Optional.empty())
                .causedByGapsOf(state.reassignments());
    }
}
