// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.cluster.Observed;
import io.quorate.internal.admin.ClusterPin;
import io.quorate.internal.run.RunHandle;
import io.quorate.problem.Problem;
import io.quorate.result.OperationResult;
import io.quorate.time.Time;
import io.quorate.upgrade.internal.phase.ReleaseUpdate;
import io.quorate.upgrade.internal.phase.UpgradeRun;
import io.quorate.upgrade.internal.run.Canary;
import io.quorate.upgrade.internal.run.ClusterGateway;
import io.quorate.upgrade.internal.run.ClusterIdCheck;
import io.quorate.upgrade.internal.run.ParallelRunner;
import io.quorate.upgrade.internal.run.Pinnable;
import io.quorate.upgrade.internal.run.ProgressTracker;
import io.quorate.upgrade.internal.run.RetentionJudgement;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunLogins;
import io.quorate.upgrade.internal.run.RunProblems;
import io.quorate.upgrade.internal.run.RunSettings;
import io.quorate.upgrade.internal.run.RunSignals;
import io.quorate.upgrade.internal.secret.Secrets;
import io.quorate.upgrade.journal.UpgradeJournal;
import io.quorate.upgrade.journal.UpgradeJournalSession;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.HostLimits;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.progress.UpgradeListener;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.state.RunPhase;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the journal for the calls of {@link RollingUpgradeCoordinator} and {@link ZooKeeperMigration}, and starts each run in its own
 * thread. That thread takes over the journal session. The clients stay pinned to the plan's cluster until the run ends.
 */
record RunLauncher(
        Function<Optional<UpgradePlan>, ClusterGateway> gateways,
        BrokerLifecycle lifecycle,
        UpgradeJournal journal,
        RunSettings settings,
        Supplier<Canary> canary,
        UpgradeListener listener,
        Time time) {
    private static final Logger LOGGER = LoggerFactory.getLogger(RunLauncher.class);

    /**
     * Calls {@code opening}, which either throws a refusal or returns the run's work, and starts that work in a new thread. The run hides
     * {@code secrets} in all its messages.
     */
    UpgradeExecution launch(UpgradePlan plan, Secrets secrets, Function<RunContext, UpgradeRun.Work> opening) {
        return launch(plan, secrets, _ -> plan, context -> Optional.empty(), opening);
    }

    /**
     * The same with the secrets of the plan's request, unless {@code completed} returns the outcome of work that is already done. The run
     * gets the plan that {@code withNodesOfRun} returns for the journal.
     */
    UpgradeExecution launch(
            UpgradePlan plan,
            Function<RunJournal, UpgradePlan> withNodesOfRun,
            Function<RunContext, Optional<Outcome>> completed,
            Function<RunContext, UpgradeRun.Work> opening) {
        return launch(plan, Changes.secrets(plan.request()), withNodesOfRun, completed, opening);
    }

    private UpgradeExecution launch(
            UpgradePlan given,
            Secrets secrets,
            Function<RunJournal, UpgradePlan> withNodesOfRun,
            Function<RunContext, Optional<Outcome>> completed,
            Function<RunContext, UpgradeRun.Work> opening) {
        ClusterGateway gatewayOfGiven = connect(given);
        UpgradeJournalSession session = journal.open(given.clusterId());
        ClusterPin pin = Pinnable.pin(gatewayOfGiven, given.clusterId());
        try {
            RunJournal run = requireCluster(new RunJournal(session, time), given.clusterId());
            UpgradePlan plan = withNodesOfRun.apply(run);
            ClusterGateway gateway = plan.roles().equals(given.roles()) ? gatewayOfGiven : connect(plan);
            RunSignals signals = new RunSignals(time, settings.polling().longestPause());
            ProgressTracker tracker = new ProgressTracker(time, listener, secrets);
            RunContext context = new RunContext(
                    plan,
                    RunLogins.withLoginWait(tracker.effects().watch(gateway), signals),
                    tracker.effects().watch(lifecycle),
                    new ReleaseUpdate(),
                    run,
                    settings,
                    signals,
                    tracker,
                    new RetentionJudgement());
            Optional<Outcome> known = completed.apply(context);
            if (known.isPresent()) {
                pin.close();
                session.close();
                tracker.enterPhase(RunPhase.ENDED, known.get() + ": this part was already complete");
                UpgradeResult result = new UpgradeResult(
                        known.get(),
                        run.runId(),
                        time.now(),
                        time.now(),
                        List.of(),
                        OperationResult.Changed.NOTHING,
                        UpgradeResult.Caveats.NONE,
                        List.of());
                return new UpgradeExecution(run.runId(), signals, tracker, RunHandle.completed(result));
            }
            UpgradeRun upgrade = new UpgradeRun(context, canary.get(), opening.apply(context));
            RunHandle<UpgradeResult> handle = RunHandle.start(ParallelRunner.THREAD_PREFIX + run.runId(), () -> {
                try (pin) {
                    return upgrade.runAndClose(session);
                }
            });
            return new UpgradeExecution(run.runId(), signals, tracker, handle);
        } catch (RuntimeException | Error e) {
            pin.close();
            session.close();
            throw e;
        }
    }

    /** Refuses the plan as a launch would, if it belongs to another cluster or its hosts cannot be used. */
    void requireClusterAndHostsOf(UpgradePlan plan) {
        var _ = connect(plan);
    }

    /** Returns the gateway for the plan. Refuses a plan whose hosts cannot be used, or that belongs to another cluster. */
    private ClusterGateway connect(UpgradePlan plan) {
        requireUsableHosts(plan);
        ClusterGateway gateway = gateways.apply(Optional.of(plan));
        ClusterIdCheck.findMismatch(plan, gateway, lifecycle).ifPresent(reason -> {
            throw RunRefusals.of("run the plan", List.of(RunProblems.of(reason, List.of(reason.message()))));
        });
        return gateway;
    }

    /** Asks the hosts again, because the plan may be a stored one, and a run that is continued ignores its preflight. */
    private void requireUsableHosts(UpgradePlan plan) {
        List<String> refusals = plan.nodeIds().stream()
                .flatMap(node -> RunContext.readIfLifecycleHasNode(() -> lifecycle.hostLimits(node))
                        .flatMap(Observed::value)
                        .flatMap(HostLimits::refusal)
                        .map(reason -> "Node " + node + " cannot be used: " + reason + ".")
                        .stream())
                .toList();
        if (!refusals.isEmpty()) {
            throw RunRefusals.of("run the plan", Problem.Kind.UNSUPPORTED, refusals);
        }
    }

    /** Reads the journal without owning it. */
    RunJournal readLatestRun(String clusterId) {
        return requireCluster(new RunJournal(journal.read(clusterId), time), clusterId);
    }

    Optional<UpgradeStatus> status() {
        RunJournal run = readLatestRun(clusterId());
        return run.containsRun() ? Optional.of(new UpgradeStatus(run, lifecycle)) : Optional.empty();
    }

    /** The journal's run, if it is unfinished. A run that only waits for its finalization is left out, because it has no call to resume. */
    Optional<RunJournal> resumableRun() {
        return Optional.of(readLatestRun(clusterId()))
                .filter(run -> !run.isSettled() && !run.outcome().equals(Optional.of(Outcome.ROLLED)));
    }

    /** Between reading the journal and owning it, another process may have ended the run. */
    static void requireUnfinished(RunJournal now, Optional<String> runId) {
        if (runId.isPresent() && (now.isSettled() || !now.runId().equals(runId.get()))) {
            throw RunRefusals.of(
                    "resume the run", Problem.Kind.CONFLICT, List.of("Another process has ended it meanwhile."));
        }
    }

    Optional<UpgradeStatus> abandon(String reason) {
        if (reason.isBlank()) {
            throw new IllegalArgumentException("Cannot abandon the run: the reason must not be blank");
        }
        String clusterId = clusterId();
        try (UpgradeJournalSession session = journal.open(clusterId)) {
            RunJournal run = requireCluster(new RunJournal(session, time), clusterId);
            if (run.isSettled()) {
                return Optional.empty();
            }
            run.abandonRun(reason);
            UpgradeStatus status = new UpgradeStatus(run, lifecycle);
            LOGGER.warn("Abandoned a run without changing its nodes. {}", status.describe());
            return Optional.of(status);
        }
    }

    private String clusterId() {
        return gateways.apply(Optional.empty()).observeBrokers().clusterId();
    }

    /** The built-in journals keep clusters apart. A user's own might not. */
    private static RunJournal requireCluster(RunJournal run, String clusterId) {
        String recorded = run.runValue("clusterId");
        if (!run.isSettled() && !recorded.isEmpty() && !recorded.equals(clusterId)) {
            throw RunRefusals.of(
                    "use the journal",
                    Problem.Kind.CONFLICT,
                    List.of("It holds an unfinished run of cluster " + recorded + ", but this is cluster " + clusterId
                            + ". Use one journal for each cluster."));
        }
        return run;
    }
}
