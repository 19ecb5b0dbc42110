// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.cluster.Observed;
import io.quorate.error.JournalException;
import io.quorate.error.JournalInUseException;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.LoginWait;
import io.quorate.internal.text.Text;
import io.quorate.observe.ClusterObservationException;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.roll.BaselineVerifier;
import io.quorate.upgrade.internal.run.Canary;
import io.quorate.upgrade.internal.run.FoundReleases;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.internal.run.RunLogins;
import io.quorate.upgrade.internal.run.RunProblems;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.journal.UpgradeJournalSession;
import io.quorate.upgrade.lifecycle.FencedException;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.progress.RunProblem;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.state.RunPhase;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.KafkaException;

/**
 * Executes one call of a run (a start, a finalization or a rollback) on the run's own thread, which {@code RunLauncher} starts once it has
 * accepted the call. This class records or loads the baseline, performs the call's {@link Work}, and verifies the cluster against the
 * baseline. Upgrades, restarts and migrations differ in their {@code Work}.
 *
 * <p>It also turns every expected failure into an {@link UpgradeResult}, and journals the outcome. Without that, the operator would not
 * learn which nodes are down, which changes remain in effect, and how to continue.
 */
public final class UpgradeRun {
    private static final String LOST_TOKEN_REMEDY =
            "If no other coordinator is running, the nodes hold a higher fencing"
                    + " token than this journal. Use the journal of the earlier runs, or"
                    + " write the higher number into the file 'token' of this journal.";

    private final RunContext context;
    private final Canary canary;
    private final BaselineVerifier verifier;
    private final Work work;

    /** The part of a call that differs between an upgrade or restart and a migration. */
    public interface Work {
        /** Runs the phases of the call once the baseline is known, and returns the outcome of a call that succeeds. */
        Outcome run(BaselineVerifier verifier);

        /**
         * Repairs what keeps the run from reading the cluster. Called before the baseline, which may need such a read. Only a migration
         * implements it. For an upgrade or a restart, {@link UpgradeRollback#rollBackNodesThatBlockReads} has that task.
         */
        default void regainClusterAccess(BaselineVerifier verifier) {}
    }

    public UpgradeRun(RunContext context, Canary canary, Work work) {
        this.context = context;
        this.canary = canary;
        this.verifier = new BaselineVerifier(context, canary);
        this.work = work;
    }

    /** Whether a roll belongs to the part of an upgrade that can be rolled back. The other rolls finalize a ZooKeeper cluster. */
    static boolean isReversible(Roll roll) {
        return roll.purpose() != Roll.Purpose.PROTOCOL && roll.purpose() != Roll.Purpose.MESSAGE_FORMAT;
    }

    /** Whether the plan leaves work for {@code finalizeUpgrade}: feature levels to raise, or rolls that cannot be rolled back. */
    public static boolean needsFinalization(UpgradePlan plan) {
        return !plan.finalization().isEmpty() || !plan.rolls().stream().allMatch(UpgradeRun::isReversible);
    }

    /** Runs the work, and closes the journal before it returns, because a caller that waits for the result may open it again at once. */
    public UpgradeResult runAndClose(UpgradeJournalSession session) {
        try (session) {
            return runAndWarnOfFailure();
        }
    }

    private UpgradeResult runAndWarnOfFailure() {
        try {
            return run();
        } catch (RuntimeException | Error e) {
            context.journal()
                    .interruptedNodes()
                    .forEach(node -> context.tracker()
                            .warn("The run failed during the restart of node " + node
                                    + ", which may be down. Repeat the call."));
            throw e;
        }
    }

    /** Runs the call, maps an early end to an outcome with reasons, and reports what the call leaves behind. */
    private UpgradeResult run() {
        Instant began = context.time().now();
        new RunLogins(context).enableLoginWait();
        Ending ending = runAndCatchFailures();
        Outcome outcome = ending.outcome();
        List<RunProblem> problems = ending.problems();
        // If an abort or a detach has cut the wait for a login short, that signal decides the outcome.
        if (outcome == Outcome.BLOCKED
                && context.signals().loginWait().givenUpReason().isPresent()) {
            outcome = context.signals().outcomeOfFailedLoginWait();
        }
        context.signals().loginWait().endWaiting();
        boolean hasLetGo = outcome == Outcome.FENCED || outcome == Outcome.DETACHED;
        if (!hasLetGo) {
            // A result without problems is a success, which names stopped nodes only in its warnings.
            problems = RunProblems.followedBy(problems, warnOfStoppedNodes());
        }
        if (outcome == Outcome.BLOCKED || outcome == Outcome.ABORTED || outcome == Outcome.DETACHED) {
            warnOfChangesInEffect(outcome);
        }
        problems = problems.stream().map(context.tracker()::redact).toList();
        recordEnd(outcome, RunProblem.sentencesOf(problems));
        boolean isInMidStep = hasLetGo && !context.journal().interruptedNodes().isEmpty();
        return new UpgradeResult(
                outcome,
                context.journal().runId(),
                began,
                context.time().now(),
                problems,
                context.tracker().effects().changed(problems.isEmpty(), isInMidStep),
                context.tracker().caveats(),
                context.tracker().timings());
    }

    /** How the work of a call has ended, before the signals and the stopped nodes are taken into account. */
    private record Ending(Outcome outcome, List<RunProblem> problems) {}

    private Ending runAndCatchFailures() {
        try (canary) {
            return new Ending(runWorkAndVerify(), List.of());
        } catch (RunStoppedException stopped) {
            // A check or a signal has ended the run on purpose.
            return new Ending(stopped.outcome(), stopped.problems());
        } catch (FencedException e) {
            // A node has refused the fencing token, because it knows a higher one.
            return new Ending(
                    Outcome.FENCED,
                    problemOf(Problem.Kind.CONFLICT, String.valueOf(e.getMessage()), LOST_TOKEN_REMEDY));
        } catch (JournalInUseException e) {
            // Another process has taken the journal over.
            return new Ending(Outcome.FENCED, problemOf(Problem.Kind.CONFLICT, String.valueOf(e.getMessage())));
        } catch (OperationInterruptedException e) {
            return new Ending(Outcome.DETACHED, problemOf(Problem.Kind.FAILED, String.valueOf(e.getMessage())));
        } catch (JournalException | KafkaException | ClusterObservationException e) {
            // The journal or the cluster has failed. A denial or a failed login has a remedy of its own.
            Problem cause = AdminErrors.problem(new Subject.Cluster(), e);
            return new Ending(
                    Outcome.BLOCKED,
                    List.of(RunProblems.of(
                            cause,
                            List.of(
                                    cause.message(),
                                    AdminErrors.classify(e) == AdminErrors.Kind.DENIED
                                                    || LoginWait.failedLoginIn(e)
                                                            .isPresent()
                                            ? RunStoppedException.remedyForDenial(cause)
                                            : "Repeat the call to continue."))));
        }
    }

    private static List<RunProblem> problemOf(Problem.Kind kind, String... sentences) {
        return List.of(RunProblems.of(kind, new Subject.Cluster(), List.of(sentences)));
    }

    /** Warns of the new settings and changed pins that a start or a rollback leaves in effect when it ends early. */
    private void warnOfChangesInEffect(Outcome outcome) {
        if (context.journal().mode().equals(Optional.of(Mode.FINALIZE))) {
            return;
        }
        List<Integer> updatedNodes = context.plan().nodeIds().stream()
                .filter(node -> context.journal().mayBeUpdated(node)
                        && !context.plan().change(node).isEmpty())
                .toList();
        if (!updatedNodes.isEmpty()) {
            Set<String> changedKeys = new TreeSet<>();
            updatedNodes.forEach(
                    node -> changedKeys.addAll(Changes.keys(context.plan().change(node))));
            boolean isCertain =
                    Collections.disjoint(updatedNodes, context.journal().interruptedNodes());
            context.tracker()
                    .warn("The run " + (isCertain ? "leaves" : "may have left") + " its change of "
                            + Text.and(changedKeys) + " on " + Text.named("node", updatedNodes) + ".");
        }
        // A detached run does not ask the brokers, because that would delay close(), which waits for the run.
        new PinUpdates(context)
                .warnOfEarlyEnd(() -> outcome == Outcome.DETACHED
                        ? Observed.present(Map.of())
                        : context.gateway().brokerSettings());
    }

    /** Warns of each node that the run has begun to restart and that is down, and returns those warnings. */
    private List<String> warnOfStoppedNodes() {
        List<String> stoppedNodeWarnings = context.stoppedNodesOfRun().stream()
                .map(node -> "Node " + node + " is down.")
                .toList();
        stoppedNodeWarnings.forEach(context.tracker()::warn);
        return stoppedNodeWarnings;
    }

    /** Journals the outcome, and reports that the call has ended. */
    private void recordEnd(Outcome outcome, List<String> reasons) {
        try {
            // A fenced run no longer owns the journal. A detached run leaves it as a killed process would.
            if (outcome != Outcome.FENCED && outcome != Outcome.DETACHED) {
                context.journal().recordEnd(outcome, reasons);
            }
        } catch (JournalException | JournalInUseException e) {
            context.tracker().warn(String.valueOf(e.getMessage()));
        }
        context.tracker().enterPhase(RunPhase.ENDED, outcome + (reasons.isEmpty() ? "" : ": " + reasons.getFirst()));
    }

    private Outcome runWorkAndVerify() {
        context.tracker().enterPhase(RunPhase.PREPARING, "");
        if (context.isRollingBack() && context.plan().request().target().isPresent()) {
            UpgradeRollback.undoRollOf(UpgradeRollback.rollbackBeforeFinalization(context.plan(), context.journal()))
                    .flatMap(Roll::version)
                    .ifPresent(new FoundReleases(context)::recordPreviousRelease);
        }
        // The run's own change may have made the cluster unreadable, so two repairs precede the baseline. The first
        // checks the mode itself, and acts only in the rollback of an upgrade or a restart that has not begun its
        // finalization. The second acts only in a migration.
        new UpgradeRollback(context, verifier).rollBackNodesThatBlockReads();
        work.regainClusterAccess(verifier);
        verifier.prepareBaselineAndCanary();
        Outcome outcome = work.run(verifier);
        verifier.verifyAll();
        return outcome;
    }

    /** Runs the phases of an upgrade or a restart for this kind of call. A migration has a {@link Work} of its own. */
    public static Outcome runPhases(RunContext plannedContext, Mode mode, BaselineVerifier verifier) {
        RunContext context = new Membership(plannedContext).fitPlanToCluster(mode);
        return switch (mode) {
            case ROLL -> {
                new ForwardRolls(new MetadataInUse(context).withoutObsoleteProtocolPin(), verifier).run();
                yield needsFinalization(context.plan()) ? Outcome.ROLLED : Outcome.FINISHED;
            }
            case FINALIZE -> {
                new ForwardRolls(context, verifier).requireSettingsKept();
                new FeatureFinalizer(context, verifier).run();
                yield Outcome.FINISHED;
            }
            case ROLL_BACK -> {
                new FoundReleases(context).recordBeforeRollback();
                new UpgradeRollback(context, verifier).run();
                yield Outcome.ROLLED_BACK;
            }
        };
    }
}
