// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.quorate.internal.text.Text;
import io.quorate.reassignment.internal.admission.BrokerWatch;
import io.quorate.reassignment.internal.moves.ObservedMove;
import io.quorate.reassignment.internal.moves.ProgressMeter;
import io.quorate.reassignment.internal.moves.Route;
import io.quorate.reassignment.progress.PartitionProgress;
import io.quorate.reassignment.progress.ReassignmentEvent;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Reports copies between brokers that are stuck, and explains why. It excuses those that are held back on purpose, or whose receiver
 * restarts. Not thread-safe. Used by {@link MoveLoop}.
 */
final class StallWatch {
    private static final String FEWER =
            ". Or copy fewer at a time: close the run, cancel its copies (Reassignments.cancel), and resume it"
                    + " with lower replicasIntoBroker and replicasOutOfBroker (AdmissionLimits)";

    private final RunContext context;
    private final ProgressMeter meter;
    private final Set<TopicPartition> reported = new HashSet<>();
    private final Map<TopicPartition, Complete> complete = new HashMap<>();
    private final CatchUpAdvice advice = new CatchUpAdvice();
    private OptionalLong windowLastClosedAt = OptionalLong.empty();
    private long growth;
    private long grownAt;

    /** When a copy was first and last seen as large as its leader's log. Writes hide that at some polls. */
    private record Complete(long first, long last) {}

    StallWatch(RunContext context, ProgressMeter meter) {
        this.context = context;
        this.meter = meter;
        this.grownAt = context.nanos();
    }

    /**
     * Reports each copy that has stopped gaining on its leader, once per stall. Reports nothing while the time window is closed, and for
     * {@code stalledAfter} after that: under the rate of a closed window, copies take turns and pause for long.
     */
    void poll(long now) {
        if (context.control().closedWindow().isPresent()) {
            windowLastClosedAt = OptionalLong.of(now);
            grownAt = now;
        } else if (meter.growth() != growth) {
            grownAt = now;
        }
        growth = meter.growth();
        Duration limit = context.limits().stalledAfter();
        // Track since when each copy has been complete, for describeIsrWait. Forget a copy that has not been observed
        // complete within the limit.
        complete.values().removeIf(seen -> now - seen.last() > limit.toNanos());
        meter.fullyCopiedPartitions()
                .forEach(name ->
                        complete.merge(name, new Complete(now, now), (before, _) -> new Complete(before.first(), now)));
        if (windowLastClosedAt.isPresent() && now - windowLastClosedAt.getAsLong() < limit.toNanos()) {
            return;
        }
        Set<TopicPartition> stalled = new HashSet<>();
        for (PartitionProgress copy : meter.notGainedFor(limit)) {
            stalled.add(copy.partition());
            if (reported.add(copy.partition())) {
                context.reporter().report(new ReassignmentEvent.Stalled(copy));
            }
        }
        // A copy that gains again is reported anew at its next stall.
        reported.retainAll(stalled);
    }

    /** Leaves out a time in which the run did not see the cluster. */
    void excuse(long nanos) {
        grownAt = Math.min(grownAt + nanos, context.nanos());
    }

    /**
     * Returns how old the sizes may get without causing a stall. Empty if a stall is near: the run then needs a full poll, because the
     * cluster's health may excuse the stall.
     */
    Optional<Duration> maxSizeAge(long now) {
        Duration third = Collections.min(List.of(
                        context.limits().stalledAfter(), context.control().stallTimeout()))
                .dividedBy(3);
        return now - grownAt < 2 * third.toNanos() ? Optional.of(third) : Optional.empty();
    }

    Optional<String> describeFallingBehind(Set<Integer> online) {
        Map<PartitionProgress, Double> behind = meter.behindFor(context.limits().stalledAfter(), online);
        behind.keySet().removeIf(copy -> complete.containsKey(copy.partition()));
        return advice.describe(context, behind, meter.sharesBroker(behind.keySet()) ? FEWER : "");
    }

    /** Explains a move whose copy has long been complete. It grows with its producers and has no lag, so it does not look stalled. */
    Optional<String> describeIsrWait(ObservedMove move, Set<Integer> online) {
        Complete seen = complete.get(move.name());
        if (seen == null
                || seen.last() - seen.first() < context.limits().stalledAfter().toNanos()) {
            return Optional.empty();
        }
        List<Integer> target = move.reassignment().target();
        List<Integer> outside = Route.without(target, move.partition().isr());
        return outside.isEmpty() || !online.containsAll(outside)
                ? Optional.empty()
                : Optional.of(move.name() + " has been copied, but waits for " + Text.named("broker", outside)
                        + " to join its ISR. On Kafka 2.7 and 2.8, its leader may have lost that change (KAFKA-12686):"
                        + " submit its target " + target + " again with Admin.alterPartitionReassignments");
    }

    /** Whether a new replica has yet to join the ISR. A step that only removes replicas copies nothing. */
    static boolean isCopying(ObservedMove move) {
        return !move.partition().isr().containsAll(move.reassignment().adding());
    }

    /** Describes a reassignment in flight. If it has nothing to copy, it names the lagging replicas for which Kafka holds it. */
    static String describeReassignment(ObservedMove move) {
        List<Integer> target = move.reassignment().target();
        List<Integer> lagging = Route.without(target, move.partition().isr());
        return move.name() + " is being reassigned to " + target
                + (isCopying(move) || lagging.isEmpty()
                        ? ""
                        : ", and waits for " + Text.named("broker", lagging) + " to join its ISR");
    }

    /** Names the offline brokers that stay in partitions in flight. */
    static Optional<String> offlineReplicas(List<ObservedMove> inFlight, Set<Integer> online) {
        List<Integer> offline = inFlight.stream()
                .flatMap(move -> move.route().to().stream().filter(move.route().from()::contains))
                .filter(node -> !online.contains(node))
                .distinct()
                .sorted()
                .toList();
        return offline.isEmpty()
                ? Optional.empty()
                : Optional.of("before Kafka 4.3, moves wait for their replicas on offline "
                        + Text.named("broker", offline) + ": start them, or name all lost brokers in one Decommission");
    }

    /** Whether a receiver is away and within its grace. That counts from the last growth, so a crash loop is not waited for forever. */
    boolean awaitsRestart(BrokerWatch brokers, long now) {
        return meter.received().keySet().stream()
                .anyMatch(node -> !brokers.online().contains(node)
                        && now - grownAt < brokers.grace(node).toNanos());
    }
}
