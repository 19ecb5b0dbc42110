// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.internal.text.Text;
import io.quorate.observe.ClusterObservationException;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.roll.AgreeingPolls.Decision;
import io.quorate.upgrade.internal.roll.StorageCheck.Basis;
import io.quorate.upgrade.internal.run.ClusterIdCheck;
import io.quorate.upgrade.internal.run.PollSettings;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunProblems;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.internal.run.Stopwatch;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.Wave;
import io.quorate.upgrade.plan.internal.waves.GateReason;
import io.quorate.upgrade.plan.internal.waves.GateVerdict;
import io.quorate.upgrade.plan.internal.waves.NextWave;
import io.quorate.upgrade.plan.internal.waves.RestartGate;
import io.quorate.upgrade.state.RunControl;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Decides which nodes may be stopped next, and when. Without it, a stop could take a partition below its {@code min.insync.replicas}, or
 * cost the quorum its majority. It has two entry points:
 *
 * <ul>
 *   <li>{@link #awaitNextWave} is the first step of every wave. It polls until several polls in a row select the same nodes at the same quorum
 *       epoch, because each broker learns of a change in its own time. The run ends as {@code BLOCKED} if that takes longer than
 *       {@code gateTimeout}.
 *   <li>{@link #pollBeforeStop} is a single poll for given nodes. {@link NodeRoller} calls it right before the stop. It also judges the stop for a
 *       revert, and a stop that is repeated after an outage of the host.
 * </ul>
 *
 * <p>A poll allows a stop if no partition is being reassigned, the {@link RestartGate} accepts the metadata, the other nodes show
 * {@link SignsOfLife}, and the nodes have no {@link UnfinishedCopies}. A <em>repair</em> is the restart of a broker that its followers
 * cannot reach. For that stop, the gate counts the {@link LostFollowers} as in sync. The {@link UndoGate} keeps a node that has
 * failed with the run's change from blocking its own restart.
 *
 * <p>The polls follow each other quickly while all is well. After a refusal, a disagreement, or an election that the run did not cause,
 * they are far apart, so that the cluster has to stay healthy for a while.
 */
final class PreStopCheck {
    private final RunContext context;
    private final RestartGate gate;
    private final UndoGate undoGate;
    private final RecentPolls recentPolls;
    private final RaisedMinIsrExemption minIsrExemption;

    /** The nodes whose restart had begun, and was not recorded as done, when this check was created. */
    private final Set<Integer> interruptedNodes;

    /** For how long each broker has been observed without its followers. */
    private final Map<Integer, Stopwatch> timeWithoutFollowers = new HashMap<>();

    /**
     * The quorum's epoch right before the previous stop. Empty if it is unknown, or if that stop included the quorum's leader and so had to
     * cause an election.
     */
    private Optional<Integer> expectedQuorumEpoch = Optional.empty();

    PreStopCheck(RunContext context, RecentPolls recentPolls) {
        this.context = context;
        this.gate = RestartGate.of(context.plan());
        this.recentPolls = recentPolls;
        this.minIsrExemption = new RaisedMinIsrExemption(context);
        this.interruptedNodes = context.journal().interruptedNodes();
        this.undoGate = new UndoGate(context, interruptedNodes);
    }

    /** A wave that may be stopped, and the state of the cluster in the poll that allowed it. */
    record AdmittedWave(Wave wave, ClusterState state) {}

    /**
     * Waits until the next wave may be stopped, and returns it. Returns empty if a rollback finds a node down that it can restore instead.
     *
     * @param excludedNodes the nodes that must not be selected, because they have restarted, are skipped or are deferred
     */
    Optional<AdmittedWave> awaitNextWave(Roll roll, Set<Integer> excludedNodes) {
        PollSettings polling = context.settings().polling();
        Agreement agreement = new Agreement();
        return context.signals()
                .poller((polls, elapsed) -> agreement.isCalm ? polling.shortestPause() : polling.longestPause())
                .until(
                        "the next wave",
                        () -> agreement.poll(roll, excludedNodes),
                        wave -> wave.isPresent() || agreement.hasFoundRestorableNode)
                .last();
    }

    /** Counts the consecutive polls that agree, during one wait for a wave. */
    private final class Agreement {
        private final Stopwatch waited = new Stopwatch(context.time());
        private final AgreeingPolls agreeingPolls =
                new AgreeingPolls(context.settings().polling());
        /** Whether every poll so far has allowed the same stop at the expected epoch. Once false, the polls stay slow for this wait. */
        private boolean isCalm = true;

        private boolean hasFoundRestorableNode;
        private boolean hasNamedFailedNodes;

        /** Polls once. Returns the wave if enough polls agree on it, or empty to go on waiting. Ends the run at the timeout. */
        Optional<AdmittedWave> poll(Roll roll, Set<Integer> excludedNodes) {
            // The operator's pause does not count towards the timeout, and the polls before it are out of date.
            if (context.signals().isPaused()) {
                context.signals().pauseOrEndIfRequested(context.tracker());
                waited.restart();
                agreeingPolls.restart();
            }
            context.signals().pauseOrEndIfRequested(context.tracker());
            int loginWaitsBefore = context.signals().loginWait().pauseCount();
            Poll poll = pollForNextWave(roll, excludedNodes);
            // The same holds if the read had to wait for a login.
            if (loginWaitsBefore != context.signals().loginWait().pauseCount()) {
                waited.restart();
                agreeingPolls.restart();
            }
            Decision decision = poll.decision();
            Optional<GateReason> disagreement = agreeingPolls.add(decision);
            isCalm &= poll.allowsStop()
                    && disagreement.isEmpty()
                    && expectedQuorumEpoch.orElse(decision.quorumEpoch()) == decision.quorumEpoch();
            // While all is calm, the polls that the previous wave's checks made count too. They are then forgotten, so
            // that they count only once.
            if (isCalm) {
                agreeingPolls.addEarlierPolls(countAgreeingRecentPolls(poll, roll, excludedNodes));
            }
            recentPolls.forget();
            if (agreeingPolls.allowStop()) {
                context.tracker().setControl(RunControl.RUNNING, "");
                return Optional.of(new AdmittedWave(
                        poll.next().wave().orElseThrow(), poll.state().orElseThrow()));
            }
            // If two polls each allow a stop but disagree, the disagreement is the reason to wait.
            GateVerdict verdict = disagreement
                    .map(reason -> new GateVerdict(List.of(reason)))
                    .orElse(poll.next().verdict());
            // The timeout applies only while there is a reason to wait, not while agreeing polls are being collected.
            if (!poll.allowsStop() || !verdict.isSafe()) {
                if (!poll.allowsStop() && poll.state().isPresent()) {
                    RollbackWait wait =
                            RollbackWait.of(context, roll, poll.state().get(), excludedNodes);
                    hasFoundRestorableNode = wait.hasRestorableNode();
                    if (hasFoundRestorableNode) {
                        context.tracker().setControl(RunControl.RUNNING, "");
                        return Optional.empty();
                    }
                    verdict = nameFailedNodes(wait, verdict);
                }
                context.tracker().setControl(RunControl.AT_GATE, verdict.describe());
                if (waited.hasLasted(context.settings().gateTimeout())) {
                    throw gateTimeoutException(verdict);
                }
            }
            return Optional.empty();
        }

        /** Also logs the explanation once, so that a program without a listener shows it before the timeout. */
        private GateVerdict nameFailedNodes(RollbackWait wait, GateVerdict refusal) {
            GateVerdict explained = wait.explain(refusal);
            if (!hasNamedFailedNodes && !explained.equals(refusal)) {
                hasNamedFailedNodes = true;
                context.tracker()
                        .report("The rollback waits for "
                                + explained.reasons().getFirst().describe());
            }
            return explained;
        }
    }

    /**
     * Counts how many of the {@link RecentPolls} right before this poll allow the same stop. They hold only brokers, ISRs and the quorum,
     * so they are judged with the configs and reassignments of this poll.
     */
    private int countAgreeingRecentPolls(Poll poll, Roll roll, Set<Integer> excludedNodes) {
        int agreeingPolls = 0;
        for (ClusterState earlier : recentPolls.consecutiveStates()) {
            ClusterState merged = poll.state().orElseThrow().toBuilder()
                    .brokers(earlier.brokers())
                    .topics(earlier.topics())
                    .quorum(earlier.quorum())
                    .build();
            agreeingPolls =
                    selectWave(merged, roll, excludedNodes).decision().equals(poll.decision()) ? agreeingPolls + 1 : 0;
        }
        return agreeingPolls;
    }

    private RunStoppedException gateTimeoutException(GateVerdict verdict) {
        List<String> reasons = new ArrayList<>();
        reasons.add("The next node could not be stopped safely within "
                + Text.duration(context.settings().gateTimeout()) + ". No node is down because of this run.");
        verdict.reasons().stream().limit(10).forEach(reason -> reasons.add(reason.describe()));
        return RunStoppedException.blockedBy(RunProblems.decisive(verdict.reasons()), reasons);
    }

    /** Reads the cluster and selects the next wave. A failed read forbids the stop. A denied read, or another cluster id, ends the run. */
    private Poll pollForNextWave(Roll roll, Set<Integer> excludedNodes) {
        try {
            ClusterState state = minIsrExemption.applyTo(context.gateway().observe());
            ClusterIdCheck.requireClusterOfPlan(context.plan(), state);
            Poll poll = confirmByProbes(selectWave(state, roll, excludedNodes), state, roll, excludedNodes);
            // A denied read ends the run only if it keeps the gate closed: the policy may not need the other reads.
            Set<GateReason> reasons = Set.copyOf(poll.next().verdict().reasons());
            RunStoppedException.throwIfDenied(
                    Stream.of(state.topics(), state.topicConfigs(), state.quorum(), state.reassignments())
                            .flatMap(section -> section.gaps().stream())
                            .filter(gap -> reasons.contains(GateReason.notObserved(gap)))
                            .toList());
            return poll;
        } catch (ClusterObservationException e) {
            RunStoppedException.throwIfDenied(List.of(e.gap()));
            return new Poll(new NextWave(Optional.empty(), notObservedVerdict(e)), Optional.empty());
        }
    }

    /**
     * Withdraws the wave that the metadata allows if a probe finds a reason against it. A rollback then selects a changed broker that is
     * silent instead, because no other node may stop until that one is repaired.
     */
    private Poll confirmByProbes(Poll poll, ClusterState state, Roll roll, Set<Integer> excludedNodes) {
        List<GateReason> reasons = poll.allowsStop() ? probeForObstacles(state, poll.nodes(), Set.of()) : List.of();
        if (reasons.isEmpty()) {
            return poll;
        }
        Set<Integer> silent = new SignsOfLife(context, state, excludedNodes).findSilentBrokersAwaitingRollback();
        return new Poll(
                undoGate.selectSafeNode(state, roll, silent::contains)
                        .filter(next -> reasonsFromReassignments(state).isEmpty()
                                && probeForObstacles(
                                                state, next.wave().orElseThrow().nodeIds(), Set.of())
                                        .isEmpty())
                        .orElseGet(() -> new NextWave(Optional.empty(), new GateVerdict(reasons))),
                poll.state());
    }

    /** Asks the nodes themselves for the reasons against a stop that the metadata does not show. */
    private List<GateReason> probeForObstacles(ClusterState state, Set<Integer> nodes, Set<Integer> alreadyDown) {
        Set<Integer> downTogether = new TreeSet<>(nodes);
        downTogether.addAll(alreadyDown);
        List<GateReason> reasons = new ArrayList<>(new SignsOfLife(context, state, downTogether).probeForSilentNodes());
        if (waitsForMoves()) {
            nodes.forEach(
                    node -> reasons.addAll(new UnfinishedCopies(context.gateway(), state).reasonsNotToStop(node)));
        }
        return reasons;
    }

    /** Whether reassignments and {@link UnfinishedCopies} hold up a stop. An override or the safety level {@code NONE} turns that off. */
    private boolean waitsForMoves() {
        return !context.plan().request().overrides().containsKey(PreflightCheck.REASSIGNMENTS)
                && context.plan().request().policy().level() != SafetyLevel.NONE;
    }

    /**
     * Selects the next wave from this state: a failed node that is absent, otherwise none during a reassignment, otherwise a repair that is
     * due, otherwise a planned wave.
     */
    private Poll selectWave(ClusterState state, Roll roll, Set<Integer> excludedNodes) {
        List<GateReason> reassignmentReasons = reasonsFromReassignments(state);
        return new Poll(
                undoGate.selectAbsentSuspect(state, roll, excludedNodes)
                        .orElseGet(() -> reassignmentReasons.isEmpty()
                                ? selectRepairWave(state, roll, excludedNodes)
                                        .orElseGet(() -> selectPlannedWave(state, roll, excludedNodes))
                                : new NextWave(Optional.empty(), new GateVerdict(reassignmentReasons))),
                Optional.of(state));
    }

    /**
     * If the planned wave is refused, selects a changed broker that is out of sync instead. It does not while a broker has lost its
     * followers, because a follower could not rejoin before the repair of that broker.
     */
    private NextWave selectPlannedWave(ClusterState state, Roll roll, Set<Integer> excludedNodes) {
        NextWave planned = NextWave.choose(gate, roll, state, excludedNodes);
        return planned.wave().isPresent() || !timeWithoutFollowers.isEmpty()
                ? planned
                : undoGate.selectSuspectOutOfSync(state, roll, excludedNodes).orElse(planned);
    }

    /**
     * Selects a broker whose repair is due and passes the gate. It goes first, because its followers cannot be stopped safely until they
     * reach it again.
     */
    private Optional<NextWave> selectRepairWave(ClusterState state, Roll roll, Set<Integer> excludedNodes) {
        return roll.steps().stream()
                .filter(step -> !excludedNodes.contains(step.nodeId()))
                .flatMap(step -> stateIfRepairIsDue(state, roll, step.nodeId()).stream()
                        .map(stateForRepair -> gate.check(stateForRepair, Set.of(step.nodeId()), Set.of()))
                        .filter(GateVerdict::isSafe)
                        .map(safe -> new NextWave(
                                Optional.of(new Wave(step.role(), Wave.Kind.REGULAR, List.of(step))), safe)))
                .findFirst();
    }

    /**
     * Returns the state by which the gate judges the repair of this broker, or empty if no repair is due. Also starts or resets the timer
     * for its lost followers.
     */
    private Optional<ClusterState> stateIfRepairIsDue(ClusterState state, Roll roll, int node) {
        new UnreplicatedRecords(context, node).trackLogSizes(state);
        Optional<ClusterState> stateForRepair = new LostFollowers(context, node).stateForRepair(state);
        // No timer is needed if there is nothing to repair. The repair of an interrupted node is due at once.
        if (stateForRepair.isEmpty() || interruptedNodes.contains(node)) {
            timeWithoutFollowers.remove(node);
            return stateForRepair;
        }
        // The followers may be cut off only briefly, or for a cause that no restart removes. So wait first, and repair
        // only if this roll changes something that can affect them. The wait takes at most half of the gate's timeout,
        // so that the repair becomes due before that timeout ends the run.
        Stopwatch sinceFollowersLost = timeWithoutFollowers.computeIfAbsent(node, _ -> new Stopwatch(context.time()));
        ReplicationSecurity security = ReplicationSecurity.read(context, roll, node);
        boolean hasWaited = sinceFollowersLost.hasLasted(security.isrShrinkTime())
                || sinceFollowersLost.hasLasted(context.settings().gateTimeout().dividedBy(2));
        boolean restoresOrChangesSettings = context.nodeUpdate().isUndoRoll(roll)
                || context.nodeUpdate().appliesRequestedSettings(context, node, roll);
        return stateForRepair.filter(_ -> hasWaited && restoresOrChangesSettings && security.mayAffectFollowers());
    }

    /**
     * Returns why an admitted wave may be stopped, for the {@link StorageCheck}: it passed the gate with the real ISRs, or it is a repair.
     * A repair counts as requested in a rollback, and for nodes whose restart was interrupted.
     */
    Basis stopBasis(ClusterState state, Set<Integer> nodes) {
        if (nodes.stream()
                .allMatch(node ->
                        new LostFollowers(context, node).stateForRepair(state).isEmpty())) {
            return Basis.GATE;
        }
        boolean isRollback = context.isRollingBack();
        return isRollback || interruptedNodes.containsAll(nodes) ? Basis.REQUESTED_REPAIR : Basis.OWN_REPAIR;
    }

    /** The result of one poll. The state is empty if the cluster could not be read. */
    private record Poll(NextWave next, Optional<ClusterState> state) {
        boolean allowsStop() {
            return next.wave().isPresent();
        }

        Decision decision() {
            return Decision.of(nodes(), state);
        }

        private Set<Integer> nodes() {
            return next.wave().map(Wave::nodeIds).orElse(Set.of());
        }
    }

    /**
     * Polls once whether exactly these nodes may be stopped now, and remembers the quorum epoch that the next wait expects. The poll is
     * repeated if it had to wait for a login, because a part of it is then out of date.
     */
    LastPoll pollBeforeStop(Set<Integer> nodes) {
        return pollBeforeStop(nodes, state -> Set.of());
    }

    /** Like {@link #pollBeforeStop(Set)}, beside other nodes of the wave. {@code findAlreadyDown} selects those that are not back yet. */
    LastPoll pollBeforeStop(Set<Integer> nodes, Function<ClusterState, Set<Integer>> findAlreadyDown) {
        int loginWaitsBefore = context.signals().loginWait().pauseCount();
        LastPoll lastPoll = pollOnceBeforeStop(nodes, findAlreadyDown);
        return loginWaitsBefore == context.signals().loginWait().pauseCount()
                ? lastPoll
                : pollBeforeStop(nodes, findAlreadyDown);
    }

    private LastPoll pollOnceBeforeStop(Set<Integer> nodes, Function<ClusterState, Set<Integer>> findAlreadyDown) {
        try {
            ClusterState state = minIsrExemption.applyTo(context.gateway().observe());
            Set<Integer> alreadyDown = findAlreadyDown.apply(state);
            Optional<ClusterState> stateForRepair = stateForRepair(state, nodes);
            boolean isRepair = stateForRepair.isPresent();
            List<GateReason> reasons = reasonsFromMetadata(stateForRepair.orElse(state), nodes, alreadyDown);
            if (reasons.isEmpty()) {
                reasons.addAll(probeForObstacles(state, nodes, alreadyDown));
            }
            expectedQuorumEpoch = state.quorum()
                    .value()
                    .map(MetadataQuorum::leadership)
                    .filter(leadership -> !nodes.contains(leadership.leaderId()))
                    .map(MetadataQuorum.Leadership::epoch);
            return new LastPoll(
                    new GateVerdict(reasons),
                    isRepair ? PostStopCheck.disabled(context) : PostStopCheck.of(context, state, nodes),
                    isRepair,
                    Optional.of(state));
        } catch (ClusterObservationException e) {
            return new LastPoll(notObservedVerdict(e), PostStopCheck.disabled(context), false, Optional.empty());
        }
    }

    /**
     * Returns the reasons against a stop, other than the gaps of this state. Unlike a poll, it probes the other nodes in spite of those
     * gaps, because a blind stop is not held up by them.
     */
    List<GateReason> findObjections(ClusterState state, Set<Integer> nodes, Set<Integer> alreadyDown) {
        List<GateReason> objections =
                withoutGaps(reasonsFromMetadata(stateForRepair(state, nodes).orElse(state), nodes, alreadyDown));
        return objections.isEmpty() ? withoutGaps(probeForObstacles(state, nodes, alreadyDown)) : objections;
    }

    static List<GateReason> withoutGaps(List<GateReason> reasons) {
        return reasons.stream()
                .filter(reason -> reason.category() != GateReason.Category.NOT_OBSERVED)
                .toList();
    }

    /** Returns the state with the lost followers of these nodes counted as in sync, or empty if they have lost none. */
    private Optional<ClusterState> stateForRepair(ClusterState state, Set<Integer> nodes) {
        Optional<ClusterState> repaired = Optional.empty();
        for (int node : nodes) {
            Optional<ClusterState> next = new LostFollowers(context, node).stateForRepair(repaired.orElse(state));
            repaired = next.isPresent() ? next : repaired;
        }
        return repaired;
    }

    private List<GateReason> reasonsFromMetadata(ClusterState state, Set<Integer> nodes, Set<Integer> alreadyDown) {
        List<GateReason> reasons = new ArrayList<>();
        // A reassignment may be waiting for the absent node.
        if (!undoGate.areAbsentSuspects(state, nodes)) {
            reasons.addAll(reasonsFromReassignments(state));
        }
        reasons.addAll(undoGate.check(state, new TreeSet<>(nodes), alreadyDown).reasons());
        return reasons;
    }

    /**
     * The result of the last poll before a stop.
     *
     * @param verdict whether the nodes may be stopped
     * @param postStopCheck the check to run after the stop. It is disabled for a repair, and if the cluster could not be read
     * @param isRepair whether the verdict counted lost followers as in sync
     * @param state what the poll read; empty if the cluster could not be read at all
     */
    record LastPoll(GateVerdict verdict, PostStopCheck postStopCheck, boolean isRepair, Optional<ClusterState> state) {}

    private static GateVerdict notObservedVerdict(ClusterObservationException e) {
        return new GateVerdict(List.of(GateReason.notObserved(e.gap())));
    }

    /**
     * Returns a reason to wait for up to ten ongoing reassignments, and for a failure to list them. While replicas move, ISRs shrink and
     * grow by themselves, so a poll of the ISRs proves little.
     */
    private List<GateReason> reasonsFromReassignments(ClusterState state) {
        if (!waitsForMoves()) {
            return List.of();
        }
        List<GateReason> reasons = new ArrayList<>();
        state.reassignments().orElse(List.of()).stream()
                .limit(10)
                .forEach(ongoing -> reasons.add(new GateReason(
                        GateReason.Category.UNDER_REPLICATED,
                        Reason.of(
                                Problem.Kind.CONFLICT,
                                new Subject.Partition(ongoing.partition()),
                                "is being reassigned."),
                        "Wait for the reassignment to finish, or cancel it.")));
        state.reassignments().gaps().stream()
                .filter(gap -> gap.category() != Gap.Category.UNSUPPORTED)
                .forEach(gap -> reasons.add(GateReason.notObserved(gap)));
        return reasons;
    }
}
