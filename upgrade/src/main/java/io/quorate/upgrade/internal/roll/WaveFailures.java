// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.internal.admin.AdminErrors;
import io.quorate.upgrade.internal.run.RunSettings;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.journal.JournalException;
import io.quorate.upgrade.plan.NodeStep;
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
            failures.add(new RunStoppedException(Outcome.BLOCKED, AdminErrors.reason(first)));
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
                failures.add(new RunStoppedException(Outcome.BLOCKED, AdminErrors.reason(e)));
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
        List<String> reasons = new ArrayList<>();
        for (RuntimeException failure : failures) {
            if (failure instanceof NodeFailedException failed) {
                failedSteps.addAll(failed.steps());
                reasons.addAll(failed.reasons());
            }
        }
        for (RuntimeException failure : failures) {
            if (failure instanceof RunStoppedException stopped) {
                if (stopped.outcome() != Outcome.BLOCKED) {
                    return stopped;
                }
                stopped.reasons().stream()
                        .filter(reason -> !reasons.contains(reason))
                        .forEach(reasons::add);
            }
        }
        if (!failedSteps.isEmpty()) {
            return new NodeFailedException(failedSteps, reasons);
        }
        Set<Integer> heldBackBrokers = new TreeSet<>();
        for (RuntimeException failure : failures) {
            if (!(failure instanceof StartRefusedException refused)) {
                return new RunStoppedException(Outcome.BLOCKED, reasons);
            }
            heldBackBrokers.addAll(refused.brokers());
        }
        return new StartRefusedException(heldBackBrokers, reasons);
    }
}
