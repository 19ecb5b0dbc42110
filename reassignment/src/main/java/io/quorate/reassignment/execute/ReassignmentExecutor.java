// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.Quorate;
import io.quorate.claim.Claims;
import io.quorate.claim.HeldClaim;
import io.quorate.cluster.ClusterState;
import io.quorate.internal.admin.ClusterPin;
import io.quorate.internal.context.FeatureContext;
import io.quorate.internal.facade.FeatureContexts;
import io.quorate.internal.unit.Durations;
import io.quorate.observe.Section;
import io.quorate.problem.Problem;
import io.quorate.reassignment.internal.ending.Leftovers;
import io.quorate.reassignment.internal.ending.Unregistration;
import io.quorate.reassignment.internal.journal.PlanId;
import io.quorate.reassignment.internal.journal.RecordedRun;
import io.quorate.reassignment.internal.moves.Adoption;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.internal.moves.Route.Pace;
import io.quorate.reassignment.internal.run.AdminGateway;
import io.quorate.reassignment.internal.run.ClusterGateway;
import io.quorate.reassignment.internal.run.HaltException;
import io.quorate.reassignment.internal.run.ReceiverGuard;
import io.quorate.reassignment.internal.run.RunClaims;
import io.quorate.reassignment.internal.run.RunContext;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.internal.run.RunLimits;
import io.quorate.reassignment.internal.run.RunRates;
import io.quorate.reassignment.internal.run.RunReporter;
import io.quorate.reassignment.internal.run.ThrottleKeeper;
import io.quorate.reassignment.internal.steps.ReplicaSteps;
import io.quorate.reassignment.internal.throttle.AdminThrottleGateway;
import io.quorate.reassignment.internal.throttle.ThrottleGateway;
import io.quorate.reassignment.journal.JournalSession;
import io.quorate.reassignment.journal.MemoryJournal;
import io.quorate.reassignment.journal.ReassignmentJournal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.internal.access.PlanAccess;
import io.quorate.reassignment.progress.ReassignmentListener;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.reassignment.throttle.TimeWindow;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.KafkaException;

/**
 * Executes reassignment plans.
 *
 * <pre>{@code
 * ReassignmentExecutor executor = ReassignmentExecutor.builder(quorate)
 *         .throttle(DataRate.ofMegabytesPerSecond(50))
 *         .journal(FileJournal.in(Path.of("reassignments"))) // after a crash, start the same plan again
 *         .build();
 * try (ReassignmentExecution run = executor.start(plan)) {
 *     run.await(Duration.ofDays(3)).requireSuccess();
 * }
 * }</pre>
 *
 * <p>A run is one execution of a plan. The run reads the cluster before each step, skips completed moves, and takes over moves that are
 * already in progress. If the process is killed, start the same plan again with the same {@linkplain Builder#journal(ReassignmentJournal)
 * journal}, which stores the state of the run. Only one run can own the journal of a cluster at any time.
 *
 * <p>This class is thread-safe and needs Kafka 2.4 or later (KIP-455). The {@code Admin} client must stay open until the run has ended.
 *
 * <p>After the last move, a run verifies the goal of the plan (the requested outcome, such as an empty broker). If another client is still
 * reassigning a partition in a way that could affect the outcome, the run first waits for that reassignment. The run then checks each of
 * the following conditions that applies to the goal. A replica or partition is "in scope" if the plan's
 * {@link io.quorate.reassignment.plan.ReassignmentRequest} allows changes to its topic.
 *
 * <ul>
 *   <li>Each added broker has the replicas that the plan assigned to it. An added broker that is still empty fails the check even if the
 *       plan assigned it nothing, unless there are fewer replicas in scope than online brokers.
 *   <li>No replica in scope is on a broker that the goal excludes, or in a log dir that the goal empties.
 *   <li>Every partition in scope has the requested replication factor, replicas, leader or log dir.
 *   <li>If the plan relies on reassignments that were already in progress during planning, those reassignments have finished.
 *   <li>After {@code RepairRacks} or {@code RepairLogDirs}, no partition still needs the repair.
 *   <li>After {@code RelieveBrokers} or {@code RelieveDisks}, the bytes stored on each broker or disk are within the goal's limit. The
 *       request's {@code byteTolerance} adds a margin to that limit.
 *   <li>If the goal is to balance or repair the replica placement, no other client has reverted a finished move.
 * </ul>
 *
 * <p>The verification ignores deleted topics. It also ignores leaders and replica order, unless the goal specifies them. It does not
 * measure the balance again, so a new plan may still have moves.
 *
 * <p>After changing a throttle rate or {@code cordoned.log.dirs}, a run waits up to 10 s for the broker to report the new value. If the
 * wait times out, the run continues and adds a warning to {@link ReassignmentResult#facts()}. In that case, check that the broker reports
 * the new value before you start another run. If the broker still reports the old value, the next run could save that value as the original
 * setting, and restore it when that run ends. {@link DurabilityExecutor} and {@code ThrottleJanitor} log a warning about such a timeout,
 * but do not add it to their results.
 *
 * <p>Kafka loses the leader epochs when the leader replica of an empty partition moves to another log dir (KAFKA-15608), so followers
 * cannot fetch until the next record is written. As a workaround, a run hands the leadership to a follower and back. This handover is
 * impossible if no follower is in sync, the partition is being reassigned, or Kafka refuses the request. In those cases, the run still
 * completes, and its result lists the partition. A process that is killed during the handover can leave the replicas in a different order.
 *
 * <p>If the journal has an unfinished run of another plan, the new run ends the earlier run, which can then never be resumed. The new run
 * takes over the ongoing reassignments that its own plan needs, and cancels the earlier run's other reassignments. To avoid these
 * cancellations, finish the earlier plan first. If a reassignment cannot be cancelled safely, for example because too few of its original
 * replicas are in sync, it continues without a throttle. The result lists both the cancelled and the uncancelled reassignments.
 *
 * <p>If the new run has a throttle or a {@linkplain Builder#window(TimeWindow) time window}, the reassignments that it takes over keep the
 * earlier run's throttle rate until the new run sets its own rate. If the new run has neither, it removes the earlier run's throttle.
 *
 * <p>Without a journal, a run does not remove throttles that earlier runs or other tools have left behind. The result lists such throttles
 * if they apply to the run's brokers, or to reassignments that were in progress when the run started.
 *
 * <p>{@code docs/failure-table.md} has the common failures. A run handles the following cases by itself:
 *
 * <ul>
 *   <li>It replaces two replicas of a partition in one step if both brokers are cordoned, or if both are lost and the goal names them.
 *   <li>After a failover of the controller or a lost response, it reads the state before it retries.
 *   <li>It splits a request that is too large. If a list of throttled replicas is too long, it throttles {@code *}, and restores the list
 *       afterwards.
 *   <li>It works without cordons before {@code metadata.version} 4.3, and without Kafka's guard for the replication factor before 4.1.
 *   <li>If another client reverts the throttle, the run sets it again, and warns. If that client edits the list of throttled replicas, the
 *       run keeps both changes.
 *   <li>On Kafka 4.3, a copy hangs if another client submits the original assignment. The run cancels that copy, and starts it again.
 *   <li>It cordons a broker that it empties if it can, and checks for new partitions there at the end. It also moves new partitions that
 *       land in a log dir that it empties, or outside the brokers of {@code MoveTopics}.
 *   <li>It postpones a cancellation that would leave a partition without a leader.
 *   <li>If a cancellation changes the order of replicas, and so the preferred leader, the run restores the order, also after a kill. On
 *       Kafka 4.4, it does so once its cordons are lifted.
 *   <li>If a broker still shows the replicas from before the move during a rollback, the run believes them only after 10 s without a
 *       change.
 * </ul>
 *
 * <p><b>Rarer faults of brokers and disks:</b>
 *
 * <ul>
 *   <li>Another destination must keep the records, racks, replica limits and disk space of the plan. If a new broker dies and its share
 *       goes elsewhere, the run ends {@code INCOMPLETE}.
 *   <li>If a throttled or cordoned broker is down, the run reports it, and restores the setting on its return.
 *   <li>Up to Kafka 4.2, a move waits for a kept replica that is down. A removal that waits for such a broker is rolled back when the run
 *       ends or is cancelled.
 *   <li>If all replicas of a partition are on dead brokers or disks, the run reports the move as impossible, and finishes the rest.
 *   <li>If a step or election would hand the lead to a broker that deletes records, the run chooses another step, or halts. A rollback
 *       skips that move or election, names it, and finishes the rest.
 *   <li>While other partitions are below min ISR, no new move starts, unless dead brokers or disks are the cause.
 *   <li>A copy that no longer fits on its disk is rerouted or waits, at most three times, or once between log dirs before Kafka 4.2.
 *   <li>If the planned log dir of a new replica fails or is cordoned before its copy starts, the run uses another of that broker, and says
 *       so. An {@code ExplicitTarget} that names a failed one then ends {@code INCOMPLETE}.
 *   <li>After an internal error, the run restores the throttle, and ends {@code FAILED}.
 * </ul>
 *
 * <p><b>Other clients, and stopping:</b>
 *
 * <ul>
 *   <li>A reassignment that is a step of the plan, and already runs when the run starts, becomes the run's own. If another client's
 *       reassignment cannot end, the run ends {@code INCOMPLETE} after the stall timeout.
 *   <li>A partition whose replicas changed after the plan is left alone, unless it ends up outside the brokers of {@code MoveTopics}. A
 *       cancelled run leaves it alone too, and ends {@code INCOMPLETE}.
 *   <li>A deleted topic is skipped. A recreated one makes the run {@code INCOMPLETE}, or is moved if its broker is being emptied.
 *   <li>Of two throttled runs that start together on the same brokers in one process, one waits. Runs of different processes see each other
 *       only while they copy, or through a shared journal or claims.
 *   <li>A decommission that does not complete, or covers only some topics, uncordons the broker.
 *   <li>A run that loses its claim stops before its next write, and leaves the rest to a resumed run.
 * </ul>
 */
public final class ReassignmentExecutor {
    private final ClusterGateway gateway;
    private final ReassignmentListener listener;
    private final Leftovers leftovers;
    private final RunContext.Limits limits;
    private final RunRates rates;
    private final Duration pollInterval;
    private final Duration stallTimeout;
    private final StartCheck startCheck;
    private final Optional<ParentRun> parent;

    /** Holds claims only in the copy of the executor that is made for one run, never in the shared executor. */
    private final RunClaims claims;

    private ReassignmentExecutor(Builder builder) {
        this.gateway = builder.gateway;
        this.listener = builder.listener;
        this.leftovers = new Leftovers(gateway, builder.throttles, builder.journal, builder.time);
        this.limits = new RunContext.Limits(
                builder.limits.limits(), builder.pace, builder.stalledAfter, builder.brokerGrace, builder.reroutes);
        this.rates = new RunRates(builder.throttle, builder.window, builder.lowestThrottle, builder.limits);
        this.pollInterval = builder.pollInterval;
        this.stallTimeout = builder.stallTimeout;
        this.startCheck = new StartCheck(
                gateway, builder.throttles, builder.journal, leftovers, builder.foreign, builder.throttle.isPresent());
        this.parent = Optional.empty();
        this.claims = new RunClaims(gateway, "reassignment");
    }

    /** The executor of one run, which stops as soon as its claim is lost. */
    ReassignmentExecutor(ReassignmentExecutor shared, RunClaims claims, Optional<ParentRun> parent) {
        this(shared, shared.leftovers.guarded(claims::beforePoll, claims::beforeWrite), shared.rates, parent, claims);
    }

    private ReassignmentExecutor(
            ReassignmentExecutor shared,
            Leftovers leftovers,
            RunRates rates,
            Optional<ParentRun> parent,
            RunClaims claims) {
        this.claims = claims;
        this.leftovers = leftovers;
        this.gateway = leftovers.gateway();
        this.listener = shared.listener;
        this.limits = shared.limits.with(rates.limits().limits());
        this.rates = rates;
        this.pollInterval = shared.pollInterval;
        this.stallTimeout = shared.stallTimeout;
        this.startCheck = shared.startCheck;
        this.parent = parent;
    }

    /**
     * {@return a builder with the client and the settings of a {@link Quorate}}
     *
     * @param quorate the cluster
     */
    public static Builder builder(Quorate quorate) {
        return builder(FeatureContexts.of(quorate), quorate.claims());
    }

    static Builder builder(FeatureContext context, Claims claims) {
        return builder(new AdminGateway(context, claims), new AdminThrottleGateway(context))
                .time(context.time());
    }

    /** For tests, which pass gateways that can inject faults. */
    static Builder builder(ClusterGateway gateway, ThrottleGateway throttles) {
        return new Builder(gateway, throttles);
    }

    /**
     * Starts a plan on a new thread, or resumes an interrupted run of the same plan. The run changes replicas and leaders, sets throttle
     * configs temporarily, and sets {@code cordoned.log.dirs} on the brokers that it empties. It also ends any unfinished run of another
     * plan in the journal, and cancels that run's reassignments unless the new plan needs them. This method always uses the throttle, time
     * window and limits of this executor. To keep the settings of the interrupted run, use {@link #resume()}.
     *
     * @param plan the plan to execute
     * @return a handle for monitoring and controlling the run
     * @throws io.quorate.error.RefusedException if the plan has problems, a receiving broker is offline, or the
     *     {@linkplain io.quorate.reassignment.Reassignments retention check} finds that a receiving broker would delete records that the
     *     leader keeps. Also thrown if another client's reassignments conflict with the plan under {@link ForeignReassignments#REFUSE}, or
     *     if the principal is not authorized to describe the topics needed to verify the goal
     * @throws io.quorate.error.RefusedException if the plan is for another cluster
     * @throws io.quorate.error.JournalInUseException if another run owns the journal of this cluster
     * @throws io.quorate.claim.ClaimException if another tool has claimed (locked) a broker of the plan, or the claims cannot be read
     * @throws io.quorate.observe.ClusterObservationException if the cluster cannot be reached
     */
    public ReassignmentExecution start(ReassignmentPlan plan) {
        return start(plan, PlanId.of(plan), List.of());
    }

    private ReassignmentExecution start(ReassignmentPlan plan, String planId, List<Problem> problemsUnlessResumed) {
        ClusterState state = checkPlanAndObserve(plan);
        RunClaims own =
                new RunClaims(gateway, "reassignment: " + PlanAccess.get().goalName(plan));
        try {
            own.pinTo(plan.clusterId());
            Set<Integer> brokers = PlanAccess.get().brokers(plan);
            if (!brokers.isEmpty()) {
                own.takeAtStart(brokers, () -> hasUnfinishedRun(plan.clusterId()), leftovers.time());
            }
            // Once the claim is held, read the cluster again: the earlier state may show another tool's run.
            ReassignmentRun run = new ReassignmentExecutor(this, own, Optional.empty())
                    .prepare(
                            plan,
                            planId,
                            own.isEnabled() && !brokers.isEmpty() ? checkPlanAndObserve(plan) : state,
                            problemsUnlessResumed);
            return new ReassignmentExecution(
                    run.id(),
                    run.context(),
                    RunThread.start("quorate-reassignment-" + plan.clusterId(), own, run::run));
        } catch (Throwable e) {
            own.close();
            throw e;
        }
    }

    /**
     * Resumes the unfinished run using the plan that is stored in the journal. See {@link io.quorate.reassignment.Reassignments#resume()}.
     *
     * <p>A rollback that ended {@code INCOMPLETE} is resumed too, once the original brokers of its remaining partitions are online. After
     * it has ended {@code INCOMPLETE} three times, only {@link #start} with the same plan continues it.
     *
     * @return the run; empty if there is none
     */
    public Optional<ReassignmentExecution> resume() {
        String clusterId = observeBrokers().clusterId();
        ClusterPin pin = gateway.pinTo(clusterId);
        try (pin) {
            return resume(clusterId);
        }
    }

    private Optional<ReassignmentExecution> resume(String clusterId) {
        Optional<UnfinishedRun> unfinished = UnfinishedRun.find(leftovers.journal(), clusterId)
                .or(() -> UnfinishedRun.findFinishableRollback(leftovers.journal(), clusterId, this::observeAll));
        if (unfinished.isEmpty()) {
            try {
                leftovers.restoreAfterEndedRuns(observeBrokers());
            } catch (HaltException | KafkaException e) {
                throw HaltException.translateWithoutPlan("cleaning up after a reassignment", e);
            }
        }
        return unfinished.map(run -> {
            if (run.parent().isPresent()) {
                throw HaltException.rejectedPlan(HaltException.problemsOf(
                        Problem.Kind.CONFLICT,
                        List.of("The unfinished run is a durability run. Call resumeDurability().")));
            }
            ClusterState state = observeAll();
            if (!state.topics().isComplete()) {
                throw HaltException.rejectedPlan(
                        state.topics().gaps().stream().map(RunControl::unread).toList());
            }
            return resuming(run)
                    .start(
                            PlanAccess.get()
                                    .resume(
                                            run.stored(),
                                            run.history().plannedMoves(),
                                            run.history().plannedTopicIds(),
                                            state),
                            run.planId(),
                            HaltException.problemsOf(
                                    Problem.Kind.CONFLICT, List.of("Another process has ended the run meanwhile.")));
        });
    }

    /** Returns an executor with the run's throttle, window and limits, where this one has none. */
    ReassignmentExecutor resuming(UnfinishedRun run) {
        return new ReassignmentExecutor(
                this,
                leftovers,
                RunRates.of(run.history().state()).map(rates::orElse).orElse(rates),
                parent,
                claims);
    }

    boolean hasUnfinishedRun(String clusterId) {
        return !leftovers.journal().unfinished(clusterId).isEmpty();
    }

    Optional<UnfinishedRun> unfinished() {
        return UnfinishedRun.find(leftovers.journal(), observeBrokers().clusterId());
    }

    private ClusterState observeBrokers() {
        return newControl().retryOnce(() -> gateway.observe(Set.of(), name -> false));
    }

    ClusterState observeAll() {
        return newControl().retryOnce(() -> gateway.observe(EnumSet.allOf(Section.class), name -> true));
    }

    /**
     * Unregisters a broker that was emptied ({@link io.quorate.reassignment.plan.ReassignmentGoal.Decommission})
     * and stopped. Does nothing if it is already unregistered. Needs KRaft.
     *
     * <p>If the node is a controller that no longer votes, that registration is removed too. This needs {@code metadata.version} 4.4 and
     * kafka-clients 4.4. Otherwise it stays, and the call logs that.
     *
     * @param broker its node id
     * @throws io.quorate.error.KafkaOperationException if the broker is running or hosts replicas, the principal might not be authorized to describe all
     *     topics, or Kafka refused a request. The call can be repeated
     * @throws io.quorate.claim.ClaimException if another tool has claimed (locked) the broker, or the claims cannot be read
     * @throws io.quorate.observe.ClusterObservationException if the cluster cannot be reached
     */
    public void unregister(int broker) {
        try (HeldClaim claim = claimToUnregister(broker)) {
            Unregistration.runRetrying(gateway.guarded(() -> {}, claim::requireHeld), newControl(), broker);
        } catch (HaltException | KafkaException e) {
            throw HaltException.translateWithoutPlan("unregistering broker " + broker, e);
        }
    }

    /** A cluster that does not answer is reported as such, not as one whose claims are unreadable. */
    private HeldClaim claimToUnregister(int broker) {
        var _ = observeBrokers();
        return gateway.claim(Set.of(broker), "unregistering broker " + broker);
    }

    private ClusterState checkPlanAndObserve(ReassignmentPlan plan) {
        StartCheck.refuseProblems(plan);
        try {
            return observe(plan.clusterId(), Set.of(Section.REASSIGNMENTS));
        } catch (HaltException | KafkaException e) {
            throw HaltException.translate("starting a reassignment", e);
        }
    }

    ReassignmentRun prepare(ReassignmentPlan plan) {
        return prepare(plan, PlanId.of(plan), checkPlanAndObserve(plan), List.of());
    }

    private ReassignmentRun prepare(
            ReassignmentPlan plan, String planId, ClusterState state, List<Problem> problemsUnlessResumed) {
        try {
            return openRun(
                    plan,
                    startCheck.run(plan, planId, state, newControl(), problemsUnlessResumed),
                    newControl(),
                    event -> {});
        } catch (HaltException | KafkaException e) {
            throw HaltException.translate("starting a reassignment", e);
        }
    }

    /** Prepares a step of a durability run, which has checked the cluster itself. */
    ReassignmentRun prepareStep(ReplicaSteps.StepPlan step, RunControl control, ReassignmentListener also) {
        ReassignmentPlan plan = step.plan();
        String planId = PlanId.of(plan);
        MoveTable table = leftovers
                .resumable(plan.clusterId(), planId)
                .map(run -> run.table(plan))
                .orElseGet(() -> MoveTable.of(plan));
        Adoption.adoptStepsOfMoves(table, step.adopted());
        return openRun(plan, new StartCheck.Result(planId, table, List.of(), Map.of()), control, also);
    }

    /**
     * Takes over from earlier runs, opens the plan's journal and builds the run. The problems in {@code found} refuse a new run, but not a
     * resumed one.
     */
    private ReassignmentRun openRun(
            ReassignmentPlan plan, StartCheck.Result found, RunControl control, ReassignmentListener also) {
        Takeover takeover = new Takeover(leftovers, plan, found.planId(), found.table());
        takeover.run(control, rates.throttle());
        JournalSession opened = leftovers.journal().open(plan.clusterId(), takeover.planId());
        try {
            JournalSession session = new SharedSession(opened);
            RecordedRun before = RecordedRun.of(session);
            if (!found.problems().isEmpty() && !before.isResumable()) {
                throw HaltException.rejectedPlan(found.problems());
            }
            RunReporter reporter = new RunReporter(event -> {
                also.onEvent(event);
                listener.onEvent(event);
            });
            OwnershipGuard ownership = new OwnershipGuard(session, control);
            Leftovers owned = leftovers.guarded(ownership::beforePoll, ownership::beforeWrite);
            ClusterGateway waiting = control.withLoginWaits(owned.gateway());
            var keeper = new ThrottleKeeper(
                    new WaitingThrottles(owned.throttles(), control.logins()), session, rates, control, reporter);
            keeper.watch(found.throttles());
            Map<String, String> fields = new TreeMap<>();
            parent.map(ParentRun::toFields).ifPresent(fields::putAll);
            fields.put(RunRates.FIELD, rates.toJson());
            var receivers =
                    new ReceiverGuard(waiting, control.time(), plan.request().dataLossAllowedOn());
            return new ReassignmentRun(
                    new RunContext(plan, waiting, session, control, limits, keeper, reporter, claims, receivers),
                    found.table(),
                    takeover,
                    before,
                    fields);
        } catch (Throwable e) {
            opened.close();
            throw e;
        }
    }

    /** Reads the cluster, and refuses it if a plan was made for another one. */
    ClusterState observe(String clusterId, Set<Section> sections) {
        ClusterState state = newControl().retryOnce(() -> gateway.observe(sections, name -> false));
        StartCheck.refuseOtherCluster(clusterId, state);
        return state;
    }

    RunControl newControl() {
        RunControl control = new RunControl(leftovers.time(), stallTimeout, pollInterval, rates.window());
        control.stallWarningAfter(limits.stalledAfter());
        return control;
    }

    ReassignmentListener listener() {
        return listener;
    }

    RunClaims claims() {
        return claims;
    }

    Leftovers leftovers() {
        return leftovers;
    }

    /** Builds a {@link ReassignmentExecutor}. Not thread-safe. */
    @CanIgnoreReturnValue
    public static final class Builder {
        private final ClusterGateway gateway;
        private final ThrottleGateway throttles;
        private ReassignmentListener listener = event -> {};
        private ReassignmentJournal journal = new MemoryJournal();
        private Time time = Time.system();
        private RunLimits.Choice limits = RunLimits.Choice.NONE;
        private Optional<Pace> pace = Optional.empty();
        private Optional<DataRate> throttle = Optional.empty();
        private Optional<TimeWindow> window = Optional.empty();
        private DataRate lowestThrottle = DataRate.ofMegabytesPerSecond(1);
        private Duration pollInterval = Duration.ofMillis(500);
        private Duration stallTimeout = Duration.ofMinutes(10);
        private Duration stalledAfter = Duration.ofMinutes(1);
        private Duration brokerGrace = Duration.ofSeconds(30);
        private ForeignReassignments foreign = ForeignReassignments.WAIT;
        private boolean reroutes;

        private Builder(ClusterGateway gateway, ThrottleGateway throttles) {
            this.gateway = Objects.requireNonNull(gateway, "gateway");
            this.throttles = Objects.requireNonNull(throttles, "throttles");
        }

        /** For targets that Quorate chose itself: another broker may replace one that is lost. */
        Builder reroutingExplicitTargets() {
            reroutes = true;
            return this;
        }

        /**
         * Moves each partition in one step, so that the copies that a crash leaves in flight have the targets that a new durability plan
         * adopts.
         */
        Builder allReplicasAtOnce() {
            pace = Optional.of(Pace.ALL_AT_ONCE);
            return this;
        }

        /**
         * Sets how many partitions are reassigned at the same time. If not set, the limit is 2,000 partitions, of which at most 500 can be
         * larger than 1 MiB. Unlike {@link #limits}, this method keeps the other limits, also those of a resumed run.
         *
         * @param partitions the number of partitions; must be at least 1
         * @return this builder
         * @throws IllegalArgumentException if the number is less than 1
         */
        public Builder partitionsInFlight(int partitions) {
            limits = limits.withPartitionsInFlight(AdmissionLimits.Builder.positive("partitionsInFlight", partitions));
            return this;
        }

        /**
         * Sets a listener. If not set, there is none.
         *
         * @param events the listener
         * @return this builder
         */
        public Builder listener(ReassignmentListener events) {
            this.listener = Objects.requireNonNull(events, "events");
            return this;
        }

        /**
         * Sets the journal that lets another process resume a run. If not set, the journal is kept in memory and is lost in a crash.
         *
         * @param records the journal
         * @return this builder
         */
        public Builder journal(ReassignmentJournal records) {
            this.journal = Objects.requireNonNull(records, "records");
            return this;
        }

        /**
         * Sets the clock. The default is that of the {@link Quorate}.
         *
         * @param clock the clock
         * @return this builder
         */
        public Builder time(Time clock) {
            this.time = Objects.requireNonNull(clock, "clock");
            return this;
        }

        /**
         * Sets how much data is copied at the same time, replacing all earlier limits. If not set, a new run has
         * {@link AdmissionLimits#defaults()}, and a resumed run keeps its limits.
         *
         * @param most the limits
         * @return this builder
         */
        public Builder limits(AdmissionLimits most) {
            this.limits =
                    RunLimits.Choice.of(Objects.requireNonNull(most, "most").forRun());
            return this;
        }

        /**
         * Sets the rate at which each broker may send and receive data for the moves. If not set, nothing is throttled.
         *
         * @param rate the throttle rate. It must exceed the product of the moving partitions' write rate and replication factor, because
         *     traffic to in-sync followers also uses up the leader's throttle
         * @return this builder
         */
        public Builder throttle(DataRate rate) {
            this.throttle = Optional.of(rate);
            return this;
        }

        /**
         * Sets the hours in which replicas may move. By default, replicas may move at any time.
         *
         * @param hours the allowed hours. Outside these hours, a run starts no move, and slows its moves in progress to the rate of
         *     {@link TimeWindow#throttleOutside} (1 MB/s by default), even if you set no {@linkplain #throttle throttle}
         * @return this builder
         */
        public Builder window(TimeWindow hours) {
            this.window = Optional.of(hours);
            return this;
        }

        /**
         * Sets the lowest {@linkplain #throttle throttle} that the executor accepts. This minimum exists because a replica never catches up
         * if the throttle is too low. The default is 1 MB/s.
         *
         * @param rate the minimum throttle
         * @return this builder
         */
        public Builder lowestThrottle(DataRate rate) {
            this.lowestThrottle = Objects.requireNonNull(rate, "rate");
            return this;
        }

        /**
         * Sets the interval between polls of the cluster. The default is 500 ms. Each poll reads the state of the brokers and partitions.
         * Between polls, the run makes a cheaper request that only lists the ongoing reassignments. The next poll happens early once a
         * quarter of the ongoing moves have finished, or all of them if no move is left to start. If all moves have started and brokers
         * respond slowly, polls can be up to four intervals apart. The run reads the number of copied bytes and the free disk space every
         * 2 s. Once all moves have started, these reads can be up to 20 s apart on brokers with many replicas and ample free space.
         *
         * @param interval the poll interval; must be positive
         * @return this builder
         * @throws IllegalArgumentException if the duration is not positive
         */
        public Builder pollInterval(Duration interval) {
            this.pollInterval = Durations.requirePositive("pollInterval", interval);
            return this;
        }

        /**
         * Sets the stall timeout. If a run makes no progress for this long, the run fails and cancels the stalled moves. The default is 10
         * minutes. A move is not cancelled while its new replica still grows, even if {@linkplain #stallWarningAfter producers write
         * faster} than the replica is copied. The timeout does not advance while the run:
         * <ul>
         *   <li>is paused, or is outside its time window
         *   <li>waits for the cluster to become healthy, or for other reassignments to finish so that a move can start
         *   <li>waits for the offline destination broker of a move, but only during the {@linkplain #brokerGrace grace period}
         * </ul>
         *
         * <p>If the run cannot observe its moves, for example after losing its connection, the run does not cancel them. If the moves stay
         * unobservable for six times as long as this timeout, the run fails, and leaves the moves and their throttle in place for
         * {@link ReassignmentExecutor#resume()}.
         *
         * @param timeout the stall timeout; must be positive
         * @return this builder
         * @throws IllegalArgumentException if the duration is not positive
         */
        public Builder stallTimeout(Duration timeout) {
            this.stallTimeout = Durations.requirePositive("stallTimeout", timeout);
            return this;
        }

        /**
         * Sets how long a run waits before it warns listeners about a lack of progress. The default is 1 minute. After this time, listeners
         * get:
         * <ul>
         *   <li>a {@code Stalled} event if a new replica's lag has not decreased
         *   <li>in addition, a {@code Holding} event if the lag has not decreased because producers write faster than the replica is
         *       copied. This event is repeated every minute. If the throttle is too low, the event recommends a rate that is enough for all
         *       moves on the same brokers
         *   <li>a {@code Holding} event if another step of the run, such as a move between log dirs, has made no progress
         * </ul>
         *
         * <p>If you set less than 15 s, the run still waits 15 s before it sends either {@code Holding} event.
         *
         * @param time the time without progress; must be positive
         * @return this builder
         * @throws IllegalArgumentException if the duration is not positive
         */
        public Builder stallWarningAfter(Duration time) {
            this.stalledAfter = Durations.requirePositive("stallWarningAfter", time);
            return this;
        }

        /**
         * Sets how long a broker may be offline before the run tries to redirect the moves that have this broker as their destination. To
         * redirect a move, the run cancels it and copies the replica to another broker instead. The default is 30 s. A move is redirected
         * only if the new placement satisfies the plan's rack constraints, limits and goal. Otherwise, the move waits for the offline
         * broker until the {@linkplain #stallTimeout stall timeout}.
         *
         * <p>A cancellation discards the data that was already copied to the broker, so the run extends the grace period by one second for
         * each copied MB, but by at most 30 minutes. There is no extension if one of the moves to the broker is urgent. A move is urgent
         * if, at planning time, its partition had a replica on an offline broker and at most {@code min.insync.replicas} replicas in sync.
         *
         * @param grace the grace period; must be positive
         * @return this builder
         * @throws IllegalArgumentException if the duration is not positive
         */
        public Builder brokerGrace(Duration grace) {
            this.brokerGrace = Durations.requirePositive("brokerGrace", grace);
            return this;
        }

        /**
         * Sets what to do when another client reassigns partitions of the plan. The default is {@link ForeignReassignments#WAIT}.
         *
         * @param policy what to do
         * @return this builder
         */
        public Builder foreignReassignments(ForeignReassignments policy) {
            this.foreign = Objects.requireNonNull(policy, "policy");
            return this;
        }

        /**
         * {@return the executor}
         *
         * @throws IllegalArgumentException if the throttle is below {@link #lowestThrottle}
         */
        public ReassignmentExecutor build() {
            throttle.ifPresent(rate -> ThrottleKeeper.check(rate, lowestThrottle));
            window.flatMap(TimeWindow::rateOutside).ifPresent(rate -> ThrottleKeeper.check(rate, lowestThrottle));
            return new ReassignmentExecutor(this);
        }
    }
}
