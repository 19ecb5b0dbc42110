// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.Quorate;
import io.quorate.cluster.ClusterState;
import io.quorate.internal.planning.StoredPlanJson;
import io.quorate.internal.text.Reasons;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityPlanner;
import io.quorate.reassignment.internal.run.ClusterGateway;
import io.quorate.reassignment.internal.run.ReceiverGuard;
import io.quorate.reassignment.internal.run.RunClaims;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.internal.stored.StoredMoves;
import io.quorate.reassignment.progress.DurabilityListener;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.reassignment.throttle.ThrottleGateway;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;

/**
 * Executes durability plans. A durability plan lists the steps that give a cluster the required replication factor,
 * {@code min.insync.replicas} and number of controllers. A run is one execution of a plan.
 *
 * <pre>{@code
 * DurabilityExecutor durability = DurabilityExecutor.builder(quorate)
 *         .throttle(DataRate.ofMegabytesPerSecond(50))
 *         .replicas(moves -> moves.journal(FileJournal.in(Path.of("reassignments"))))
 *         .build();
 * try (DurabilityExecution run = durability.start(steps)) {
 *     run.await(Duration.ofDays(3)).requireSuccess();
 * }
 * }</pre>
 *
 * <p>A {@link ReassignmentExecutor} moves the replicas. It applies the concurrency limits and any throttle, and starts moves only while the
 * rest of the cluster is healthy. Each step observes the cluster first, skips completed changes, takes over the ongoing reassignments that
 * the plan needs, and makes the remaining changes. A run can therefore be interrupted at any moment. To finish an interrupted run, plan
 * again and execute the new plan. If the run has a journal and stopped while moving replicas, you can call {@link #resume()} instead.
 *
 * <p>Requires Kafka 2.4 or later. Adding controllers to the quorum requires Kafka 3.9 or later in KRaft mode (KIP-853).
 *
 * <p>Thread-safe. The caller owns the {@code Admin} and must not close it before the run has ended.
 */
public final class DurabilityExecutor {

    private final ReassignmentExecutor executor;
    private final DurabilityListener listener;

    private DurabilityExecutor(ReassignmentExecutor executor, DurabilityListener listener) {
        this.executor = executor;
        this.listener = listener;
    }

    /**
     * {@return an executor with default settings}
     *
     * @param admin a client of the cluster; the caller closes it
     */
    public static DurabilityExecutor using(Admin admin) {
        return builder(admin).build();
    }

    /**
     * {@return a builder}
     *
     * @param admin a client of the cluster; the caller closes it
     */
    public static Builder builder(Admin admin) {
        return new Builder(ReassignmentExecutor.builder(admin));
    }

    /**
     * {@return a builder with the client, the timeout and the clock of a {@link Quorate}}
     *
     * @param quorate the cluster
     */
    public static Builder builder(Quorate quorate) {
        return new Builder(ReassignmentExecutor.builder(quorate));
    }

    /** For tests, which pass gateways that can inject faults. */
    static Builder builder(ClusterGateway gateway, ThrottleGateway throttles) {
        return new Builder(ReassignmentExecutor.builder(gateway, throttles));
    }

    /**
     * Starts a plan on a new thread. The run may change replica assignments, the quorum's voters, {@code min.insync.replicas}, the order of
     * replicas, and partition leaders.
     *
     * @param plan the plan to execute
     * @return a handle to the run
     * @throws PlanRejectedException if the plan reports problems, or if the {@linkplain io.quorate.reassignment.Reassignments retention
     *     check} finds that a receiving broker would delete records that the leader keeps. Also thrown if the plan
     *     {@linkplain DurabilityPlan#needsAllTopics affects all topics} and the principal lacks permission to describe some topics
     * @throws StalePlanException if the plan is for another cluster
     * @throws io.quorate.claim.ClaimException if another tool has {@linkplain io.quorate.claim.Claims claimed} (locked) a node, or the
     *     claims cannot be read
     * @throws io.quorate.observe.ClusterObservationException if the cluster cannot be reached
     */
    public DurabilityExecution start(DurabilityPlan plan) {
        Set<Integer> online = requireStartable(plan).onlineBrokers();
        // A resumed run is not refused, because its copies would continue: it cancels them and stops.
        RunControl control = executor.newControl();
        var receivers = new ReceiverGuard(
                executor.leftovers().gateway(), control.time(), plan.policy().dataLossAllowedOn());
        List<String> losses =
                control.retryOnce(() -> receivers.refusalsBeforeStart(online, plan.moves(), plan.elections()));
        if (!losses.isEmpty()) {
            throw new PlanRejectedException(losses);
        }
        return start(plan, UUID.randomUUID().toString(), plan.toJson(), Optional.empty());
    }

    /**
     * Resumes the unfinished run, using the plan that is stored in the journal (a log for crash recovery). See
     * {@link io.quorate.reassignment.Reassignments#resumeDurability()}.
     *
     * @return the run; empty if there is none
     */
    public Optional<DurabilityExecution> resume() {
        return executor.unfinished()
                .flatMap(run -> run.field(UnfinishedRun.DURABILITY)
                        .map(approved -> new DurabilityExecutor(executor.resuming(run), listener)
                                .start(
                                        DurabilityCancellation.isRecordedIn(
                                                        run.history().state())
                                                ? planAgain(approved, executor.observeAll())
                                                : planRemainingSteps(approved),
                                        run.field(UnfinishedRun.DURABILITY_RUN).orElseThrow(),
                                        approved,
                                        Optional.of(run))));
    }

    /**
     * Plans the remaining steps of an approved plan. Throws if the cluster needs a change that was not approved, or if the new plan cannot
     * start.
     */
    private DurabilityPlan planRemainingSteps(String approved) {
        ClusterState state = executor.observeAll().toBuilder()
                .topicVisibility(executor.leftovers().gateway().topicVisibility())
                .build();
        DurabilityPlan rest = planAgain(approved, state);
        Map<String, String> facts = StoredPlanJson.facts(approved);
        // Kafka reorders the replicas of a copy in flight, and the run may have rerouted it.
        Set<String> inFlight = state.reassignments().orElse(List.of()).stream()
                .map(copy -> "replicas of " + copy.partition())
                .filter(facts::containsKey)
                .collect(Collectors.toSet());
        Set<String> rerouted = rerouted(approved, rest, state.onlineBrokers());
        List<String> unapproved = rest.facts().entrySet().stream()
                .filter(fact -> !fact.getValue().equals(facts.get(fact.getKey())) && !inFlight.contains(fact.getKey()))
                .filter(fact -> !rerouted.contains(fact.getKey()))
                .map(fact -> "the plan did not include " + fact.getKey() + ": " + fact.getValue())
                .toList();
        if (!unapproved.isEmpty()) {
            throw new StalePlanException(unapproved);
        }
        var _ = requireStartable(rest);
        return rest;
    }

    private static DurabilityPlan planAgain(String approved, ClusterState state) {
        return DurabilityPlanner.following(approved).plan(state);
    }

    /** The facts of approved moves whose receiver is offline. The run would have chosen another one if it had not been interrupted. */
    private static Set<String> rerouted(String approved, DurabilityPlan rest, Set<Integer> online) {
        Map<TopicPartition, List<Integer>> origins = new HashMap<>();
        for (PartitionMove move : StoredPlanJson.read(approved, json -> StoredMoves.read(json, "moves"))) {
            if (!online.containsAll(move.adding())) {
                origins.put(move.partition(), move.from());
            }
        }
        return rest.moves().stream()
                .filter(move -> move.from().equals(origins.get(move.partition())))
                .map(move -> "replicas of " + move.partition())
                .collect(Collectors.toSet());
    }

    private ClusterState requireStartable(DurabilityPlan plan) {
        if (!plan.problems().isEmpty()) {
            throw new PlanRejectedException(List.of(
                    Reasons.from(plan.describe(), plan.problems().stream().map(problem -> problem.describe()))));
        }
        ClusterState state = executor.observe(plan.clusterId(), Set.of());
        if (plan.needsAllTopics()) {
            executor.newControl()
                    .retryOnce(executor.leftovers().gateway()::topicVisibility)
                    .gap()
                    .ifPresent(gap -> {
                        throw new PlanRejectedException(List.of(gap.cause()));
                    });
        }
        return state;
    }

    private DurabilityExecution start(
            DurabilityPlan plan, String runId, String approved, Optional<UnfinishedRun> interrupted) {
        RunClaims claims = new RunClaims(
                executor.leftovers().gateway(),
                "durability run: " + plan.policy().describe());
        try {
            claims.pinTo(plan.clusterId());
            claims.takeAtStart(
                    Set.of(),
                    () -> executor.hasUnfinishedRun(plan.clusterId()),
                    executor.leftovers().time());
            var own = new ReassignmentExecutor(
                    executor, claims, Map.of(UnfinishedRun.DURABILITY, approved, UnfinishedRun.DURABILITY_RUN, runId));
            DurabilityRun run = new DurabilityRun(plan, own, executor.newControl(), listener);
            interrupted.ifPresent(run::continueFrom);
            return new DurabilityExecution(
                    runId, run, RunThread.start("quorate-durability-" + plan.clusterId(), claims, run::run));
        } catch (Throwable e) {
            claims.close();
            throw e;
        }
    }

    /** Builds a {@link DurabilityExecutor}. Not thread-safe. */
    @CanIgnoreReturnValue
    public static final class Builder {

        private final ReassignmentExecutor.Builder replicas;
        private DurabilityListener listener = event -> {};

        private Builder(ReassignmentExecutor.Builder replicas) {

            this.replicas = replicas;
        }

        /**
         * Sets a listener. If not set, there is none.
         *
         * @param events the listener
         * @return this builder
         */
        public Builder listener(DurabilityListener events) {
            this.listener = Objects.requireNonNull(events, "events");
            return this;
        }

        /**
         * Sets the clock. The default is {@link Time#system()}.
         *
         * @param clock the clock
         * @return this builder
         */
        public Builder time(Time clock) {
            replicas.time(clock);
            return this;
        }

        /**
         * Sets how long a run may make no progress before it fails. The default is 10 minutes.
         *
         * @param timeout the timeout; must be positive
         * @return this builder
         * @throws IllegalArgumentException if it is not positive
         */
        public Builder stallTimeout(Duration timeout) {
            replicas.stallTimeout(timeout);
            return this;
        }

        /**
         * Sets how many partitions are reassigned at the same time. If not set, the limit is 2,000 partitions, of which at most 500 can be
         * larger than 1 MiB. {@link AdmissionLimits} describes the further limits for each broker. This method keeps the other
         * limits, also those of a resumed run.
         *
         * @param partitions the number of partitions; must be at least 1
         * @return this builder
         * @throws IllegalArgumentException if the number is less than 1
         */
        public Builder partitionsInFlight(int partitions) {
            replicas.partitionsInFlight(partitions);
            return this;
        }

        /**
         * Sets the rate at which each broker may send and receive data for new replicas. If not set, nothing is throttled.
         *
         * @param rate the throttle rate. It must exceed the product of two values: the produce rate of the partitions that gain replicas,
         *     and the new replication factor of those partitions. Otherwise, the new replicas may never catch up
         * @return this builder
         */
        public Builder throttle(DataRate rate) {
            replicas.throttle(rate);
            return this;
        }

        /**
         * Configures other settings of replica moves, such as the journal, the time window, the limits and a listener. A journal lets
         * another process restore the throttle configs after a crash. A time window applies to every step of the plan, not only to replica
         * moves. If this method is not called, the defaults of {@link ReassignmentExecutor} apply.
         *
         * @param more configures the builder of the executor that moves the replicas
         * @return this builder
         */
        public Builder replicas(Consumer<ReassignmentExecutor.Builder> more) {
            more.accept(replicas);
            return this;
        }

        /**
         * {@return the executor}
         *
         * @throws IllegalArgumentException if the throttle is below the executor's minimum
         */
        public DurabilityExecutor build() {
            return new DurabilityExecutor(
                    replicas.allReplicasAtOnce().reroutingExplicitTargets().build(), listener);
        }
    }
}
