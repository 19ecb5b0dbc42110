// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.error.JournalException;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.observe.ClusterObservationException;
import io.quorate.observe.Section;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.internal.moves.Ongoing;
import io.quorate.reassignment.internal.moves.ReplicaOrders;
import io.quorate.reassignment.internal.moves.Route;
import io.quorate.reassignment.internal.run.ClusterGateway.FactorChange;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives partitions the order of replicas back that a cancellation has changed (see {@link ReplicaOrders}). A poll notes what is due, and
 * sends it in one request after its cancellations. An order is due only once the cancellation is certain, because the same request would
 * start a copy if the reassignment had completed instead. A refusal causes a warning. It ends no run, but shows in its result.
 *
 * <p>Not thread-safe.
 */
public final class OrderRestoration {
    private static final Logger LOGGER = LoggerFactory.getLogger(OrderRestoration.class);
    private static final int MAX_FAILURES = 5;
    private static final int MAX_POLLS_AFTER_CORDONS = 200;

    private final ClusterGateway gateway;
    private final ReplicaOrders orders;
    private final Consumer<String> warnings;
    private final Map<TopicPartition, List<Integer>> unrestored;
    private final Map<TopicPartition, List<Integer>> due = new LinkedHashMap<>();
    private final Map<TopicPartition, Integer> failures = new HashMap<>();
    private final Set<TopicPartition> givenUp = new HashSet<>();

    /** What follows if Kafka rejects an order because of a cordon. */
    private enum OnCordon {
        POSTPONE,
        TRY_AGAIN,
        WARN
    }

    public OrderRestoration(ClusterGateway gateway, ReplicaOrders orders, Consumer<String> warnings) {
        this(gateway, orders, warnings, new HashMap<>());
    }

    /** Creates a restoration that reports to a running run. */
    public OrderRestoration(RunContext context, ReplicaOrders orders) {
        this(
                context.gateway(),
                orders,
                context.reporter()::alert,
                context.reporter().unrestoredOrders());
    }

    private OrderRestoration(
            ClusterGateway gateway,
            ReplicaOrders orders,
            Consumer<String> warnings,
            Map<TopicPartition, List<Integer>> unrestored) {
        this.unrestored = unrestored;
        this.gateway = gateway;
        this.orders = orders;
        this.warnings = warnings;
    }

    /**
     * Restores the orders that Kafka 4.4 has rejected because they name a cordoned broker. A run calls it once it has lifted its cordons. A
     * failure only causes a warning. A run that has ended with a fatal error, such as a denial, tries only once.
     */
    public static void afterLiftingCordons(RunContext context, MoveTable table, Optional<? extends Throwable> failure) {
        var restoration = new OrderRestoration(context, table.requests().orders());
        boolean isFatal = failure.filter(
                        error -> CallErrors.isFatal(Objects.requireNonNullElse(error.getCause(), error)))
                .isPresent();
        long deadline = context.nanos() + (isFatal ? 0 : ReassignmentRequests.CORDON_LAG.toNanos());
        try {
            context.control()
                    .retry(
                            MAX_POLLS_AFTER_CORDONS,
                            () -> {
                                restoration.noteAllIdle(table.topicIds());
                                boolean isTimeUp = context.nanos() - deadline >= 0;
                                return restoration.send(isTimeUp ? OnCordon.WARN : OnCordon.TRY_AGAIN);
                            },
                            again -> again.isEmpty() || context.control().requested() == RunControl.Stop.DETACH);
        } catch (ClusterObservationException | KafkaException | JournalException e) {
            String warning = "The order of replicas could not be checked after the cordons were lifted: "
                    + AdminErrors.reason(e);
            context.reporter().alert(warning);
            context.reporter().noteUnverified(Reason.causedBy(e, new Subject.Cluster(), warning));
        }
    }

    private void noteAllIdle(Map<String, Uuid> topics) {
        ClusterState state = gateway.observe(Set.of(Section.TOPICS, Section.REASSIGNMENTS), topics::containsKey);
        idlePartitions(state, topics).forEach(this::noteIdle);
    }

    /** Returns the replicas of the partitions that are known to have nothing in flight, in the topics with these ids. */
    public static Map<TopicPartition, List<Integer>> idlePartitions(ClusterState state, Map<String, Uuid> topics) {
        Ongoing ongoing = Ongoing.in(state);
        Map<TopicPartition, List<Integer>> idle = new HashMap<>();
        topics.forEach((name, id) -> state.topic(name)
                .filter(topic -> topic.id().equals(id) && state.reassignments().isComplete())
                .ifPresent(topic -> topic.partitions()
                        .forEach(
                                partition -> idle.put(topic.topicPartition(partition.index()), partition.replicas()))));
        idle.keySet().removeIf(name -> ongoing.of(name).isPresent());
        return idle;
    }

    /** Whether the cancellation of a reassignment leaves another order than the partition had. */
    public boolean isNeededAfter(OngoingReassignment found) {
        return !orders.before(found).equals(Route.without(found.replicas(), found.adding()));
    }

    /** Notes a cancellation that the controller has answered without an error. */
    public void noteCancelled(OngoingReassignment found) {
        if (isNeededAfter(found)) {
            givenUp.remove(found.partition());
            due.put(found.partition(), orders.before(found));
        }
    }

    /**
     * Notes the replicas of a partition with nothing in flight, and returns whether its order is due. This finds the cancellations whose
     * answer was lost, and those of a process that was killed.
     */
    public boolean noteIdle(TopicPartition name, List<Integer> replicas) {
        Optional<List<Integer>> order = givenUp.contains(name) ? Optional.empty() : orders.toRestore(name, replicas);
        order.ifPresent(found -> due.put(name, found));
        // A request whose answer was lost may have been carried out.
        unrestored.remove(name, replicas);
        return order.isPresent();
    }

    /** Requests the orders that are due, and returns the partitions for which a later poll should try again. */
    public Set<TopicPartition> send() {
        return send(OnCordon.POSTPONE);
    }

    private Set<TopicPartition> send(OnCordon onCordon) {
        Map<TopicPartition, List<Integer>> sent = new LinkedHashMap<>(due);
        due.clear();
        // Before the request, which may throw.
        sent.forEach(unrestored::put);
        Map<TopicPartition, ReplicaTarget> request = new LinkedHashMap<>();
        sent.forEach((name, order) -> request.put(name, new ReplicaTarget.Replicas(order)));
        Set<TopicPartition> again = new HashSet<>();
        Map<TopicPartition, KafkaException> errors =
                request.isEmpty() ? Map.of() : gateway.reassign(request, FactorChange.FORBIDDEN);
        sent.forEach((name, order) -> {
            KafkaException error = errors.get(name);
            if (error == null) {
                failures.remove(name);
                unrestored.remove(name);
            } else if (Cordons.rejected(error) && onCordon == OnCordon.TRY_AGAIN) {
                again.add(name);
            } else if (Cordons.rejected(error) && onCordon == OnCordon.POSTPONE) {
                givenUp.add(name);
                LOGGER.warn(
                        "The order of replicas cannot be restored while a broker is cordoned (partition: {}, order: {})",
                        name,
                        order);
            } else if ((CallErrors.isRetriable(error) || AdminErrors.isUnknownServerError(error))
                    && failures.merge(name, 1, Integer::sum) < MAX_FAILURES) {
                again.add(name);
            } else {
                givenUp.add(name);
                warnings.accept("The order of the replicas of " + name + " could not be restored after a cancellation: "
                        + AdminErrors.reason(error) + ". Unless it has moved since, reassign it to "
                        + order
                        + ", or Kafka may elect another leader.");
            }
        });
        return again;
    }
}
