// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.claim.Claims;
import io.quorate.cluster.ClusterState;
import io.quorate.error.RefusedException;
import io.quorate.internal.context.FeatureContext;
import io.quorate.internal.planning.StoredPlanJson;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityPlanner;
import io.quorate.reassignment.internal.run.HaltException;
import io.quorate.reassignment.internal.run.ReceiverGuard;
import io.quorate.reassignment.internal.run.RunClaims;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.PlanProblem;
import io.quorate.reassignment.plan.internal.stored.StoredMoves;
import io.quorate.reassignment.progress.DurabilityListener;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Executes durability plans. A durability plan lists the steps that give a cluster the required replication factor,
 * {@code min.insync.replicas} and number of controllers. A run is one execution of a plan. Users start one with
 * {@link io.quorate.reassignment.Reassignments#start(DurabilityPlan)}.
 *
 * <p>A {@link ReassignmentExecutor} moves the replicas. It applies the concurrency limits and any throttle, and starts moves only while the
 * rest of the cluster is healthy. Each step observes the cluster first, skips completed changes, takes over the ongoing reassignments that
 * the plan needs, and makes the remaining changes. A run can therefore be interrupted at any moment. To finish an interrupted run, plan
 * again and execute the new plan. If the run has a journal and stopped while moving replicas, you can call {@link #resume()} instead.
 *
 * <p>Requires Kafka 2.4 or later. Adding controllers to the quorum requires Kafka 3.9 or later in KRaft mode (KIP-853).
 *
 * <p>Thread-safe. Do not close the {@code Quorate} before the run has ended.
 */
public final class DurabilityExecutor {

    private final ReassignmentExecutor executor;
    private final DurabilityListener listener;

    /**
     * For {@code Reassignments}, which users call instead.
     *
     * @param context the connection and its settings
     * @param claims the claims that each run takes
     * @param settings configures the executor that moves the replicas
     * @param listener receives the events of each run
     */
    public DurabilityExecutor(
            FeatureContext context,
            Claims claims,
            Consumer<ReassignmentExecutor.Builder> settings,
            DurabilityListener listener) {
        ReassignmentExecutor.Builder replicas = ReassignmentExecutor.builder(context, claims);
        settings.accept(replicas);
        this(replicas, listener);
    }

    /** Tests pass a builder whose gateways can inject faults. */
    DurabilityExecutor(ReassignmentExecutor.Builder replicas, DurabilityListener listener) {
        this(replicas.allReplicasAtOnce().reroutingExplicitTargets().build(), listener);
    }

    private DurabilityExecutor(ReassignmentExecutor executor, DurabilityListener listener) {
        this.executor = executor;
        this.listener = listener;
    }

    /**
     * Starts a plan on a new thread. The run may change replica assignments, the quorum's voters, {@code min.insync.replicas}, the order of
     * replicas, and partition leaders.
     *
     * @param plan the plan to execute
     * @return a handle to the run
     * @throws io.quorate.error.RefusedException if the plan reports problems, or if the {@linkplain io.quorate.reassignment.Reassignments retention
     *     check} finds that a receiving broker would delete records that the leader keeps. Also thrown if the plan
     *     {@linkplain DurabilityPlan#needsAllTopics affects all topics} and the principal lacks permission to describe some topics
     * @throws io.quorate.error.RefusedException if the plan is for another cluster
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
        List<PlanProblem> losses =
                control.retryOnce(() -> receivers.refusalsBeforeStart(online, plan.moves(), plan.elections()));
        if (!losses.isEmpty()) {
            throw HaltException.rejectedPlan(losses);
        }
        return start(plan, new ParentRun(plan.toJson(), UUID.randomUUID().toString()), Optional.empty());
    }

    /**
     * Resumes the unfinished run, using the plan that is stored in the journal (a log for crash recovery). See
     * {@link io.quorate.reassignment.Reassignments#resumeDurability()}.
     *
     * @return the run; empty if there is none
     */
    public Optional<DurabilityExecution> resume() {
        return executor.unfinished().flatMap(run -> run.parent().map(parent -> resume(run, parent)));
    }

    private DurabilityExecution resume(UnfinishedRun step, ParentRun parent) {
        var resuming = new DurabilityExecutor(executor.resuming(step), listener);
        DurabilityPlan rest = DurabilityCancellation.isRecordedIn(step.history().state())
                ? planAgain(parent.approvedPlan(), executor.observeAll())
                : planRemainingSteps(parent.approvedPlan());
        return resuming.start(rest, parent, Optional.of(step));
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
            throw HaltException.refusedStalePlan(unapproved);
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
            throw new RefusedException(
                    "The plan was rejected, and nothing was changed. " + plan.describe(), plan.problems());
        }
        ClusterState state = executor.observe(plan.clusterId(), Set.of());
        if (plan.needsAllTopics()) {
            executor.newControl()
                    .retryOnce(executor.leftovers().gateway()::topicVisibility)
                    .gap()
                    .ifPresent(gap -> {
                        throw HaltException.rejectedPlan(List.of(gap.withMessage(gap.cause())));
                    });
        }
        return state;
    }

    private DurabilityExecution start(DurabilityPlan plan, ParentRun parent, Optional<UnfinishedRun> interrupted) {
        RunClaims claims = new RunClaims(
                executor.leftovers().gateway(),
                "durability run: " + plan.policy().describe());
        try {
            claims.pinTo(plan.clusterId());
            claims.takeAtStart(
                    Set.of(),
                    () -> executor.hasUnfinishedRun(plan.clusterId()),
                    executor.leftovers().time());
            var own = new ReassignmentExecutor(executor, claims, Optional.of(parent));
            DurabilityRun run = new DurabilityRun(plan, own, executor.newControl(), listener);
            interrupted.ifPresent(run::continueFrom);
            return new DurabilityExecution(
                    parent.runId(), run, RunThread.start("quorate-durability-" + plan.clusterId(), claims, run::run));
        } catch (Throwable e) {
            claims.close();
            throw e;
        }
    }
}
