// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.internal.text.Text;
import io.quorate.observe.ClusterObservationException;
import io.quorate.upgrade.internal.roll.StorageCheck.Basis;
import io.quorate.upgrade.internal.run.ClusterIdCheck;
import io.quorate.upgrade.internal.run.PollSettings;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.internal.run.Stopwatch;
import io.quorate.upgrade.plan.GateReason;
import io.quorate.upgrade.plan.GateVerdict;
import io.quorate.upgrade.plan.NextWave;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.RestartGate;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.Wave;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.state.RunControl;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Lets nodes be stopped when several polls in a row agree that it is safe, and never before. The polls follow each other quickly
 * while all is well. After a refusal, or an election that the run did not cause, they are far apart, so that the cluster has to stay
 * well for a while.
 */
final class PreStopCheck {
    private final RunContext context;
    private final RestartGate gate;
    private final RecentPolls recent;
    private final OwnMinIsr minIsr;

    /** The nodes at which an earlier call ended. */
    private final Set<Integer> interrupted;

    /** For how long each broker has been seen without its followers. */
    private final Map<Integer, Stopwatch> withoutFollowers = new HashMap<>();

    /** The quorum's epoch before the previous stop; empty if its leader was stopped, or nothing yet. */
    private Optional<Integer> expectedEpoch = Optional.empty();

    PreStopCheck(RunContext context, RecentPolls recent) {
        this.context = context;
        this.gate = context.plan().gate();
        this.recent = recent;
        this.minIsr = new OwnMinIsr(context);
        this.interrupted = context.journal().interrupted();
    }

    /** Nodes that may be stopped, and the poll that said so. */
    record Admitted(Wave wave, ClusterState state) {}

    /** Waits until the next wave may be stopped. */
    Admitted await(Roll roll, Set<Integer> done) {
        PollSettings polling = context.settings().polling();
        Agreement agreement = new Agreement();
        return context.signals()
                .poller((polls, elapsed) -> agreement.isCalm ? polling.shortest() : polling.longest())
                .until("the next wave", () -> agreement.poll(roll, done), Optional::isPresent)
                .last()
                .orElseThrow();
    }

    /** What the polls of one wait have agreed on so far. */
    private final class Agreement {
        private final Stopwatch waited = new Stopwatch(context.time());
        private Optional<Poll> last = Optional.empty();
        private boolean isCalm = true;
        private int agreed;

        Optional<Admitted> poll(Roll roll, Set<Integer> done) {
            if (context.signals().isPaused()) {
                context.signals().safePoint(context.tracker());
                waited.restart();
                agreed = 0;
            }
            context.signals().safePoint(context.tracker());
            int pauses = context.signals().logins().pauses();
            Poll poll = read(roll, done);
            if (pauses != context.signals().logins().pauses()) {
                waited.restart();
                agreed = 0;
            }
            Optional<Poll> other = last.filter(earlier -> !poll.agreesWith(earlier));
            isCalm &=
                    poll.isOpen() && other.isEmpty() && expectedEpoch.orElse(poll.quorumEpoch()) == poll.quorumEpoch();
            agreed = 1 + (other.isPresent() ? 0 : agreed) + (isCalm ? agreeingRecently(poll, roll, done) : 0);
            recent.forget();
            if (poll.isOpen() && agreed >= context.settings().polling().agreeing()) {
                context.tracker().control(RunControl.RUNNING, "");
                return Optional.of(new Admitted(
                        poll.next().wave().orElseThrow(), poll.state().orElseThrow()));
            }
            GateVerdict verdict = other.filter(earlier -> earlier.isOpen() && poll.isOpen())
                    .map(poll::unlike)
                    .orElse(poll.next().verdict());
            last = Optional.of(poll);
            if (!poll.isOpen() || !verdict.isSafe()) {
                context.tracker().control(RunControl.AT_GATE, verdict.describe());
                if (waited.hasLasted(context.settings().gateTimeout())) {
                    throw blocked(verdict);
                }
            }
            return Optional.empty();
        }
    }

    /** How many polls right before this one allow the same. They are judged with the configs of this one. */
    private int agreeingRecently(Poll poll, Roll roll, Set<Integer> done) {
        int agreed = 0;
        for (ClusterState earlier : recent.inARow()) {
            ClusterState merged = poll.state().orElseThrow().toBuilder()
                    .brokers(earlier.brokers())
                    .topics(earlier.topics())
                    .quorum(earlier.quorum())
                    .build();
            agreed = judge(merged, roll, done).agreesWith(poll) ? agreed + 1 : 0;
        }
        return agreed;
    }

    private RunStoppedException blocked(GateVerdict verdict) {
        List<String> reasons = new ArrayList<>();
        reasons.add("The next node could not be stopped safely within "
                + Text.duration(context.settings().gateTimeout()) + ". No node is down because of this run.");
        verdict.reasons().stream().limit(10).forEach(reason -> reasons.add(reason.describe()));
        return new RunStoppedException(Outcome.BLOCKED, reasons);
    }

    private Poll read(Roll roll, Set<Integer> done) {
        try {
            ClusterState state = minIsr.lowered(context.gateway().observe());
            ClusterIdCheck.haltIfOther(context.plan(), state);
            Poll poll = withProbes(judge(state, roll, done), state);
            // Only the gaps that keep the gate closed: the policy may not need the others.
            Set<GateReason> reasons = Set.copyOf(poll.next().verdict().reasons());
            RunStoppedException.ifDenied(
                    Stream.of(state.topics(), state.topicConfigs(), state.quorum(), state.reassignments())
                            .flatMap(section -> section.gaps().stream())
                            .filter(gap -> reasons.contains(GateReason.notObserved(gap)))
                            .toList());
            return poll;
        } catch (ClusterObservationException e) {
            RunStoppedException.ifDenied(List.of(e.gap()));
            return new Poll(new NextWave(Optional.empty(), unseen(e)), Optional.empty());
        }
    }

    private Poll withProbes(Poll poll, ClusterState state) {
        List<GateReason> reasons = poll.isOpen() ? probe(state, poll.nodes()) : List.of();
        return reasons.isEmpty()
                ? poll
                : new Poll(new NextWave(Optional.empty(), new GateVerdict(reasons)), poll.state());
    }

    /** The reasons that the metadata does not show, so the nodes have to be asked. */
    private List<GateReason> probe(ClusterState state, Set<Integer> nodes) {
        List<GateReason> reasons = new ArrayList<>(new SignsOfLife(context, state, nodes).missing());
        if (waitsForMoves()) {
            nodes.forEach(node -> reasons.addAll(new UnfinishedCopies(context.gateway(), state).on(node)));
        }
        return reasons;
    }

    private boolean waitsForMoves() {
        return !context.plan().request().overrides().containsKey(PreflightCheck.REASSIGNMENTS)
                && context.plan().request().policy().level() != SafetyLevel.NONE;
    }

    private Poll judge(ClusterState state, Roll roll, Set<Integer> done) {
        List<GateReason> moving = reassignments(state);
        return new Poll(
                moving.isEmpty()
                        ? repair(state, roll, done).orElseGet(() -> NextWave.choose(gate, roll, state, done))
                        : new NextWave(Optional.empty(), new GateVerdict(moving)),
                Optional.of(state));
    }

    /** A broker that has lost its followers goes first, because they cannot be spared until they reach it again. */
    private Optional<NextWave> repair(ClusterState state, Roll roll, Set<Integer> done) {
        return roll.steps().stream()
                .filter(step -> !done.contains(step.nodeId()))
                .flatMap(step -> dueRepair(state, roll, step.nodeId()).stream()
                        .map(repaired -> gate.check(repaired, Set.of(step.nodeId()), Set.of()))
                        .filter(GateVerdict::isSafe)
                        .map(safe -> new NextWave(
                                Optional.of(new Wave(step.role(), Wave.Kind.REGULAR, List.of(step))), safe)))
                .findFirst();
    }

    /** If no earlier call ended at this broker, its followers may be cut off only briefly, or for a cause that no restart removes. */
    private Optional<ClusterState> dueRepair(ClusterState state, Roll roll, int node) {
        Optional<ClusterState> repaired = new LostFollowers(context, node).forRepair(state);
        if (repaired.isEmpty() || interrupted.contains(node)) {
            withoutFollowers.remove(node);
            return repaired;
        }
        Stopwatch lost = withoutFollowers.computeIfAbsent(node, any -> new Stopwatch(context.time()));
        ReplicationSecurity security = ReplicationSecurity.of(context, roll, node);
        boolean hasWaited = lost.hasLasted(security.shrinkTime())
                || lost.hasLasted(context.settings().gateTimeout().dividedBy(2));
        boolean mayRepair =
                context.update().restores(roll) || context.update().givesRequestedSettings(context, node, roll);
        return repaired.filter(any -> hasWaited && mayRepair && security.mayAffectFollowers());
    }

    /** Whether an admitted wave has passed the gate, or is a repair. */
    Basis basis(ClusterState state, Set<Integer> nodes) {
        if (nodes.stream()
                .allMatch(node ->
                        new LostFollowers(context, node).forRepair(state).isEmpty())) {
            return Basis.GATE;
        }
        boolean isRollback = context.journal().mode().equals(Optional.of(RunJournal.Mode.ROLL_BACK));
        return isRollback || interrupted.containsAll(nodes) ? Basis.REQUESTED_REPAIR : Basis.OWN_REPAIR;
    }

    /** Polls agree on the nodes, and on who leads the quorum since when: one that elects again and again is not well. */
    private record Poll(NextWave next, Optional<ClusterState> state) {
        boolean isOpen() {
            return next.wave().isPresent();
        }

        int quorumEpoch() {
            return state.flatMap(seen -> seen.quorum().value())
                    .map(quorum -> quorum.leadership().epoch())
                    .orElse(-1);
        }

        boolean agreesWith(Poll other) {
            return nodes().equals(other.nodes()) && quorumEpoch() == other.quorumEpoch();
        }

        /** Why nothing is stopped although each poll alone would allow it. */
        GateVerdict unlike(Poll other) {
            return new GateVerdict(List.of(new GateReason(
                    GateReason.Kind.QUORUM,
                    "cluster",
                    "changed between polls: next nodes " + other.nodes() + " at quorum epoch " + other.quorumEpoch()
                            + ", then nodes " + nodes() + " at epoch " + quorumEpoch() + ".",
                    "Wait until the cluster is stable, or find out what keeps changing it.")));
        }

        private Set<Integer> nodes() {
            return next.wave().map(Wave::nodeIds).orElse(Set.of());
        }
    }

    /** The last poll, right before the stop. It is repeated if a wait for a login has outdated a part of it. */
    LastPoll check(Set<Integer> nodes) {
        int pauses = context.signals().logins().pauses();
        LastPoll last = checkOnce(nodes);
        return pauses == context.signals().logins().pauses() ? last : check(nodes);
    }

    private LastPoll checkOnce(Set<Integer> nodes) {
        try {
            ClusterState state = minIsr.lowered(context.gateway().observe());
            List<GateReason> reasons = new ArrayList<>(reassignments(state));
            ClusterState judged = state;
            boolean isRepair = false;
            for (int node : nodes) {
                Optional<ClusterState> repaired = new LostFollowers(context, node).forRepair(judged);
                judged = repaired.orElse(judged);
                isRepair |= repaired.isPresent();
            }
            reasons.addAll(gate.check(judged, new TreeSet<>(nodes), Set.of()).reasons());
            if (reasons.isEmpty()) {
                reasons.addAll(probe(state, nodes));
            }
            expectedEpoch = state.quorum()
                    .value()
                    .map(MetadataQuorum::leadership)
                    .filter(leadership -> !nodes.contains(leadership.leaderId()))
                    .map(MetadataQuorum.Leadership::epoch);
            return new LastPoll(
                    new GateVerdict(reasons),
                    isRepair ? PostStopCheck.open(context) : PostStopCheck.of(context, state, nodes),
                    isRepair);
        } catch (ClusterObservationException e) {
            return new LastPoll(unseen(e), PostStopCheck.open(context), false);
        }
    }

    /** Whether nodes may be stopped, and how to tell afterwards what that took away. A repair counts lost followers as in sync. */
    record LastPoll(GateVerdict verdict, PostStopCheck exit, boolean isRepair) {}

    private static GateVerdict unseen(ClusterObservationException e) {
        return new GateVerdict(List.of(GateReason.notObserved(e.gap())));
    }

    /** While replicas move, ISRs shrink and grow by themselves, so no poll at them means much. */
    private List<GateReason> reassignments(ClusterState state) {
        if (!waitsForMoves()) {
            return List.of();
        }
        List<GateReason> reasons = new ArrayList<>();
        state.reassignments().orElse(List.of()).stream()
                .limit(10)
                .forEach(ongoing -> reasons.add(new GateReason(
                        GateReason.Kind.UNDER_REPLICATED,
                        ongoing.partition().toString(),
                        "is being reassigned.",
                        "Wait for the reassignment to finish, or cancel it.")));
        state.reassignments().gaps().stream()
                .filter(gap -> gap.kind() != Gap.Kind.UNSUPPORTED)
                .forEach(gap -> reasons.add(GateReason.notObserved(gap)));
        return reasons;
    }
}
