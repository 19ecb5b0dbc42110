// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.migration.plan.MigrationStep;
import io.quorate.upgrade.migration.state.MigrationSigns;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.util.List;

/** Ends a run whose steps have no effect, which would otherwise restart the same nodes for ever. */
final class StepHistory {
    private List<Object> last = List.of();

    /** The same step is expected again if a broker was added meanwhile. */
    void add(MigrationStep step, MigrationSigns signs) {
        List<Object> next = List.of(step, signs.brokers().keySet());
        if (next.equals(last)) {
            throw new RunStoppedException(
                    Outcome.BLOCKED,
                    List.of(
                            "This step completed, but the cluster's state does not reflect that: " + step.describe()
                                    + ".",
                            "The nodes report: " + signs.describe() + ".",
                            "Check that they read the config files that the lifecycle writes."));
        }
        last = next;
    }
}
