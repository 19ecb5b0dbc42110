// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.error.RefusedException;
import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.roll.StartCheck;
import io.quorate.upgrade.internal.run.RunClaims;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.lifecycle.FencedException;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.progress.RunProblem;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Builds the refusal for a plan that is started or resumed without the values of its secrets. The operator may need a long time to find
 * them, so this class first starts the nodes that the unfinished run has left down, where that is safe. {@link RunOpening} uses it.
 */
record MissingSecrets(RunContext context) {
    RefusedException startStoppedNodesAndBuildRefusal(Set<Integer> interrupted) {
        List<String> reasons = new ArrayList<>();
        reasons.add("The plan needs values for the secrets "
                + Changes.secrets(context.plan().request()).keysWithMissingValue()
                + ". Pass them all to UpgradePlanJson.read(in, secrets) or resume(secrets), or plan again.");
        interrupted.stream()
                .filter(node -> context.status(node).isStopped())
                .forEach(node -> reasons.add(tryStartAndDescribe(node)));
        // More than one reason means that a node was down and may have been started. The refusal then says that "no
        // setting" was changed, instead of "nothing".
        List<RunProblem> problems = List.of(RunRefusals.problem(Problem.Kind.INVALID, reasons));
        return reasons.size() == 1
                ? RunRefusals.of("start the plan", problems)
                : RunRefusals.afterChange("resume the run", "no setting", problems);
    }

    /**
     * Starts a stopped node if that is safe, and returns a sentence about the result. The start is not journaled: a later call can tell
     * from the node's recorded update and from its process whether to restart it again.
     */
    private String tryStartAndDescribe(int nodeId) {
        if (!context.journal().node(nodeId).isSafeToStart()) {
            return "Node " + nodeId + " stays down, because its update was interrupted or has failed."
                    + " To restore it without the secrets, call rollBack(plan).";
        }
        List<String> obstacles =
                new StartCheck(context, context.plan().rolls().getFirst(), nodeId).obstaclesToUnwatchedStart();
        if (!obstacles.isEmpty()) {
            return String.join(" ", obstacles);
        }
        try {
            Set<Integer> claimed = new RunClaims(context)
                    .recoverUnclaimedNodes(
                            Set.of(nodeId),
                            _ -> context.lifecycle().start(context.journal().fence(), nodeId));
            return claimed.isEmpty()
                    ? "Node " + nodeId + ", which the run had stopped, was started. Check that it rejoins the cluster."
                    : "Node " + nodeId + " stays down, because another tool has claimed it.";
        } catch (FencedException e) {
            return "Node " + nodeId + " was not started: " + e.getMessage();
        } catch (LifecycleException _) {
            // The message may quote a secret, which cannot be hidden without knowing it.
            return "Node " + nodeId + " is down and could not be started. Check its log.";
        }
    }
}
