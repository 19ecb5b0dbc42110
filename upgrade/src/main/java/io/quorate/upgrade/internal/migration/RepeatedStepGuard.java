// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.migration.plan.internal.MigrationStep;
import io.quorate.upgrade.migration.state.MigrationSigns;
import java.util.List;

/**
 * Ends a run that chooses the same step twice in a row for the same brokers. The loops of {@link MigrationRun} and
 * {@link MigrationRollback} call it before each step. They choose steps from what the nodes report, so a step without effect would
 * otherwise restart the same nodes for ever.
 */
final class RepeatedStepGuard {
    private List<Object> lastStepAndBrokers = List.of();

    /**
     * Remembers the step, or ends the run if it repeats the last one. A repeat is allowed if the brokers have changed, as when one was
     * added.
     */
    void recordOrRefuseRepeat(MigrationStep step, MigrationSigns signs) {
        List<Object> stepAndBrokers = List.of(step, signs.brokers().keySet());
        if (stepAndBrokers.equals(lastStepAndBrokers)) {
            throw RunStoppedException.blocked(
                    Problem.Kind.FAILED,
                    List.of(
                            "This step completed, but the cluster's state does not reflect that: " + step.describe()
                                    + ".",
                            "The nodes report: " + signs.describe() + ".",
                            "Check that they read the config files that the lifecycle writes."));
        }
        lastStepAndBrokers = stepAndBrokers;
    }
}
