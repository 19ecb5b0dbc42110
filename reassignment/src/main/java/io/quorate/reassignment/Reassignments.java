// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment;

import io.quorate.Quorate;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.poll.Poller;
import io.quorate.reassignment.durability.DurabilityAdvice;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityPlanner;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.execute.AdmissionLimits;
import io.quorate.reassignment.execute.DurabilityExecution;
import io.quorate.reassignment.execute.DurabilityExecutor;
import io.quorate.reassignment.execute.ReassignmentExecution;
import io.quorate.reassignment.execute.ReassignmentExecutor;
import io.quorate.reassignment.internal.run.AdminGateway;
import io.quorate.reassignment.journal.ReassignmentJournal;
import io.quorate.reassignment.json.PartitionAssignment;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.StoredPlan;
import io.quorate.reassignment.progress.ReassignmentListener;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.reassignment.throttle.TimeWindow;
import io.quorate.result.OperationResult;
import io.quorate.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;

/**
 * Moves replicas and leaders between brokers: {@code plan} shows what would move, {@code start} moves it while clients continue
 * working.
 *
 * <pre>{@code
 * Reassignments moves = Reassignments.of(quorate)
 *         .throttle(DataRate.ofMegabytesPerSecond(50))
 *         .journal(FileJournal.in(Path.of("reassignments")));
 *
 * moves.start(moves.plan(ReassignmentGoal.addBrokers(4))).await(Duration.ofDays(3)).requireSuccess();
 * }</pre>
 *
 * <p>Each setting returns a new instance, and applies to both kinds of plan. For timeouts and other settings, use {@link
 * ReassignmentExecutor#builder(Quorate)} or {@link DurabilityExecutor#builder(Quorate)}; they take the same plans.
 *
 * <p>A plan is refused if it gives a replica or leadership to a broker whose retention time, retention size or cleanup policy would delete
 * records that the leader keeps; see {@link ReassignmentRequest.Builder#allowDataLossOn}. A difference without such a record is a warning,
 * and configs or offsets that cannot be read refuse nothing. A run repeats the check as it goes, with settings up to a minute old: it
 * then cancels its copies and stops. A rollback is not checked.
 *
 * <p>Needs Kafka 2.4. Immutable and thread-safe.
 */
public final class Reassignments {
    private final Quorate quorate;

    private final Consumer<ReassignmentExecutor.Builder> settings;

    private Reassignments(Quorate quorate, Consumer<ReassignmentExecutor.Builder> settings) {
        this.settings = settings;
        this.quorate = Objects.requireNonNull(quorate, "quorate");
    }

    /**
     * Returns the entry point for reassignments on a cluster.
     *
     * @param quorate the cluster; its {@code Admin} must stay open until every run has ended
     * @return an instance with default settings
     */
    public static Reassignments of(Quorate quorate) {
        return new Reassignments(quorate, executor -> {});
    }

    /**
     * Sets how much each broker may send and receive for the moves. If not set, nothing is throttled.
     *
     * @param rate at least 1 MB/s, and above the write rate of the moving partitions times their replication factor
     * @return a copy with this setting
     */
    public Reassignments throttle(DataRate rate) {
        Objects.requireNonNull(rate, "rate");
        return new Reassignments(quorate, settings.andThen(executor -> executor.throttle(rate)));
    }

    /**
     * Sets the journal with which another process adopts the copies and restores the throttle after a crash. By default, each run has its own in-memory journal. One run at a time owns the journal of a cluster.
     *
     * @param journal the journal
     * @return a copy with this setting
     */
    public Reassignments journal(ReassignmentJournal journal) {
        Objects.requireNonNull(journal, "journal");
        return new Reassignments(quorate, settings.andThen(executor -> executor.journal(journal)));
    }

    /**
     * Sets the listener, replacing any earlier one. For a durability plan, it receives replica moves and waits for the time window.
     *
     * @param listener called on the thread of the run
     * @return a copy with this setting
     */
    public Reassignments listener(ReassignmentListener listener) {
        Objects.requireNonNull(listener, "listener");
        return new Reassignments(quorate, settings.andThen(executor -> executor.listener(listener)));
    }

    /**
     * Sets the hours in which runs may change the cluster. If not set, all day.
     *
     * @param window outside it nothing is started, and running copies are throttled even if no throttle is set
     * @return a copy with this setting
     */
    public Reassignments window(TimeWindow window) {
        Objects.requireNonNull(window, "window");
        return new Reassignments(quorate, settings.andThen(executor -> executor.window(window)));
    }

    /**
     * Sets how much is copied at the same time, for example one topic. If not set, {@link AdmissionLimits#defaults()}.
     *
     * @param limits the limits
     * @return a copy with this setting
     */
    public Reassignments limits(AdmissionLimits limits) {
        Objects.requireNonNull(limits, "limits");
        return new Reassignments(quorate, settings.andThen(executor -> executor.limits(limits)));
    }

    /**
     * Reads the cluster and plans the moves that reach a goal and spread each topic. Changes nothing.
     *
     * @param goal what to reach, for example {@link ReassignmentGoal.AddBrokers}
     * @return what would move and why; a plan that cannot be executed has {@link ReassignmentPlan#problems}
     * @throws io.quorate.observe.ClusterObservationException if no broker answers
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public ReassignmentPlan plan(ReassignmentGoal goal) {
        return plan(ReassignmentRequest.of(goal));
    }

    /**
     * Reads the cluster and plans with a topic filter or custom limits. Changes nothing.
     *
     * @param request the goal, the topics that may move, and the constraints
     * @return what would move and why; a plan that cannot be executed has {@link ReassignmentPlan#problems}
     * @throws io.quorate.observe.ClusterObservationException if no broker answers
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public ReassignmentPlan plan(ReassignmentRequest request) {
        return ReassignmentPlanner.plan(quorate.observe(), request, this::oldestRecords);
    }

    private Map<TopicPartition, Instant> oldestRecords(Set<TopicPartition> partitions) {
        return new AdminGateway(quorate).oldestRecords(partitions);
    }

    /**
     * Reads the cluster and plans how to make it survive the loss of a broker: controllers, replicas and {@code
     * min.insync.replicas}, in a safe order. Changes nothing. If a node that the policy retires still seems to run, it waits up to
     * 10 s, because Kafka takes that long to notice that a node has stopped.
     *
     * @param policy how durable the cluster should be; the defaults are 3 replicas, 2 of them in sync, and 3 controllers
     * @return the steps; a plan that cannot be executed has {@link DurabilityPlan#problems}
     * @throws io.quorate.observe.ClusterObservationException if no broker answers
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public DurabilityPlan plan(DurabilityPolicy policy) {
        DurabilityPlanner planner = DurabilityPlanner.targeting(policy);
        return Poller.every(Duration.ofMillis(500), Time.system())
                .timeout(Duration.ofSeconds(10))
                .until(
                        "retired nodes to be seen as stopped",
                        () -> planner.plan(quorate.observe(), this::oldestRecords),
                        plan -> plan.advice().stream().noneMatch(DurabilityAdvice.RetiredNodeRuns.class::isInstance))
                .last();
    }

    /**
     * Reads back a plan that another process made, and checks it against the cluster. Changes nothing. It has the same goal, and the same
     * moves except those of topics that were deleted. A run that empties a broker or a log dir also moves what was created there since. A
     * topic filter is stored as the topics that it matched, so a later topic is out of scope. If the goal is about whole brokers, such as a
     * decommission, a later topic on them refuses a plan with a filter, because the filter might match it.
     *
     * @param json the result of {@link ReassignmentPlan#toJson()}
     * @return the plan, with the same fingerprint; with problems if the cluster could not be read completely, or a receiver would delete records
     * @throws io.quorate.result.PlanChangedException if a partition or a receiving broker has changed, or the moves no longer reach the goal
     * @throws IllegalArgumentException if it is not the JSON of an executable reassignment plan
     */
    public ReassignmentPlan restorePlan(String json) {
        return StoredPlan.restore(json, quorate.observe(), this::oldestRecords);
    }

    /**
     * Reads back a durability plan that another process made, and checks it against the cluster. Changes nothing.
     *
     * @param json the result of {@link DurabilityPlan#toJson()}
     * @return the plan, with the same fingerprint unless one of its topics was deleted; or one with problems
     * @throws io.quorate.result.PlanChangedException if the policy now needs other steps
     * @throws IllegalArgumentException if it is not the JSON of an executable durability plan
     */
    public DurabilityPlan restoreDurabilityPlan(String json) {
        DurabilityPlan plan = DurabilityPlanner.following(json).plan(quorate.observe(), this::oldestRecords);
        if (plan.isExecutable()) {
            plan.requireSameAs(json);
        }
        return plan;
    }

    /**
     * Starts executing a plan on a new thread. Changes the cluster.
     *
     * @param plan what to move
     * @return a handle to await, pause or cancel the run
     * @throws io.quorate.reassignment.execute.PlanRejectedException if the plan has problems or cannot be executed now
     * @throws io.quorate.reassignment.execute.StalePlanException if the plan is for another cluster
     * @throws IllegalArgumentException if a throttle is below 1 MB/s
     * @throws io.quorate.reassignment.journal.JournalOwnershipException if another run owns the journal
     * @throws io.quorate.claim.ClaimException if another tool has claimed one of its brokers, or claims are unreadable
     * @throws io.quorate.observe.ClusterObservationException if no broker answers
     */
    public ReassignmentExecution start(ReassignmentPlan plan) {
        return executor().start(plan);
    }

    private ReassignmentExecutor executor() {
        ReassignmentExecutor.Builder executor = ReassignmentExecutor.builder(quorate);
        settings.accept(executor);
        return executor.build();
    }

    /**
     * Starts executing a durability plan on a new thread. Changes the cluster.
     *
     * @param plan the steps
     * @return a handle to await or cancel the run
     * @throws io.quorate.reassignment.execute.PlanRejectedException if the plan has problems
     * @throws io.quorate.reassignment.execute.StalePlanException if the plan is for another cluster
     * @throws IllegalArgumentException if a throttle is below 1 MB/s
     * @throws io.quorate.observe.ClusterObservationException if no broker answers
     */
    public DurabilityExecution start(DurabilityPlan plan) {
        return DurabilityExecutor.builder(quorate).replicas(settings).build().start(plan);
    }

    /**
     * Resumes the unfinished run from the {@linkplain #journal journal} alone: one that was killed, detached or has failed. It
     * keeps its goal, its id, its reroutes and a cancellation. It also keeps its throttle and its window, unless this instance sets
     * others; the limits are always those of this instance. To give such a run up, or after one that
     * ended {@code INCOMPLETE}, plan again. Throws what {@link #start(ReassignmentPlan)} throws.
     *
     * <p>It blocks until the claims of a killed process have expired (30 s by default), as does every start while the journal has an
     * unfinished run. A claim that is renewed meanwhile, or has more than 5 minutes left, refuses the run.
     *
     * <p>If there is no such run, it restores the throttles and cordons that earlier runs had to leave on brokers that were offline.
     *
     * @return the run; empty if there is none
     * @throws io.quorate.reassignment.journal.JournalOwnershipException if its process is alive
     * @throws io.quorate.reassignment.execute.PlanRejectedException if it is a durability run, or has just ended
     */
    public Optional<ReassignmentExecution> resume() {
        return executor().resume();
    }

    /**
     * Resumes a durability run that ended while it moved replicas, from the journal alone. In its other steps, it leaves nothing behind and
     * has no entry in the journal: plan again.
     *
     * <p>Copies to a dead broker go to another one. If that broker already has finished replicas, the run is refused: start the broker and
     * resume, or decommission it with the same journal and plan again.
     *
     * @return the run; empty if there is none
     * @throws io.quorate.reassignment.journal.JournalOwnershipException if its process is alive
     * @throws io.quorate.reassignment.execute.StalePlanException if the policy now needs steps that the plan did not have
     */
    public Optional<DurabilityExecution> resumeDurability() {
        return DurabilityExecutor.builder(quorate).replicas(settings).build().resume();
    }

    /**
     * Unregisters a broker that was emptied and stopped; see {@link ReassignmentExecutor#unregister}.
     *
     * @param broker its node id
     */
    public void unregister(int broker) {
        executor().unregister(broker);
    }

    /**
     * Lists the reassignments in progress, whoever started them, like {@code kafka-reassign-partitions.sh --list}. Changes nothing. Needs {@code
     * DESCRIBE} on the cluster.
     *
     * @return the reassignments, sorted by partition, or why they could not be read
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public Observed<List<OngoingReassignment>> list() {
        return new AdminCalls(quorate.admin(), quorate.callTimeout())
                .replicas()
                .allOngoing()
                .get();
    }

    /**
     * Cancels reassignments, whoever started them: the partitions go back to their original replicas. To stop a run of your own, use {@link
     * ReassignmentExecution#cancel()}.
     *
     * <p>A reassignment is left alone if it now has another target, or if fewer than {@code min.insync.replicas} of the original replicas are in
     * sync. No throttle is changed; the result lists those that are left. Needs {@code ALTER} on the cluster and {@code DESCRIBE} on the topics,
     * and uses {@code DESCRIBE_CONFIGS} on both.
     *
     * <p>With fewer in sync, Kafka would block producers, or hold an unclean election where the topic allows that. If
     * the config cannot be read, all must be in sync. Kafka does not restore the order of the original replicas. With ZooKeeper,
     * Kafka 2.6 to 3.4.0 leaves the cancelled copies on disk (KAFKA-13972).
     *
     * @param reassignments entries from {@link #list()}; if empty, nothing is cancelled
     * @return what was cancelled, and why the rest was not
     * @throws io.quorate.observe.ClusterObservationException if no broker answers; nothing was changed
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public CancellationResult cancel(Collection<OngoingReassignment> reassignments) {
        return new Cancellation(quorate).ofListed(reassignments);
    }

    /**
     * Cancels the reassignments of a JSON file that are in progress, like {@code kafka-reassign-partitions.sh --cancel}, with the checks of
     * {@link #cancel(Collection)}. Completed reassignments are not rolled back, and moves between the log dirs of a broker continue.
     *
     * @param assignment the file that was executed
     * @return what was cancelled, and why the rest was not
     * @throws io.quorate.observe.ClusterObservationException if no broker answers; nothing was changed
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public CancellationResult cancel(PartitionAssignment assignment) {
        return new Cancellation(quorate).ofTargets(assignment.targets());
    }

    /**
     * Checks that the partitions of a JSON file have the replicas, replica order and log dirs that it specifies, like {@code kafka-reassign-partitions.sh
     * --verify}. Changes nothing: unlike the script, it removes no throttle.
     *
     * @param assignment the file that was executed
     * @return a success if everything matches and none of the partitions is being reassigned; otherwise the differences
     * @throws io.quorate.observe.ClusterObservationException if no broker answers
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public OperationResult verify(PartitionAssignment assignment) {
        return AssignmentCheck.verify(quorate, assignment.targets());
    }
}
