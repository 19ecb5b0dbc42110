// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment;

import io.quorate.Quorate;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OldestRecord;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.internal.facade.FeatureContexts;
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
import io.quorate.reassignment.internal.text.ThrottleTexts;
import io.quorate.reassignment.journal.ReassignmentJournal;
import io.quorate.reassignment.json.PartitionAssignment;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.internal.access.PlanAccess;
import io.quorate.reassignment.progress.DurabilityListener;
import io.quorate.reassignment.progress.ReassignmentListener;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.reassignment.throttle.TimeWindow;
import io.quorate.result.OperationResult;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;

/**
 * Moves replicas and leaders between brokers: {@code plan} computes the moves, and {@code start} executes them while clients continue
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
 * <p>Each method that changes a setting returns a new instance. The settings apply to reassignment plans. They also apply to
 * {@linkplain DurabilityPlan durability plans}, which make a cluster survive the loss of a broker. For timeouts and other settings, use
 * {@link #configure}.
 *
 * <p>Planning includes a retention check, because a topic without its own retention time, retention size or cleanup policy inherits the
 * defaults of each broker, and those defaults can differ. The check compares a partition's current leader with each broker that receives a
 * replica or leadership. If the receiving broker would delete records that the leader keeps, the plan is refused. To accept the loss, use
 * {@link ReassignmentRequest.Builder#allowDataLossOn}. If the receiving broker would delete records sooner than the leader, but no existing
 * record is affected yet, the plan has a warning and is not refused. If the age of the records or the topic's configs cannot be read, so
 * that a loss on such a broker cannot be ruled out, the plan and its first start are refused too. A run (one execution of a plan) repeats
 * the check while it moves replicas, using configs that are up to a minute old. If records would be deleted, the run cancels its
 * reassignments and stops. If that is unknown, only the next step or election of that partition waits. A rollback never waits for the check.
 *
 * <p>Needs Kafka 2.4 or later. Immutable and thread-safe.
 */
public final class Reassignments {
    private final Quorate quorate;

    private final Consumer<ReassignmentExecutor.Builder> settings;

    private final PlanThrottle planThrottle;

    private final DurabilityListener durabilityListener;

    private Reassignments(
            Quorate quorate,
            Consumer<ReassignmentExecutor.Builder> settings,
            PlanThrottle planThrottle,
            DurabilityListener durabilityListener) {
        this.durabilityListener = durabilityListener;
        this.settings = settings;
        this.planThrottle = planThrottle;
        this.quorate = Objects.requireNonNull(quorate, "quorate");
    }

    /**
     * Returns the entry point for reassignments on a cluster.
     *
     * @param quorate the cluster; its {@code Admin} must stay open until every run has ended
     * @return an instance with default settings
     */
    public static Reassignments of(Quorate quorate) {
        return new Reassignments(quorate, executor -> {}, PlanThrottle.NONE, event -> {});
    }

    /**
     * Sets the maximum rate at which each broker may send and receive data for the moves. If not set, nothing is throttled. The text of
     * each plan from this instance names the rate.
     *
     * @param rate the throttle rate, which must be at least 1 MB/s. Traffic to in-sync followers also uses up the leader's throttle. So
     *     choose a rate above the total write rate of the moving partitions on any one broker, multiplied by their replication factor.
     *     Otherwise, the new replicas may never catch up
     * @return a copy with this setting
     */
    public Reassignments throttle(DataRate rate) {
        Objects.requireNonNull(rate, "rate");
        return new Reassignments(
                quorate,
                settings.andThen(executor -> executor.throttle(rate)),
                planThrottle.withRate(rate),
                durabilityListener);
    }

    /**
     * Sets the journal, which stores the state of a run. The journal lets another process continue the moves and restore the original
     * throttle configs after a crash. By default, each run has its own in-memory journal. Only one run at a time can own the journal of a
     * cluster.
     *
     * @param journal the journal
     * @return a copy with this setting
     */
    public Reassignments journal(ReassignmentJournal journal) {
        Objects.requireNonNull(journal, "journal");
        return configure(executor -> executor.journal(journal));
    }

    /**
     * Sets the listener, replacing any earlier one. For a durability plan, the listener receives the events about replica moves and about
     * waiting for the time window.
     *
     * @param listener called on the thread of the run
     * @return a copy with this setting
     */
    public Reassignments listener(ReassignmentListener listener) {
        Objects.requireNonNull(listener, "listener");
        return configure(executor -> executor.listener(listener));
    }

    /**
     * Sets the hours in which runs may change the cluster. By default, runs may change it at any time.
     *
     * @param window the allowed hours. Outside these hours, a run starts no move, and slows its moves in progress to at most the rate of
     *     {@link TimeWindow#throttleOutside} (1 MB/s by default), even if {@link #throttle(DataRate)} was not called
     * @return a copy with this setting
     */
    public Reassignments window(TimeWindow window) {
        Objects.requireNonNull(window, "window");
        return new Reassignments(
                quorate,
                settings.andThen(executor -> executor.window(window)),
                planThrottle.withWindow(window),
                durabilityListener);
    }

    /**
     * Limits how much data is copied at the same time, for example only one topic at a time. Each call replaces all earlier limits. If
     * not set, a new run has {@link AdmissionLimits#defaults()}, and a resumed run keeps its limits.
     *
     * @param limits the limits
     * @return a copy with this setting
     */
    public Reassignments limits(AdmissionLimits limits) {
        Objects.requireNonNull(limits, "limits");
        return configure(executor -> executor.limits(limits));
    }

    /**
     * Sets the listener for the steps of durability plans, replacing any earlier one. By default, there is none.
     *
     * @param listener called on the thread of the run
     * @return a copy with this setting
     */
    public Reassignments durabilityListener(DurabilityListener listener) {
        return new Reassignments(quorate, settings, planThrottle, Objects.requireNonNull(listener, "listener"));
    }

    /**
     * Adds settings for which this class has no method, such as {@link ReassignmentExecutor.Builder#stallTimeout}. They apply to
     * reassignment plans and to durability plans. Set a throttle or a time window with {@link #throttle} or {@link #window} instead, so
     * that the text of each plan names it.
     *
     * @param more configures the executor that moves the replicas; it is called again for each plan and each run
     * @return a copy with these settings
     */
    public Reassignments configure(Consumer<ReassignmentExecutor.Builder> more) {
        return new Reassignments(quorate, settings.andThen(more), planThrottle, durabilityListener);
    }

    /**
     * Reads the cluster and plans the moves that reach a goal. The plan also spreads each topic over the brokers. Changes nothing.
     *
     * @param goal the goal, for example {@link ReassignmentGoal.AddBrokers}
     * @return the moves and their reasons; a plan that cannot be executed has {@link ReassignmentPlan#problems}
     * @throws IllegalArgumentException if there is something to do, and a throttle is below 1 MB/s
     * @throws io.quorate.observe.ClusterObservationException if no broker answers
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public ReassignmentPlan plan(ReassignmentGoal goal) {
        return plan(ReassignmentRequest.of(goal));
    }

    /**
     * Reads the cluster and plans the moves for a request, which can add a topic filter or custom limits to a goal. Changes nothing.
     *
     * @param request the goal, the topics that may move, and the constraints
     * @return the moves and their reasons; a plan that cannot be executed has {@link ReassignmentPlan#problems}
     * @throws IllegalArgumentException if there is something to do, and a throttle is below 1 MB/s
     * @throws io.quorate.observe.ClusterObservationException if no broker answers
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public ReassignmentPlan plan(ReassignmentRequest request) {
        return withThrottle(ReassignmentPlanner.plan(quorate.observe(), request, this::oldestRecords));
    }

    private ReassignmentPlan withThrottle(ReassignmentPlan plan) {
        return throttleText(plan.isExecutable() && !plan.isEmpty())
                .map(text -> ThrottleTexts.addTo(ReassignmentPlan.class, plan, text))
                .orElse(plan);
    }

    private DurabilityPlan withThrottle(DurabilityPlan plan) {
        return throttleText(plan.isExecutable() && !plan.isEmpty())
                .map(text -> ThrottleTexts.addTo(DurabilityPlan.class, plan, text))
                .orElse(plan);
    }

    /** Building the executor refuses the same rates as {@code start} does, before anybody approves the plan. */
    private Optional<String> throttleText(boolean hasWork) {
        if (!hasWork) {
            return Optional.empty();
        }
        var _ = executor();
        return planThrottle.describe();
    }

    private Map<TopicPartition, OldestRecord> oldestRecords(Set<TopicPartition> partitions) {
        return new AdminGateway(FeatureContexts.of(quorate), quorate.claims()).oldestRecords(partitions);
    }

    /**
     * Reads the cluster and plans how to make the cluster survive the loss of a broker. The plan changes controllers, replicas and
     * {@code min.insync.replicas} in a safe order. Changes nothing. The policy can {@linkplain DurabilityPolicy.Builder#retire retire}
     * nodes that have been permanently removed. If a retired node still appears to be running, this method waits up to 10 s, because Kafka
     * takes that long to notice that a node has stopped.
     *
     * @param policy how durable the cluster should be; the defaults are 3 replicas, 2 of them in sync, and 3 controllers
     * @return the steps; a plan that cannot be executed has {@link DurabilityPlan#problems}
     * @throws IllegalArgumentException if there is something to do, and a throttle is below 1 MB/s
     * @throws io.quorate.observe.ClusterObservationException if no broker answers
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public DurabilityPlan plan(DurabilityPolicy policy) {
        DurabilityPlanner planner = DurabilityPlanner.targeting(policy);
        return withThrottle(Poller.every(Duration.ofMillis(500), quorate.time())
                .timeout(Duration.ofSeconds(10))
                .until(
                        "retired nodes to be seen as stopped",
                        () -> planner.plan(quorate.observe(), this::oldestRecords),
                        plan -> plan.advice().stream()
                                .noneMatch(advice -> advice instanceof DurabilityAdvice.RetiredNodeRuns
                                        || advice instanceof DurabilityAdvice.RetiredVoterNeeded))
                .last());
    }

    /**
     * Reads back a plan that another process made, and checks it against the cluster. Changes nothing. The restored plan has the same goal
     * and the same moves, except for the moves of deleted topics. Replicas that were created after planning add no moves to the plan.
     * However, if the plan empties a broker or a log dir, executing the plan also moves any new replicas off that broker or log dir.
     *
     * <p>A topic filter is stored as the names of the topics that it matched, so the plan excludes topics that were created later. However,
     * some goals, such as a decommission, cover whole brokers. If a filtered plan has such a goal, and a new topic has replicas on those
     * brokers, this method throws {@code PlanChangedException}, because the original filter might have matched the new topic.
     *
     * <p>The plan is refused if its goal names a topic that was deleted, or if too few brokers remain for a new topic that it must move.
     *
     * @param json the result of {@link ReassignmentPlan#toJson()}
     * @return the plan, with the same {@link ReassignmentPlan#fingerprint()} (its SHA-256 digest). The plan has problems if the cluster
     *     could not be read completely, or if the plan fails the {@linkplain Reassignments retention check}
     * @throws io.quorate.result.PlanChangedException if a partition or a receiving broker has changed, or the moves no longer reach the
     *     goal
     * @throws IllegalArgumentException if {@code json} is not the JSON of an executable reassignment plan, or a throttle is below
     *     1 MB/s
     */
    public ReassignmentPlan restorePlan(String json) {
        return withThrottle(PlanAccess.get().restore(json, quorate.observe(), this::oldestRecords));
    }

    /**
     * Reads back a durability plan that another process made, and checks it against the cluster. Changes nothing.
     *
     * <p>The plan still holds if a controller that it adds has joined by itself, or if a topic was deleted that the policy does not name.
     * It is refused if a new topic needs a step that the run would not add, such as more replicas.
     *
     * @param json the result of {@link DurabilityPlan#toJson()}
     * @return the plan, which has problems if it cannot be run. A plan without problems keeps its fingerprint, unless one of its topics was
     *     deleted
     * @throws io.quorate.result.PlanChangedException if the policy now needs different steps from those in the stored plan
     * @throws IllegalArgumentException if {@code json} is not the JSON of an executable durability plan, or a throttle is below 1 MB/s
     */
    public DurabilityPlan restoreDurabilityPlan(String json) {
        DurabilityPlan plan = DurabilityPlanner.following(json).plan(quorate.observe(), this::oldestRecords);
        if (plan.isExecutable()) {
            plan.requireSameAs(json);
        }
        return withThrottle(plan);
    }

    /**
     * Starts executing a plan on a new thread. Changes the cluster.
     *
     * <p>If the retention check cannot rule out a loss, for example because a receiving broker runs Kafka 3.7 or 3.8 and may have reset
     * its retention, the first start needs {@link ReassignmentRequest.Builder#allowDataLossOn}. If such a doubt arises during the run and
     * remains, the run ends as {@code INCOMPLETE}.
     *
     * <p>If a broker might choose a full log dir and does not let the run name another, the copy waits for space. If the target of a move
     * between log dirs is cordoned during the run, the copies that are under way finish under the throttle, and the others are refused.
     * The run does not measure the balance again at its end; a new plan shows it.
     *
     * @param plan the plan to execute
     * @return a handle to await, pause or cancel the run
     * @throws io.quorate.error.RefusedException if the plan has problems or cannot be executed now
     * @throws io.quorate.error.RefusedException if the plan is for another cluster
     * @throws IllegalArgumentException if a throttle is below 1 MB/s
     * @throws io.quorate.error.JournalInUseException if another run owns the journal
     * @throws io.quorate.claim.ClaimException if another tool has a claim (an expiring lock) on a broker in the plan, or the claims cannot
     *     be read
     * @throws io.quorate.observe.ClusterObservationException if no broker answers
     */
    public ReassignmentExecution start(ReassignmentPlan plan) {
        return executor().start(plan);
    }

    private DurabilityExecutor durabilityExecutor() {
        return new DurabilityExecutor(FeatureContexts.of(quorate), quorate.claims(), settings, durabilityListener);
    }

    private ReassignmentExecutor executor() {
        ReassignmentExecutor.Builder executor = ReassignmentExecutor.builder(quorate);
        settings.accept(executor);
        return executor.build();
    }

    /**
     * Starts executing a durability plan on a new thread. Changes the cluster.
     *
     * <p>The steps run even if a voter is down, and the run waits a while for a voter that is catching up. The run stops before it raises
     * the default {@code min.insync.replicas} if a topic that is newer than the plan has too few replicas for it.
     *
     * @param plan the steps
     * @return a handle to await or cancel the run
     * @throws io.quorate.error.RefusedException if the plan has problems
     * @throws io.quorate.error.RefusedException if the plan is for another cluster
     * @throws IllegalArgumentException if a throttle is below 1 MB/s
     * @throws io.quorate.observe.ClusterObservationException if no broker answers
     */
    public DurabilityExecution start(DurabilityPlan plan) {
        return durabilityExecutor().start(plan);
    }

    /**
     * Resumes an unfinished run, using only the {@linkplain #journal journal}. A run is unfinished if it failed, its process was killed, or
     * its handle was {@linkplain ReassignmentExecution#close closed} early.
     *
     * <p>The resumed run keeps its goal and its id. If the run had redirected a move to another broker, for example because the planned
     * broker was offline, that move keeps its new destination. A run that was being cancelled continues its rollback. The run also keeps
     * its throttle, time window and {@linkplain #limits(AdmissionLimits) limits}, unless this instance sets new ones.
     * To abandon the run instead, start a new plan with the same journal. This method does not resume a run that finished
     * without reaching its goal ({@code INCOMPLETE}); to reach that goal, make a new plan. The exception is an {@code INCOMPLETE} rollback,
     * which is resumed once the brokers that it needs are online, until it has ended {@code INCOMPLETE} three times. This method throws the
     * same exceptions as {@link #start(ReassignmentPlan)}.
     *
     * <p>If {@linkplain io.quorate.claim.Claims claims} (expiring locks) are enabled, a run claims its brokers, so that other Quorate tools
     * leave them alone. This method blocks until the claims of a killed process have expired, which takes up to 30 s by default. If the
     * journal has an unfinished run, {@code start} also waits for those claims to expire. Both methods wait at most 5 minutes. They throw
     * {@code ClaimException} if a conflicting claim would last longer, or if it is renewed during the wait, which shows that its holder is
     * still running.
     *
     * <p>If there is no run to resume, this method cleans up the throttles and {@code cordoned.log.dirs} settings that earlier runs could
     * not restore because a broker was offline at the time.
     *
     * @return the run; empty if there is none
     * @throws io.quorate.error.JournalInUseException if the run's process is still alive
     * @throws io.quorate.error.RefusedException if the run must be resumed with {@link #resumeDurability()}, or another
     *     process has just ended the run
     */
    public Optional<ReassignmentExecution> resume() {
        return executor().resume();
    }

    /**
     * Uses only the journal to resume a durability run that stopped early while it was moving replicas. A run that stopped in any other
     * step needs no cleanup and has no entry in the journal; to continue it, make a new plan. If the run was cancelled, the resumed run
     * only finishes the cancellation, unless a kill has lost that request (see {@link DurabilityExecution#cancel()}).
     *
     * <p>You can resume while a broker is offline only if all its replicas are unfinished copies; the run sends those to another broker. If
     * the offline broker has any complete replica, including one that this run created, start the broker before you resume. Alternatively,
     * run a decommission plan for the broker, using this journal, and then make a new durability plan.
     *
     * @return the run; empty if there is none
     * @throws io.quorate.error.JournalInUseException if the run's process is still alive
     * @throws io.quorate.error.RefusedException if the policy now needs steps that the plan did not have
     */
    public Optional<DurabilityExecution> resumeDurability() {
        return durabilityExecutor().resume();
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
     * Lists the reassignments in progress, whoever started them, like {@code kafka-reassign-partitions.sh --list}. Changes nothing. Needs
     * {@code DESCRIBE} on the cluster.
     *
     * @return the reassignments, sorted by partition, or why they could not be read
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public Observed<List<OngoingReassignment>> list() {
        return FeatureContexts.of(quorate)
                .calls()
                .replicas()
                .requestAllReassignments()
                .get();
    }

    /**
     * Cancels reassignments, whoever started them: the partitions go back to their original replicas. To stop a run of your own, use {@link
     * ReassignmentExecution#cancel()}.
     *
     * <p>A reassignment is not cancelled if its target replicas have changed since it was listed, or if fewer than
     * {@code min.insync.replicas} of the original replicas are in sync. With too few original replicas in sync, a cancellation would block
     * producers, or cause an unclean leader election if the topic allows one. If {@code min.insync.replicas} cannot be read, a reassignment
     * is cancelled only if all its original replicas are in sync.
     *
     * <p>A cancellation changes no throttle; the result lists the throttles that remain. Kafka forgets the order of the original
     * replicas, so if the move would have replaced the leader, the leader is put first, and Kafka elects no other.
     * With ZooKeeper, Kafka 2.6 to 3.4.0 leaves the cancelled copies on disk (KAFKA-13972).
     *
     * <p>The principal needs {@code ALTER} on the cluster and {@code DESCRIBE} on the topics. This method also reads configs if the
     * principal has {@code DESCRIBE_CONFIGS} on the cluster and the topics.
     *
     * @param reassignments entries from {@link #list()}; if empty, nothing is cancelled
     * @return the cancelled reassignments, and the reasons why the others were not cancelled
     * @throws io.quorate.observe.ClusterObservationException if no broker answers; nothing was changed
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public CancellationResult cancel(Collection<OngoingReassignment> reassignments) {
        return new Cancellation(quorate).cancelListed(reassignments);
    }

    /**
     * Cancels the ongoing reassignments that are listed in a JSON file, like {@code kafka-reassign-partitions.sh --cancel}. This method
     * makes the same checks as {@link #cancel(Collection)}. Completed reassignments are not rolled back, and moves between the log dirs of
     * a broker continue.
     *
     * @param assignment the file that was executed
     * @return the cancelled reassignments, and the reasons why the others were not cancelled
     * @throws io.quorate.observe.ClusterObservationException if no broker answers; nothing was changed
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public CancellationResult cancel(PartitionAssignment assignment) {
        return new Cancellation(quorate).cancelTargets(assignment.targets());
    }

    /**
     * Checks that the partitions listed in a JSON file have the replicas, replica order and log dirs that the file specifies, like
     * {@code kafka-reassign-partitions.sh --verify}. Changes nothing: unlike the script, it removes no throttle.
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
