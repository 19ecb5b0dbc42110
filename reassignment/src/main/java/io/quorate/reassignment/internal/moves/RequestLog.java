// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.moves;

import io.quorate.cluster.OngoingReassignment;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * The reassignments and cancellations that a run has requested. Kafka does not say who started a reassignment, so this is how a run tells
 * its own work from that of other clients. A request counts from just before it is sent, because its answer may be lost. {@code RunHistory}
 * rebuilds the log from the journal.
 *
 * <p>Not thread-safe.
 */
public final class RequestLog {
    private final Map<TopicPartition, List<Request>> requests = new HashMap<>();
    private final ReplicaOrders orders = new ReplicaOrders();

    /**
     * A request, with the replicas that the partition has once Kafka has carried it out.
     *
     * @param mayBeInFlight false for a cancellation, and for a reassignment that is known to have ended
     */
    private record Request(boolean mayBeInFlight, List<Integer> replicas) {}

    /** Returns the order of replicas before each partition's latest step. */
    public ReplicaOrders orders() {
        return orders;
    }

    public void recordReassignment(TopicPartition partition, List<Integer> target) {
        add(partition, new Request(true, target));
    }

    public void recordCancellation(TopicPartition partition, List<Integer> remainingReplicas) {
        add(partition, new Request(false, remainingReplicas));
    }

    /** From now on, the requests so far identify no reassignment in flight. They still say where the run has put the replicas. */
    public void recordThatNothingIsInFlight() {
        requests.values().forEach(all -> all.replaceAll(request -> new Request(false, request.replicas())));
    }

    /** Appends the requests of another log, which were made after those of this one. */
    public void addAll(RequestLog later) {
        later.requests.forEach((partition, all) -> List.copyOf(all).forEach(request -> add(partition, request)));
        orders.addAll(later.orders);
    }

    private void add(TopicPartition partition, Request request) {
        List<Request> all = requests.computeIfAbsent(partition, _ -> new ArrayList<>(1));
        // A repeated request only moves to the end, so that retries do not make the log grow.
        all.remove(request);
        all.add(request);
    }

    public void clear() {
        requests.clear();
        orders.clear();
    }

    /**
     * Whether a reassignment in flight has a target that the run has requested. A wedged reassignment, which adds and removes the same
     * broker, has lost its target. It counts if the run has requested the replicas that it adds.
     */
    public boolean hasRequested(OngoingReassignment found) {
        boolean isWedged = !Collections.disjoint(found.adding(), found.removing());
        return of(found.partition()).stream()
                .filter(Request::mayBeInFlight)
                .anyMatch(request -> isWedged
                        ? request.replicas().containsAll(found.adding())
                        : Route.same(request.replicas(), found.target()));
    }

    /** Whether one of the run's requests leaves the partition on these brokers, in any order. */
    public boolean leadsTo(TopicPartition partition, List<Integer> replicas) {
        return of(partition).stream().anyMatch(request -> Route.same(request.replicas(), replicas));
    }

    /** Returns the replicas that the latest request gives the partition; empty if the run has requested nothing for it. */
    public Optional<List<Integer>> latestReplicas(TopicPartition partition) {
        List<Request> all = of(partition);
        return all.isEmpty() ? Optional.empty() : Optional.of(all.getLast().replicas());
    }

    private List<Request> of(TopicPartition partition) {
        return requests.getOrDefault(partition, List.of());
    }
}
