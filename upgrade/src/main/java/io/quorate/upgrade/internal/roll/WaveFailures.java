// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.error.JournalException;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.run.RunProblems;
import io.quorate.upgrade.internal.run.RunSettings;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.progress.RunProblem;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;

/**
 * Runs the restarts and the checks of a wave for {@link NodeRoller}, and combines their failures. The runner throws only the first one, so a second node
 * that has failed would be neither reported nor reverted.
 */
final class WaveFailures {
    private WaveFailures() {}

    /**
     * Runs the restarts. Throws a {@link NodeFailedException} with all reasons if any node needs a revert, unless the run has detached. If
     * the runner throws a failure that is not of a node, the journal or Kafka, such as a refused fencing token, the run ends with that
     * alone, and nothing is reverted.
     */
    static void runAndCombine(RunSettings settings, List<Runnable> restarts) {
        Queue<RuntimeException> failures = new ConcurrentLinkedQueue<>();
        try {
            settings.runner()
                    .runAll(restarts.stream()
                            .<Runnable>map(restart -> () -> runAndRecordFailure(restart, failures))
                            .toList());
        } catch (NodeFailedException | RunStoppedException first) {
            throw failures.size() > 1 && failures.contains(first) ? combine(List.copyOf(failures)) : first;
        } catch (JournalException | KafkaException first) {
            if (failures.stream().noneMatch(NodeFailedException.class::isInstance)) {
                throw first;
            }
            failures.add(blockedBy(first));
            throw combine(List.copyOf(failures));
        }
    }

    /** Checks every node even if an earlier one blocks the run, so that the result names all brokers that would delete records. */
    static void checkEach(List<NodeStep> steps, Consumer<NodeStep> check) {
        List<RuntimeException> failures = new ArrayList<>();
        for (NodeStep step : steps) {
            try {
                check.accept(step);
            } catch (RunStoppedException stopped) {
                if (stopped.outcome() != Outcome.BLOCKED) {
                    throw stopped;
                }
                failures.add(stopped);
            } catch (KafkaException e) {
                // A failed read must not hide what was found on another broker.
                if (failures.isEmpty()) {
                    throw e;
                }
                failures.add(blockedBy(e));
            }
        }
        if (!failures.isEmpty()) {
            throw failures.size() == 1 ? failures.getFirst() : combine(failures);
        }
    }

    private static void runAndRecordFailure(Runnable restart, Queue<RuntimeException> failures) {
        try {
            restart.run();
        } catch (NodeFailedException | RunStoppedException failure) {
            failures.add(failure);
            throw failure;
        }
    }

    private static RuntimeException combine(List<RuntimeException> failures) {
        List<NodeStep> failedSteps = new ArrayList<>();
        List<RunProblem> problems = new ArrayList<>();
        for (RuntimeException failure : failures) {
            if (failure instanceof NodeFailedException failed) {
                failedSteps.addAll(failed.steps());
                problems.add(failed.problem());
            }
        }
        for (RuntimeException failure : failures) {
            if (failure instanceof RunStoppedException stopped) {
                if (stopped.outcome() != Outcome.BLOCKED) {
                    return stopped;
                }
                stopped.problems().forEach(problem -> addWithoutRepeats(problem, problems));
            }
        }
        if (!failedSteps.isEmpty()) {
            return new NodeFailedException(
                    failedSteps, RunProblems.of(RunProblems.decisive(problems), RunProblem.sentencesOf(problems)));
        }
        Set<Integer> heldBackBrokers = new TreeSet<>();
        for (RuntimeException failure : failures) {
            if (!(failure instanceof StartRefusedException refused)) {
                return ((RunStoppedException) failures.getFirst()).with(problems);
            }
            heldBackBrokers.addAll(refused.brokers());
        }
        return new StartRefusedException(heldBackBrokers, problems);
    }

    /** The nodes of a wave often fail for one cause, or have one remedy, which is then said once. */
    private static void addWithoutRepeats(RunProblem problem, List<RunProblem> problems) {
        List<String> said = RunProblem.sentencesOf(problems);
        List<String> unsaid = problem.sentences().stream()
                .filter(sentence -> !said.contains(sentence))
                .distinct()
                .toList();
        if (!unsaid.isEmpty()) {
            problems.add(RunProblems.of(problem, unsaid));
        }
    }

    private static RunStoppedException blockedBy(RuntimeException error) {
        Problem problem = AdminErrors.problem(new Subject.Cluster(), error);
        return RunStoppedException.blockedBy(problem, problem.message());
    }
}
