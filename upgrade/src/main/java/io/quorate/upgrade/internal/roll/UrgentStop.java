// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.roll.AgreeingPolls.Decision;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.SwapOrder;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.internal.waves.GateReason;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Stops a broker that has started with settings that delete records, and leaves it down. Kafka would make it a leader within minutes, and
 * its followers would then delete those records too. {@link StartCheck} and {@link DynamicConfigsCheck} call it, and end the run.
 *
 * <p>The stop needs the gate like any other. The broker stays interrupted, so each later call checks its file, and starts it once
 * unless that is known to delete records.
 */
record UrgentStop(RunContext context, Roll roll, int node) {
    /** Far below the gate's timeout, because only the result tells the operator of a broker that the run cannot stop. */
    private static final Duration GATE_TIMEOUT = Duration.ofSeconds(30);

    /**
     * Stops the broker if that is safe, and returns the exception that ends the run.
     *
     * @param finding a sentence about what the broker runs with
     * @param correction what to do before its next start, as a clause in the imperative
     */
    RunStoppedException stopAndExplain(String finding, StartVerdict verdict, String correction) {
        context.tracker().report(finding + " That deletes records.");
        Optional<String> obstacle =
                RunStoppedException.reasonsIfBlocked(this::stopOrBlock).stream().findFirst();
        context.tracker().markFailed(node, "started with settings that delete records");
        String remedy = "Before its next start, " + correction + ". It may have deleted these records already, so for"
                + " each partition of these topics that has a leader elsewhere, delete the directory on this broker,"
                + " which then copies it again. Then repeat the call, which starts it.";
        return RunStoppedException.blocked(
                Problem.Kind.UNSAFE,
                List.of(
                        finding + " That deletes records"
                                + obstacle.map(why -> ", but the run could not stop it: " + why)
                                        .orElse(", so the run has stopped it.")
                                + " No further nodes were restarted.",
                        verdict.describeLosses(
                                obstacle.isEmpty()
                                        ? remedy
                                        : "Stop this broker at once: the other replicas delete these records too when it"
                                                + " becomes their leader, which Kafka arranges within minutes. "
                                                + remedy),
                        new LossConsent(context.plan(), context.journal()).adviceOnAcceptingLoss()));
    }

    private void stopOrBlock() {
        NodeRestart restart = new NodeRestart(context, roll, node);
        // The intent names the running process. If that is not stopped now, the next call takes it for the one to stop.
        restart.recordStopIntent();
        awaitGate().ifPresent(refusal -> {
            throw RunStoppedException.blocked(Problem.Kind.UNSAFE, refusal);
        });
        restart.stopAndLeaveDown();
    }

    /** Returns the sentence that says why the broker must keep running, or empty as soon as it may stop. */
    private Optional<String> awaitGate() {
        if (context.lifecycle().swapOrder() == SwapOrder.INSTALL_STOP_START) {
            return Optional.of("its platform would start it again with the same settings.");
        }
        // Other brokers of the wave may have been stopped for the same reason.
        Set<Integer> alreadyDown = Set.copyOf(context.stoppedNodesOfRun());
        Optional<String> storageObstacle =
                new StorageCheck(context, node).obstacleToStop(StorageCheck.Basis.GATE, alreadyDown);
        if (storageObstacle.isPresent() || alreadyDown.contains(node)) {
            return storageObstacle;
        }
        PreStopCheck gate = new PreStopCheck(
                context, new RecentPolls(context.gateway(), context.settings().polling(), context.time()));
        AgreeingPolls polls = new AgreeingPolls(context.settings().polling());
        return context.signals()
                .poller((count, elapsed) -> context.settings().polling().shortestPause())
                .timeout(GATE_TIMEOUT)
                .until(
                        "a safe stop of a broker that deletes records",
                        () -> countPoll(gate.pollBeforeStop(Set.of(node), _ -> alreadyDown), polls),
                        Optional::isEmpty)
                .last();
    }

    /** A repair does not count as a safe stop, because it takes partitions offline until the broker is back. */
    private Optional<String> countPoll(PreStopCheck.LastPoll poll, AgreeingPolls polls) {
        Optional<String> refusal = poll.isRepair()
                ? Optional.of("its followers are out of sync.")
                : poll.verdict().reasons().stream().findFirst().map(GateReason::describe);
        polls.add(refusal.isPresent() ? Decision.REFUSAL : Decision.of(Set.of(node), poll.state()));
        return polls.allowStop()
                ? Optional.empty()
                : refusal.or(() -> Optional.of("too few polls in a row have allowed a stop."));
    }
}
